import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clusterFlow, meanLatency, topicFlow, topicSize } from '../../main/resources/io/floe/http/console/lib/rates.js';

/**
 * @param {number} id
 * @param {number | null} timestamp
 * @param {Partial<Schema<'NodeStatistics'>>} values
 * @returns {Schema<'NodeStatistics'>}
 */
function node(id, timestamp, values = {}) {
  return {
    id, timestamp, available: timestamp !== null, version: null, startTime: timestamp === null ? null : 0,
    inBytes: 0, inRecords: 0, outBytes: 0, appends: 0, appendSeconds: 0,
    diskFreeBytes: null, diskSizeBytes: null, partitionsLed: null, connections: null, topics: [], ...values,
  };
}

/**
 * @param {string} id
 * @param {number} inBytes
 */
function orders(id, inBytes) {
  return { topics: [{ name: 'orders', id, inBytes, inRecords: 0, outBytes: 0, sizeBytes: inBytes }] };
}

test('each node is measured with its own clock', () => {
  const before = { nodes: [node(1, 1000), node(2, 90_000, { inBytes: 100 })] };
  const after = { nodes: [node(1, 3000, { inBytes: 200 }), node(2, 94_000, { inBytes: 140 })] };
  assert.equal(clusterFlow(before, after)?.inBytes, 110);
  assert.equal(clusterFlow(before, after, 2)?.inBytes, 10);
});

test('a node that restarted or did not answer is left out', () => {
  const before = { nodes: [node(1, 1000), node(2, 1000), node(3, null)] };
  const after = { nodes: [node(1, 2000, { startTime: 1500, inBytes: 999 }), node(2, null), node(3, 2000, { inBytes: 999 })] };
  assert.equal(clusterFlow(before, after), null);
  assert.equal(clusterFlow(undefined, after), null);
});

test('latency is the mean over all appends, and unknown without any', () => {
  const before = { nodes: [node(1, 1000), node(2, 1000)] };
  assert.equal(meanLatency(before, { nodes: [node(1, 2000, { appends: 3, appendSeconds: 1 }), node(2, 2000, { appends: 1, appendSeconds: 1 })] }), 0.5);
  assert.equal(meanLatency(before, { nodes: [node(1, 2000), node(2, 2000)] }), null);
});

test('a topic that was created again counts from zero', () => {
  const before = { nodes: [node(1, 1000, orders('old', 500))] };
  assert.equal(topicFlow(before, { nodes: [node(1, 2000, orders('old', 530))] }, 'orders')?.inBytes, 30);
  assert.equal(topicFlow(before, { nodes: [node(1, 2000, orders('new', 40))] }, 'orders')?.inBytes, 40);
});

test('the size of a topic is that of all replicas', () => {
  const statistics = { nodes: [node(1, 1000, orders('a', 5)), node(2, 1000, orders('a', 7)), node(3, null)] };
  assert.equal(topicSize(statistics, 'orders'), 12);
  assert.equal(topicSize(statistics, 'other'), null);
});
