// One partition: its offsets, and its chain of segments.

import { api } from '../../lib/api.js';
import { health } from '../../lib/cluster.js';
import { h } from '../../lib/dom.js';
import { bytes, count, dateTime, plural, recordCount } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { Poll } from '../../lib/poll.js';
import { may, mayOnCluster } from '../../lib/session.js';
import { changeDialog } from '../../ui/change.js';
import { card, empty, figures, notice, pageHeader } from '../../ui/content.js';
import { button, field, input, numberIn } from '../../ui/controls.js';
import { previewDialog } from '../../ui/dialog.js';
import { findingList } from '../../ui/findings.js';
import { nodeLink, offsetLink } from '../../ui/links.js';
import { live, whenLoaded } from '../../ui/live.js';
import { PagedList, table } from '../../ui/table.js';
import { chain, segmentBadge } from './chain.js';

/** @import { View } from '../../lib/location.js' */

const SEGMENTS_PER_PAGE = 12;

/**
 * @param {View} view
 * @param {string} topic
 * @param {number} partition
 */
export function partitionPage(view, topic, partition) {
  const path = { topic, partition };
  const poll = new Poll(view.signal, (signal) => api('get', '/v1/topics/{topic}/partitions/{partition}', { path, signal }));
  const rights = new Poll(view.signal, (signal) => api('get', '/v1/topics/{topic}', { path: { topic }, signal }), Infinity);
  rights.subscribe(() => poll.notify());
  const segments = new PagedList(view,
    (after, signal) => api('get', '/v1/topics/{topic}/segments',
      { path: { topic }, query: { partition, order: 'newest', after, limit: SEGMENTS_PER_PAGE }, signal }),
    (page) => (page.items.length > 0
      ? [chain(page), segmentTable(topic, page.items, poll.value)]
      : empty('No segments')),
    ['Newer', 'Older']);
  const chainCard = card({ title: 'Segment chain' }, segments.element);
  poll.subscribe(() => {
    chainCard.hidden = poll.problem !== undefined && poll.value === undefined;
    segments.poll.notify();
  });
  const refresh = () => {
    poll.refresh();
    segments.poll.refresh();
  };

  return [
    pageHeader({
      title: `Partition ${partition}`,
      trail: [['Topics', href(['topics'])], [topic, href(['topics', topic, 'partitions'])]],
      actions: whenLoaded(poll, (current) => [
        h('a', { class: 'button', href: href(['topics', topic], { partition }) }, 'Records'),
        mayOnCluster('alter') && button('Move leader', () => moveLeader(path, current, refresh)),
        rights.value && may('delete', rights.value) && button('Delete records', () => deleteRecords(path, rights.value?.sparse, refresh), { kind: 'danger' }),
      ]),
    }),
    whenLoaded(health, ({ findings }) => {
      const own = findings.filter(({ partitions }) => partitions.includes(`${topic}-${partition}`));
      return own.length > 0 && card({ title: 'Findings' }, findingList(own.map((finding) => ({ ...finding, partitions: [], partitionCount: 0 }))));
    }, view.signal),
    card({}, live(poll, ({ leader, epoch, logStartOffset, highWatermark, lastStableOffset }) => figures([
      { label: 'Leader', value: leader === null ? 'None' : nodeLink(leader) },
      { label: 'Leader epoch', value: count(epoch) },
      { label: 'Start offset', value: count(logStartOffset) },
      { label: 'End offset', value: count(highWatermark) },
      { label: 'Last stable offset', value: count(lastStableOffset), note: 'Committed reads end here' },
    ]))),
    chainCard,
  ];
}

/**
 * @param {string} topic
 * @param {Array<Schema<'Segment'>>} segments
 * @param {Schema<'Partition'> | undefined} partition
 */
function segmentTable(topic, segments, partition) {
  /** @param {Schema<'Segment'>} segment */
  const records = ({ baseOffset, endOffset }) => {
    const end = endOffset ?? partition?.highWatermark;
    return end == null ? null : Math.max(0, end - baseOffset);
  };
  return table('Segments', segments, (segment) => segment.id, [
    { label: 'Segment', cell: (segment) => String(segment.id) },
    { label: 'State', cell: segmentBadge },
    {
      label: 'First offset',
      kind: 'number',
      cell: (segment) => offsetLink(topic, segment.partition,
        Math.max(segment.baseOffset, partition?.logStartOffset ?? 0), count(segment.baseOffset)),
    },
    { label: 'Records', kind: 'number', help: 'Counts offsets; compaction and transactions leave fewer records', isOptional: true, cell: (segment) => recordCount(records(segment), segment.rewritten) },
    { label: 'Size', kind: 'number', isOptional: true, cell: (segment) => bytes(segment.sizeBytes) },
    { label: 'Epoch', kind: 'number', isOptional: true, cell: (segment) => count(segment.epoch) },
    { label: 'Ack quorum', kind: 'number', isOptional: true, cell: (segment) => count(segment.ackQuorum) },
    { label: 'Newest record', kind: 'number', isOptional: true, cell: (segment) => dateTime(segment.maxTimestamp) },
  ]);
}

/**
 * @param {{topic: string, partition: number}} path
 * @param {Schema<'Partition'>} current
 * @param {() => void} done
 */
function moveLeader(path, { leader, replicas }, done) {
  const to = input('to', { type: 'number', min: 0, required: true, value: replicas.find((node) => node !== leader) });
  changeDialog({
    title: `Move the leader of ${path.topic}-${path.partition}`,
    content: field('To node', to, 'The leader seals its segment, and this node continues with a new one.'),
    submitLabel: 'Move leader',
    call: (request) => api('post', '/v1/topics/{topic}/partitions/{partition}/move', { path, body: { to: Number(to.value) }, ...request }),
    done,
  });
}

/**
 * @param {{topic: string, partition: number}} path
 * @param {boolean | undefined} isSparse
 * @param {() => void} done
 */
function deleteRecords(path, isSparse, done) {
  const bound = isSparse ? 'up to ' : '';
  const before = input('before', { type: 'number', min: 0, max: Number.MAX_SAFE_INTEGER, required: true });
  const route = '/v1/topics/{topic}/partitions/{partition}/records';
  previewDialog({
    title: `Delete records of ${path.topic}-${path.partition}`,
    content: field('First offset to keep', before, 'All records before this offset are deleted.'),
    submitLabel: 'Delete records',
    isDestructive: true,
    confirmation: path.topic,
    preview: async (signal) => {
      const query = { before: String(numberIn(before)) };
      const { deletedRecords } = await api('delete', route, { path, query: { ...query, dryRun: true }, signal });
      if (deletedRecords === 0) return { effect: notice('info', 'There are no records before this offset.') };
      return {
        effect: notice('warning', h('strong', {}, 'Dry run: '), `${bound}${plural(deletedRecords, 'record')} would be deleted permanently.`),
        apply: async () => {
          const result = await api('delete', route, { path, query });
          done();
          return `Deleted ${bound}${plural(result.deletedRecords, 'record')}.`;
        },
      };
    },
  });
}
