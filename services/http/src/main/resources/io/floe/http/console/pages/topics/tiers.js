// Where a tiered topic's records are: on the nodes' disks, in the object store, or in both.

import { api } from '../../lib/api.js';
import { bytes, count } from '../../lib/format.js';
import { card, empty } from '../../ui/content.js';
import { partitionLink } from '../../ui/links.js';
import { PagedList, table } from '../../ui/table.js';

/** @import { View } from '../../lib/location.js' */

/**
 * @param {View} view
 * @param {Schema<'Topic'>} topic
 */
export function tiersTab(view, { name }) {
  const list = new PagedList(view,
    (after, signal) => api('get', '/v1/topics/{topic}/tiers', { path: { topic: name }, query: { after, limit: 50 }, signal }),
    ({ tiered, items }) => (tiered
      ? partitionTable(name, items)
      : empty('This topic is not tiered', 'Its setting remote.storage.enable decides.')));
  return card({}, list.element);
}

/**
 * @param {string} topic
 * @param {Array<Schema<'PartitionTiers'>>} rows
 */
function partitionTable(topic, rows) {
  return table('Tiers', rows, (row) => row.partition, [
    { label: 'Partition', cell: (row) => partitionLink(topic, row.partition) },
    { label: 'Start offset', kind: 'number', isOptional: true, cell: (row) => count(row.logStartOffset) },
    { label: 'Local from', kind: 'number', help: 'Earlier offsets are read from the object store', cell: (row) => count(row.localStartOffset) },
    { label: 'Uploaded below', kind: 'number', isOptional: true, cell: (row) => count(row.uploadedEndOffset) },
    { label: 'In the store', kind: 'number', cell: (row) => bytes(row.remoteBytes) },
    { label: 'Evicted', kind: 'number', isOptional: true, help: 'Only the object store has these bytes', cell: (row) => bytes(row.evictedBytes) },
    { label: 'Backlog', kind: 'number', help: 'Sealed segments that await their upload', cell: (row) => count(row.backlogSegments) },
  ]);
}
