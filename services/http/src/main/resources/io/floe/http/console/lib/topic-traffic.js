// The rates and sizes of the topics on a page.

import { api } from './api.js';
import { Poll } from './poll.js';
import { topicFlow, topicSize } from './rates.js';

/** @import { Flow, Statistics } from './rates.js' */

/** Keeps a request's URL below the 4 KiB that servers and proxies commonly accept. */
const QUERY_LENGTH_MAX = 3000;
const RECENT_MILLIS = 15_000;
/** Counters advance by batches, so a rate over a shorter time would jump. */
const SPAN_MILLIS_MIN = 1000;

/** @type {Map<string, {reading: Statistics, flow: Flow | null, sizeBytes: number | null}>} */
let topics = new Map();
let readAtMillis = 0;

/**
 * Polls the statistics of the topics that `names` returns at the time.
 * @param {AbortSignal} lifetime
 * @param {() => string[]} names at most 100
 */
export function pollTopicTraffic(lifetime, names) {
  const isRecent = () => Date.now() - readAtMillis < RECENT_MILLIS;
  const poll = new Poll(lifetime, async (signal) => {
    const earlier = isRecent() ? topics : undefined;
    if (earlier && Date.now() - readAtMillis < SPAN_MILLIS_MIN && names().every((name) => earlier.has(name))) return earlier;
    const entries = await Promise.all(batches(names()).map(async (batch) => {
      const reading = await api('get', '/v1/statistics', { query: { topics: batch.join(',') }, signal });
      return batch.map((name) => /** @type {const} */ ([name, {
        reading,
        flow: topicFlow(earlier?.get(name)?.reading, reading, name),
        sizeBytes: topicSize(reading, name),
      }]));
    }));
    topics = new Map(entries.flat());
    readAtMillis = Date.now();
    return topics;
  }, 2000);
  // The previous page's figures bridge the time until this one has two readings.
  if (isRecent()) poll.value = topics;
  return poll;
}

/** @param {string[]} names */
function batches(names) {
  /** @type {string[][]} */
  const all = [];
  let length = Infinity;
  for (const name of names) {
    if (length + name.length > QUERY_LENGTH_MAX) {
      all.push([]);
      length = 0;
    }
    all[all.length - 1].push(name);
    length += name.length + '%2C'.length;
  }
  return all;
}
