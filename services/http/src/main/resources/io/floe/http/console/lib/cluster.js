// What the console follows on every page: the cluster, its health and its traffic.

import { api } from './api.js';
import { Poll } from './poll.js';
import { clusterFlow, meanLatency } from './rates.js';
import { denial, mayOnCluster, signedIn } from './session.js';

/** @import { Flow, Statistics } from './rates.js' */
/** @typedef {{millis: number, flow: Flow | null, latencySeconds: number | null}} Sample */

export const HISTORY_MILLIS = 5 * 60_000;
const SAMPLE_MILLIS = 2000;
/** A longer time between two readings, as in a hidden tab, is drawn as a gap. */
const GAP_MILLIS = 15_000;

const always = new AbortController().signal;

export const cluster = new Poll(always, async (signal) => {
  await signedIn;
  return api('get', '/v1/cluster', { signal });
});

async function requireDescribe() {
  await signedIn;
  if (!mayOnCluster('describe')) throw denial('describe', 'cluster');
}

export const health = new Poll(always, async (signal) => {
  await requireDescribe();
  return api('get', '/v1/health', { signal });
});

/** @type {{before?: Statistics, after: Statistics, history: Sample[]} | undefined} */
let readings;

/** The last two readings of the statistics, and the samples of the last minutes. */
export const traffic = new Poll(always, async (signal) => {
  await requireDescribe();
  const after = await api('get', '/v1/statistics', { signal });
  const millis = Date.now();
  const history = readings?.history.filter((sample) => sample.millis > millis - HISTORY_MILLIS) ?? [];
  const before = millis - (history.at(-1)?.millis ?? 0) < GAP_MILLIS ? readings?.after : undefined;
  history.push({ millis, flow: clusterFlow(before, after), latencySeconds: meanLatency(before, after) });
  readings = { before, after, history };
  return readings;
}, SAMPLE_MILLIS);
