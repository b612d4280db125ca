// Rates from two readings of /v1/statistics. Each node's counters are compared with its own clock.

import { sum } from './format.js';

/** @typedef {Schema<'Statistics'>} Statistics */
/** @typedef {{inBytes: number | null, inRecords: number | null, outBytes: number | null}} Counters */
/**
 * Amounts per second.
 * @typedef {{inBytes: number, inRecords: number, outBytes: number}} Flow
 */

/**
 * The nodes that ran without a restart from one reading to the next.
 * @param {Statistics | undefined} before
 * @param {Statistics} after
 */
function intervals(before, after) {
  return after.nodes.flatMap((last) => {
    const first = before?.nodes.find((node) => node.id === last.id && node.startTime === last.startTime);
    if (first?.timestamp == null || last.timestamp === null || last.timestamp <= first.timestamp) return [];
    return [{ first, last, seconds: (last.timestamp - first.timestamp) / 1000 }];
  });
}

/**
 * @param {Array<{first?: Counters, last?: Counters, seconds: number}>} parts
 * @returns {Flow | null}
 */
function flow(parts) {
  if (parts.length === 0) return null;
  /** @param {keyof Counters} counter */
  const perSecond = (counter) => parts.reduce(
    (total, { first, last, seconds }) => total + Math.max(0, (last?.[counter] ?? 0) - (first?.[counter] ?? 0)) / seconds, 0);
  return { inBytes: perSecond('inBytes'), inRecords: perSecond('inRecords'), outBytes: perSecond('outBytes') };
}

/**
 * The flow through the cluster, or through one node; null if it is not known.
 * @param {Statistics | undefined} before
 * @param {Statistics} after
 * @param {number} [node]
 */
export function clusterFlow(before, after, node) {
  return flow(intervals(before, after).filter(({ last }) => node === undefined || last.id === node));
}

/**
 * The mean latency in seconds of the appends between two readings; null without appends.
 * @param {Statistics | undefined} before
 * @param {Statistics} after
 */
export function meanLatency(before, after) {
  const parts = intervals(before, after);
  /** @param {'appends' | 'appendSeconds'} counter */
  const increase = (counter) => sum(parts.map(({ first, last }) => (last[counter] ?? 0) - (first[counter] ?? 0))) ?? 0;
  return increase('appends') > 0 ? increase('appendSeconds') / increase('appends') : null;
}

/**
 * The flow through a topic. Both readings must have asked for it.
 * @param {Statistics | undefined} before
 * @param {Statistics} after
 * @param {string} name
 */
export function topicFlow(before, after, name) {
  return flow(intervals(before, after).map(({ first, last, seconds }) => {
    const topic = last.topics.find((each) => each.name === name);
    // A topic that was created again has another id, and counters that start at zero.
    return { first: first.topics.find((each) => each.id === topic?.id), last: topic, seconds };
  }));
}

/**
 * The bytes of all replicas of a topic on the nodes that answered.
 * @param {Statistics} statistics
 * @param {string} name
 */
export function topicSize(statistics, name) {
  const shares = statistics.nodes.flatMap((node) => node.topics).filter((topic) => topic.name === name);
  return shares.length === 0 ? null : sum(shares.map((topic) => topic.sizeBytes));
}
