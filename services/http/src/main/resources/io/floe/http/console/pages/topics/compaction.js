// The compaction of a topic: its state in each partition, and a request for a pass.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { bytes, count, dateTime, duration, percent, UNKNOWN } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { changeDialog } from '../../ui/change.js';
import { badge, card, empty, meter, notice, prose } from '../../ui/content.js';
import { partitionLink } from '../../ui/links.js';
import { PagedList, table } from '../../ui/table.js';

/** @import { View } from '../../lib/location.js' */

/**
 * The topic's key figure.
 * @param {Schema<'Compaction'> | undefined} summary
 */
export function compactionFigure(summary) {
  return { label: 'Dirty ratio', value: percent(summary?.dirtyRatio), note: summary && activity(summary) };
}

/** @param {Schema<'Compaction'>} summary */
function activity({ blocked, running, queued, lastPassAt }) {
  if (blocked > 0) return badge('warning', `${count(blocked)} blocked`);
  if (running + queued > 0) return `${count(running + queued)} to compact`;
  return lastPassAt === null ? 'No pass yet' : `Last pass ${dateTime(lastPassAt)}`;
}

/**
 * @param {View} view
 * @param {Schema<'Topic'>} topic
 */
export function compactionTab(view, { name }) {
  const list = new PagedList(view,
    (after, signal) => api('get', '/v1/topics/{topic}/compaction', { path: { topic: name }, query: { after, limit: 50 }, signal }),
    ({ compacted, items }) => (compacted
      ? [problems(items), partitionTable(name, items)]
      : empty('This topic is not compacted', 'Its setting cleanup.policy decides.')));
  return card({}, list.element);
}

/** @param {Array<Schema<'PartitionCompaction'>>} rows */
function problems(rows) {
  const causes = [...new Set(rows.flatMap(({ problem }) => problem ?? []))];
  return causes.length > 0 && notice('warning', causes.map((cause) => h('p', {},
    h('strong', {}, `Partition ${rows.filter(({ problem }) => problem === cause).map((row) => row.partition).join(', ')}: `), prose(cause))));
}

/**
 * @param {string} topic
 * @param {Array<Schema<'PartitionCompaction'>>} rows
 */
function partitionTable(topic, rows) {
  return table('Compaction', rows, (row) => row.partition, [
    { label: 'Partition', cell: (row) => partitionLink(topic, row.partition) },
    { label: 'State', cell: stateBadge },
    { label: 'Progress', kind: 'number', cell: ({ progress }) => (progress === null ? UNKNOWN : h('span', { class: 'with-meter' }, meter(progress), h('span', {}, percent(progress)))) },
    { label: 'Dirty ratio', kind: 'number', help: 'The share of the sealed bytes that awaits compaction', cell: (row) => percent(row.dirtyRatio) },
    { label: 'Clean offset', kind: 'number', isOptional: true, help: 'Below it, each key has at most one record', cell: (row) => count(row.cleanOffset) },
    { label: 'Last pass', kind: 'number', isOptional: true, cell: (row) => dateTime(row.lastPass?.finishedAt) },
    { label: 'Took', kind: 'number', isOptional: true, cell: ({ lastPass }) => duration(lastPass && lastPass.durationMillis / 1000) },
    { label: 'Before', kind: 'number', isOptional: true, cell: (row) => bytes(row.lastPass?.bytesBefore) },
    { label: 'After', kind: 'number', isOptional: true, cell: (row) => bytes(row.lastPass?.bytesAfter) },
  ]);
}

/** @param {Schema<'PartitionCompaction'>} row */
function stateBadge({ state }) {
  return {
    idle: badge('ok', 'Idle'),
    queued: badge('neutral', 'Queued'),
    scanning: badge('info', 'Scanning'),
    rewriting: badge('info', 'Rewriting', 'pen'),
    blocked: badge('warning', 'Blocked'),
    unknown: badge('warning', 'No answer'),
  }[state];
}

/**
 * @param {View} view
 * @param {string} topic
 */
export function compactNow(view, topic) {
  const tab = href(['topics', topic, 'compaction']);
  changeDialog({
    title: 'Compact now',
    content: h('p', {}, 'Seals the open segments and keeps only the latest record of each key. The settings min.compaction.lag.ms and delete.retention.ms still apply.'),
    submitLabel: 'Compact',
    call: (request) => api('post', '/v1/topics/{topic}/compaction', { path: { topic }, body: {}, ...request }),
    done: () => (location.hash === tab ? view.reload() : location.assign(tab)),
  });
}
