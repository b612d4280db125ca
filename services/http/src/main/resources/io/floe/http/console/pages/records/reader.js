// Reads the records of one partition or of a whole topic, and remembers what is on the screen.

import { api, Problem } from '../../lib/api.js';
import { pause } from '../../lib/poll.js';
import { hasConditions } from './filter.js';

/**
 * @typedef {object} Selection
 * @property {string} topic
 * @property {string} partition a number, a range such as `0-999`, or empty for all
 * @property {'newest' | 'oldest' | 'offset' | 'time' | 'key'} start
 * @property {string} key for a read through the topic's key index
 * @property {number} offset
 * @property {number} timeMillis
 * @property {import('./filter.js').Filter} filter
 * @property {'read_committed' | 'read_uncommitted'} isolation
 */
/** @typedef {{from?: string, cursor?: string, last?: number, before?: string, timestamp?: number}} Position */

const PAGE_SIZE = 50;
/** The most records on the screen; beyond it, those that were loaded first are dropped. */
export const ROWS_MAX = 500;
export const TAIL_ROWS_MAX = 100;
/** A row shows only the beginning of a record. */
const PREVIEW_BYTES = 1024;
/** A search pauses after this many requests, each of which the node bounds in bytes and time. */
const SEARCH_REQUESTS_MAX = 4;
const TAIL_WAIT_MILLIS = 10_000;
const TAIL_PAUSE_MILLIS = 500;
const RETRY_MILLIS = 3000;
const NOTES_MAX = 5;

/** @param {Selection['partition']} partition */
export function isOnePartition(partition) {
  return /^\d+$/.test(partition);
}

export class Reader {
  /** @type {Array<Schema<'Record'>>} In the order shown. */
  records = [];
  /** @type {Array<Schema<'SkippedOffsets'>>} */
  skipped = [];
  /** @type {Schema<'TopicRecords'>['unavailable']} */
  unavailable = [];
  /** @type {Problem | undefined} */
  problem;
  isLoading = false;
  hasLoaded = false;
  hasMore = false;
  hasDropped = false;
  /** Whether an open transaction hides the end of the one partition that is read. */
  isHeldBack = false;
  /** Whether the topic has a subject for its values. */
  expectsSchema = false;
  scannedRecords = 0;
  scannedBytes = 0;
  remainingRecords = 0;
  /** Records that the tail passed over because they came faster than it shows them. */
  passedRecords = 0;

  /** @type {Position} */
  #position;

