// The Records tab of a topic: seek, search and live tail.

import { h, patch } from '../../lib/dom.js';
import { denial, may } from '../../lib/session.js';
import { button, field, input, select, shownFor, timeInput } from '../../ui/controls.js';
import { denied } from '../../ui/live.js';
import { FilterFields } from './filter.js';
import { produce } from './produce.js';
import { isOnePartition, Reader } from './reader.js';
import { replay } from './replay.js';
import { results } from './results.js';
import { latestSchemas } from './schemas.js';

/** @import { View } from '../../lib/location.js' */
/** @import { Selection } from './reader.js' */

/** The starts that read the log in order, and so take conditions. */
const SCANS = ['newest', 'oldest', 'offset', 'time'];

/** The most partitions that the API reads in one request. */
const PARTITIONS_PER_READ = 1000;

/**
 * @param {View} view
 * @param {Schema<'Topic'>} topic
 */
export function recordBrowser(view, topic) {
  const mayProduce = !topic.internal && may('write', topic);
  if (!may('read', topic)) {
    return h('section', { class: 'card' },
      denied(denial('read', 'topic'), mayProduce && button('Produce', () => produce(topic, {}, () => {}), { kind: 'primary', icon: 'plus' })));
  }
  const { query } = view;
  const partition = select('partition', partitionOptions(topic.partitions), query.partition);
  const start = select('start', [['newest', 'Newest'], ['oldest', 'Oldest'], ['offset', 'Offset'], ['time', 'Time']], query.start);
  if (topic.keys !== 'off') start.append(h('option', { value: 'key', selected: query.start === 'key' }, 'Key (indexed)'));
  const key = input('lookup', { maxlength: 1024, value: query.lookup, placeholder: 'The whole key' });
  const offset = input('offset', { type: 'number', min: 0, max: Number.MAX_SAFE_INTEGER, required: true, value: query.offset ?? 0 });
  const time = timeInput('time', Number(query.time ?? Date.now() - 3_600_000));
  const filter = new FilterFields(query);
  const schemas = latestSchemas(topic.name, view.signal);
  const isolation = select('isolation', [['read_committed', 'Committed'], ['read_uncommitted', 'Uncommitted']], query.isolation);
  const actions = h('div', { class: 'actions' });
  const output = h('div');
  const form = h('form', { class: 'toolbar', 'aria-label': 'Choose records', onsubmit: submit, onchange: choose },
    field('Partition', partition),
    field('Start at', start),
    shownFor(start, ['offset'], field('Offset', offset)),
    shownFor(start, ['time'], field('Local time', time)),
    shownFor(start, ['key'], h('div', { class: 'grow' }, field('Key', key))),
    shownFor(start, SCANS, h('div', { class: 'grow' }, field('Search', filter.search))),
    actions,
    filter.more);
  filter.more.append(field('Isolation', isolation));
  filter.more.hidden &&= query.isolation === undefined;
  let reading = new AbortController();
  let isTailing = false;

  /** @param {Event} event */
  function submit(event) {
    event.preventDefault();
    load(isTailing && start.value === 'newest', 'push');
  }

  /**
   * A choice in a list takes effect at once, and other fields give way to it.
   * @param {Event} event
   */
  function choose(event) {
    if (!(event.target instanceof HTMLSelectElement)) return;
    if (event.target === partition && start.value === 'offset' && !isOnePartition(partition.value)) startAt('newest');
    submit(event);
  }

  /** @param {string} value */
  function startAt(value) {
    start.value = value;
    // This event does not bubble: it shows the matching field, but does not reach choose().
    start.dispatchEvent(new Event('change'));
  }

  /**
   * @param {boolean} tails
   * @param {'push' | 'replace'} entry
   */
  function load(tails, entry) {
    if (tails) startAt('newest');
    // An offset belongs to one partition.
    if (start.value === 'offset' && !isOnePartition(partition.value)) partition.value = '0';
    isTailing = tails;
    filter.more.hidden ||= start.value === 'key';
    showActions();
    if (!form.checkValidity()) return;

    /** @type {Selection} */
    const selection = {
      topic: topic.name,
      partition: partition.value,
      start: /** @type {Selection['start']} */ (start.value),
      offset: Number(offset.value),
      timeMillis: new Date(time.value).getTime(),
      key: key.value,
      filter: start.value === 'key' ? {} : filter.value(),
      isolation: /** @type {Selection['isolation']} */ (isolation.value),
    };
    view.update({
      partition: topic.partitions > 1 ? selection.partition : null,
      start: selection.start === 'newest' ? null : selection.start,
      offset: selection.start === 'offset' ? selection.offset : null,
      time: selection.start === 'time' ? selection.timeMillis : null,
      lookup: selection.start === 'key' ? selection.key : null,
      ...filter.address(),
      isolation: selection.isolation === 'read_committed' ? null : selection.isolation,
      tail: tails ? 'on' : null,
    }, entry);
    reading.abort();
    reading = new AbortController();
    const reader = new Reader(selection, AbortSignal.any([view.signal, reading.signal]), () => show());
    /** @type {import('./results.js').Tasks} */
    const tasks = { sendAgain: mayProduce ? (record) => produce(topic, { record }, reload) : undefined, replay: () => replay(topic.name, selection.filter) };
    const show = () => patch(output, results(reader, tails ? (isTailing ? 'live' : 'paused') : 'browse', tasks));
    void schemas.then((found) => {
      reader.expectsSchema = found.value !== undefined;
      if (reader.expectsSchema && !reader.signal.aborted) show();
    });
    reading.signal.addEventListener('abort', show);
    void (tails ? reader.tail() : reader.more());
  }

  function reload() {
    if (!isTailing) load(false, 'replace');
  }

  function toggleFilters() {
    filter.more.hidden = !filter.more.hidden;
    showActions();
  }

  function pauseTail() {
    isTailing = false;
    reading.abort();
    view.update({ tail: null });
    showActions();
  }

  function showActions() {
    patch(actions,
      h('button', { type: 'submit', class: 'button' }, 'Show'),
      start.value !== 'key' && h('button', { type: 'button', class: 'button', 'aria-expanded': String(!filter.more.hidden), onclick: toggleFilters }, 'Filters'),
      isTailing ? button('Pause', pauseTail, { icon: 'pause' }) : button('Live tail', () => load(true, 'replace'), { icon: 'play' }),
      mayProduce && button('Produce', () => produce(topic, { partition: isOnePartition(partition.value) ? partition.value : '' }, reload), { kind: 'primary', icon: 'plus' }));
  }

  load(query.tail === 'on', 'replace');
  return h('section', { class: 'card' }, form, output);
}

/**
 * @param {number} partitions
 * @returns {Array<[string, string]>}
 */
function partitionOptions(partitions) {
  /** @type {Array<[string, string]>} */
  const options = [];
  if (partitions > PARTITIONS_PER_READ) {
    for (let first = 0; first < partitions; first += PARTITIONS_PER_READ) {
      const last = Math.min(first + PARTITIONS_PER_READ, partitions) - 1;
      options.push([`${first}-${last}`, `${first} to ${last}`]);
    }
  } else if (partitions > 1) {
    options.push(['', 'All']);
  }
  for (let index = 0; index < partitions; index++) options.push([String(index), String(index)]);
  return options;
}
