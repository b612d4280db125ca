// One topic: its key figures, and tabs for records, schedule, partitions, compaction, tiers, groups and settings.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { byteRate, bytes, count, rate, recordCount } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { Poll } from '../../lib/poll.js';
import { may } from '../../lib/session.js';
import { pollTopicTraffic } from '../../lib/topic-traffic.js';
import { badge, card, empty, figures, pageHeader, tabs, tag } from '../../ui/content.js';
import { button } from '../../ui/controls.js';
import { nodeLink, partitionLink } from '../../ui/links.js';
import { live, whenLoaded } from '../../ui/live.js';
import { PagedList, table } from '../../ui/table.js';
import { groupList } from '../groups/table.js';
import { recordBrowser } from '../records/browser.js';
import { compactionFigure, compactionTab, compactNow } from './compaction.js';
import { addPartitions, deleteTopic } from './dialogs.js';
import { scheduleTab } from './schedule.js';
import { settingsTab } from './settings.js';
import { tiersTab } from './tiers.js';

/** @import { Child } from '../../lib/dom.js' */
/** @import { View } from '../../lib/location.js' */

/** @type {Record<string, {label: string, show: (view: View, topic: Schema<'Topic'>) => Child}>} */
const TABS = {
  records: { label: 'Records', show: recordBrowser },
  schedule: { label: 'Schedule', show: scheduleTab },
  partitions: { label: 'Partitions', show: partitionsTab },
  compaction: { label: 'Compaction', show: compactionTab },
  tiers: { label: 'Tiers', show: tiersTab },
  groups: { label: 'Groups', show: groupsTab },
  settings: { label: 'Settings', show: settingsTab },
};

/** @type {Schema<'Topic'> | undefined} Keeps the heading in place while the next tab loads. */
let lastShown;

/** @param {string} name */
export function isTopicTab(name) {
  return Object.hasOwn(TABS, name);
}

/**
 * @param {View} view
 * @param {string} name
 * @param {string} tab
 */
export function topicPage(view, name, tab) {
  const poll = new Poll(view.signal, (signal) => api('get', '/v1/topics/{topic}', { path: { topic: name }, signal }));
  if (lastShown?.name === name) poll.value = lastShown;
  const traffic = pollTopicTraffic(view.signal, () => [name]);
  traffic.subscribe(() => poll.notify());
  /** @type {Poll<Schema<'Compaction'>> | undefined} */
  let compaction;

  /** @param {string} each */
  const address = (each) => href(each === 'records' ? ['topics', name] : ['topics', name, each]);
  const body = h('div', { class: 'stack' },
    whenLoaded(poll, ({ compacted, tiered, scheduled }) => tabs(address(tab), Object.entries(TABS)
      .filter(([each]) => each === tab || ((each !== 'compaction' || compacted) && (each !== 'tiers' || tiered) && (each !== 'schedule' || scheduled)))
      .map(([each, { label }]) => [label, address(each)]))));
  // The tab holds typed text, so it is built once and not with each poll.
  let isBuilt = false;
  poll.subscribe(() => {
    body.hidden = poll.problem !== undefined && poll.value === undefined;
    lastShown = poll.value;
    if (poll.value?.compacted && !compaction) {
      compaction = new Poll(view.signal, (signal) => api('get', '/v1/topics/{topic}/compaction', { path: { topic: name }, query: { limit: 1 }, signal }));
      compaction.subscribe(() => poll.notify());
    }
    if (poll.value && poll.loadedAtMillis > 0 && !isBuilt) {
      isBuilt = true;
      body.append(h('div', { class: 'stack' }, TABS[tab].show(view, poll.value)));
    }
  });

  return [
    pageHeader({
      title: name,
      trail: [['Topics', href(['topics'])]],
      status: whenLoaded(poll, (topic) => topic.internal && tag('internal')),
      actions: whenLoaded(poll, (topic) => !topic.internal && [
        topic.compacted && may('delete', topic) && button('Compact now', () => compactNow(view, name)),
        may('alter', topic) && button('Add partitions', () => addPartitions(topic, () => view.reload())),
        may('delete', topic) && button('Delete', () => deleteTopic(name), { kind: 'danger', name: 'Delete topic' }),
      ]),
    }),
    h('section', { class: tab === 'records' ? 'card optional' : 'card' }, live(poll, ({ partitions, replicas, replicationFactor, compacted }) => {
      const { flow, sizeBytes } = traffic.value?.get(name) ?? {};
      return figures([
        { label: 'Partitions', value: count(partitions) },
        { label: 'Replicas', value: count(replicas), note: replicas < replicationFactor && `${replicationFactor} once there are enough nodes` },
        { label: 'Size of all replicas', value: bytes(sizeBytes) },
        { label: 'Records in', value: rate(flow?.inRecords) },
        { label: 'Bytes in', value: byteRate(flow?.inBytes) },
        { label: 'Bytes out', value: byteRate(flow?.outBytes) },
        ...(compacted ? [compactionFigure(compaction?.value)] : []),
      ]);
    })),
    body,
  ];
}

/**
 * @param {View} view
 * @param {Schema<'Topic'>} topic
 */
function partitionsTab(view, { name, compacted, sparse }) {
  const list = new PagedList(view,
    (after, signal) => api('get', '/v1/topics/{topic}/partitions', { path: { topic: name }, query: { after, limit: 50 }, signal }),
    ({ items }) => table('Partitions', items, (row) => row.partition, [
      { label: 'Partition', cell: (row) => partitionLink(name, row.partition) },
      { label: 'Leader', cell: (row) => (row.leader === null ? badge('warning', 'None') : nodeLink(row.leader)) },
      { label: 'Replicas on nodes', isOptional: true, cell: (row) => row.replicas.join(', ') },
      { label: 'Start offset', kind: 'number', isOptional: true, cell: (row) => count(row.logStartOffset) },
      { label: 'End offset', kind: 'number', help: 'The high watermark', cell: (row) => count(row.highWatermark) },
      { label: 'Records', kind: 'number', help: 'Counts offsets outside gaps; compaction and transactions leave fewer records', isOptional: true, cell: (row) => recordCount(row.records, compacted || sparse) },
    ]));
  return card({}, list.element);
}

/**
 * @param {View} view
 * @param {Schema<'Topic'>} topic
 */
function groupsTab(view, { name }) {
  const none = () => empty('No group reads this topic', 'A group appears here when it is assigned a partition or commits an offset.');
  return card({}, groupList(view, name, none).element);
}