  /**
   * @param {Selection} selection
   * @param {AbortSignal} signal
   * @param {() => void} changed
   */
  constructor(selection, signal, changed) {
    this.selection = selection;
    this.signal = signal;
    this.changed = changed;
    this.isOnePartition = isOnePartition(selection.partition);
    this.isSearch = hasConditions(selection.filter);
    this.isNewestFirst = selection.start === 'newest';
    this.#position = {
      newest: { last: PAGE_SIZE },
      oldest: { from: 'earliest' },
      offset: { from: String(selection.offset) },
      time: { timestamp: selection.timeMillis },
      key: {},
    }[selection.start];
  }

  /** Loads the first page, or the one after what is shown. */
  async more() {
    if (this.isLoading) return;
    this.isLoading = true;
    this.changed();
    await this.#attempt(() => this.#page());
  }

  /** Shows new records as they arrive, until the signal aborts. */
  async tail() {
    if (this.isSearch) this.#position = { from: 'latest' };
    this.changed();
    while (!this.signal.aborted) {
      await this.#attempt(() => this.#follow());
      if (this.problem?.isDenial) return;
      if (this.problem?.kind === 'offset-out-of-range') this.#position = { from: 'latest' };
      await pause(this.problem ? RETRY_MILLIS : TAIL_PAUSE_MILLIS, this.signal);
    }
  }

  /** @param {() => Promise<void>} step */
  async #attempt(step) {
    try {
      await step();
      this.problem = undefined;
      this.hasLoaded = true;
    } catch (error) {
      if (this.signal.aborted) return;
      if (!(error instanceof Problem)) throw error;
      this.problem = error;
    }
    this.isLoading = false;
    if (!this.signal.aborted) this.changed();
  }

  async #page() {
    if (this.selection.start === 'key') return this.#history();
    let found = 0;
    for (let request = 0; request < SEARCH_REQUESTS_MAX; request++) {
      const wanted = PAGE_SIZE - found;
      const { items, next, atEnd, older } = await this.#read(this.isNewestFirst ? { ...this.#position, last: wanted } : this.#position, wanted);
      this.#position = this.isNewestFirst ? { before: older?.before } : next;
      this.hasMore = this.isNewestFirst ? older !== undefined : !atEnd;
      if (this.isNewestFirst) this.remainingRecords = older?.remainingRecords ?? 0;
      this.#append(this.isNewestFirst ? items.toReversed() : items);
      found += items.length;
      if (!this.hasMore || found >= PAGE_SIZE || !this.isSearch) return;
      this.changed();
    }
  }

  async #history() {
    const { selection: { topic, partition, key }, signal } = this;
    const query = { key, history: true, cursor: this.#position.cursor, limit: PAGE_SIZE, truncateBytes: PREVIEW_BYTES, decode: true };
    const page = await api('get', '/v1/topics/{topic}/keys',
      { path: { topic }, query: { ...query, partition: this.isOnePartition ? Number(partition) : undefined }, signal });
    this.#position = { cursor: page.cursor ?? undefined };
    this.hasMore = page.cursor !== null;
    this.#append(page.items);
  }

  async #follow() {
    const isBehind = this.remainingRecords > TAIL_ROWS_MAX && !this.isSearch;
    const { remainingRecords } = this;
    const position = isBehind ? { last: TAIL_ROWS_MAX } : this.#position;
    const mayWait = this.hasLoaded && !this.problem && !isBehind;
    const { items, next } = await this.#read(position, TAIL_ROWS_MAX, mayWait ? TAIL_WAIT_MILLIS : undefined);
    this.#position = next;
    if (isBehind) this.passedRecords += remainingRecords - items.length;
    this.records = [...items.toReversed(), ...(isBehind ? [] : this.records)].slice(0, TAIL_ROWS_MAX);
  }

  /** @param {Array<Schema<'Record'>>} records */
  #append(records) {
    this.hasDropped ||= this.records.length + records.length > ROWS_MAX;
    this.records = [...this.records, ...records].slice(-ROWS_MAX);
  }

  /**
   * @param {Position} position
   * @param {number} [limit]
   * @param {number} [waitMillis]
   * @returns {Promise<{items: Array<Schema<'Record'>>, next: Position, atEnd: boolean, older?: Schema<'OlderRecords'>}>}
   */
  async #read({ from, cursor, last, before, timestamp }, limit, waitMillis) {
    const { selection: { topic, partition, filter, isolation }, signal } = this;
    const query = { isolation, last, timestamp, waitMillis, limit: last ? undefined : limit, ...filter, truncateBytes: PREVIEW_BYTES, decode: true };
    let page;
    let next;
    if (this.isOnePartition) {
      page = await api('get', '/v1/topics/{topic}/partitions/{partition}/records',
        { path: { topic, partition: Number(partition) }, query: { ...query, from, before: before === undefined ? undefined : Number(before) }, signal });
      next = { from: String(page.nextOffset) };
      this.remainingRecords = page.remainingRecords;
      this.isHeldBack = (page.lastStableOffset ?? page.highWatermark) < page.highWatermark;
    } else {
      const start = /** @type {'earliest' | 'latest' | undefined} */ (from);
      page = await api('get', '/v1/topics/{topic}/records',
        { path: { topic }, query: { ...query, from: start, cursor, before, partitions: (!cursor && !before && partition) || undefined }, signal });
      next = { cursor: page.cursor };
      this.unavailable = page.unavailable;
      this.remainingRecords = page.remainingRecords;
    }
    this.scannedRecords += page.scannedRecords;
    this.scannedBytes += page.scannedBytes;
    this.skipped = [...this.skipped, ...page.skipped].slice(-NOTES_MAX);
    return { items: page.items, next, atEnd: page.atEnd, older: page.older };
  }
}
