// One consumer group or share group: its lag in each topic and partition, and its members.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { count, duration, plural, UNKNOWN } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { Poll } from '../../lib/poll.js';
import { may } from '../../lib/session.js';
import { oneLine, shorten, words } from '../../lib/text.js';
import { card, empty, figures, muted, notice, pageHeader, prose } from '../../ui/content.js';
import { button } from '../../ui/controls.js';
import { groupName, nodeLink, offsetLink, partitionLink, topicLink } from '../../ui/links.js';
import { live, whenLoaded } from '../../ui/live.js';
import { PagedList, table } from '../../ui/table.js';
import { addressOf, deleteGroup, resetOffsets } from './dialogs.js';
import { blockersCard, problemNotices, queueTable, settingsCard } from './share.js';
import { lagColumns, stateBadge } from './table.js';

/** @import { View } from '../../lib/location.js' */

/** The check asks every transaction coordinator. */
const OBSTACLES_MILLIS = 10_000;

/**
 * @param {View} view
 * @param {string} id
 */
export function groupPage(view, id) {
  const poll = new Poll(view.signal, (signal) => api('get', '/v1/groups/{group}', { ...addressOf(id, {}), signal }));
  const offsets = new PagedList(view,
    (after, signal) => api('get', '/v1/groups/{group}/offsets', { ...addressOf(id, { after, limit: 50 }), signal }),
    ({ items }) => {
      if (items.length === 0) return empty('No offsets', 'The group has no assignment and has committed nothing.');
      return items[0]?.queue ? [problemNotices(items), queueTable(items)] : partitionTable(items, poll.value?.members ?? []);
    });
  const obstacles = new Poll(view.signal,
    async (signal) => (poll.value ? (await api('get', '/v1/groups/{group}/obstacles', { ...addressOf(id, {}), signal })).obstacles : []), OBSTACLES_MILLIS);
  const partitions = card({ title: 'Partitions' }, offsets.element);
  partitions.hidden = true;
  poll.subscribe(() => {
    if (partitions.hidden && poll.value) obstacles.refresh();
    partitions.hidden = poll.value === undefined;
    offsets.poll.notify();
  });
  const refresh = () => {
    poll.refresh();
    offsets.poll.refresh();
    obstacles.refresh();
  };

  return [
    pageHeader({
      title: groupName(id),
      trail: [['Consumer groups', href(['groups'])]],
      status: whenLoaded(poll, (group) => stateBadge(group.state)),
      actions: whenLoaded(poll, (group) => [
        may('read', group) && button('Reset offsets', () => resetOffsets(group, refresh)),
        may('delete', group) && button('Delete', () => deleteGroup(group), { kind: 'danger', name: 'Delete group' }),
      ]),
    }),
    whenLoaded(obstacles, (found) => found.length > 0 && notice('warning', found.map(({ message }) => h('div', {}, prose(oneLine(message)))))),
    live(poll, (group) => [
      card({}, figures([
        { label: 'Lag', value: count(group.lagRecords), note: group.type === 'share' ? 'Unfinished records' : 'Records not yet committed' },
        { label: 'Time lag', value: duration(group.lagSeconds), note: 'Age of the oldest of them' },
        { label: 'Members', value: count(group.members.length) },
        { label: 'Protocol', value: words(group.type), note: group.assignor && `Assignor: ${group.assignor}` },
        { label: 'Coordinator', value: nodeLink(group.coordinator) },
      ])),
      group.topics.length > 1 && card({ title: 'Topics' }, table('Topics', group.topics, (row) => row.topic, [
        { label: 'Topic', kind: 'name', cell: (row) => topicLink(row.topic) },
        { label: 'Partitions', kind: 'number', isOptional: true, cell: (row) => count(row.partitionCount) },
        ...lagColumns(group.topics),
      ])),
    ]),
    partitions,
    whenLoaded(offsets.poll, ({ page }) => !partitions.hidden && blockersCard(page.items, poll.value?.members ?? [])),
    whenLoaded(poll, ({ members }) => card({ title: 'Members' },
      members.length > 0 ? memberTable(members) : empty('No members', 'No consumer of this group is running.'))),
    settingsCard(view, id, poll),
  ];
}

/**
 * @param {Schema<'GroupOffsetPage'>['items']} rows
 * @param {Schema<'Group'>['members']} members
 */
function partitionTable(rows, members) {
  const clients = new Map(members.map((member) => [member.id, member.clientId]));
  return table('Partitions', rows, (row) => `${row.topic} ${row.partition}`, [
    { label: 'Partition', kind: 'name', cell: (row) => partitionLink(row.topic, row.partition, `${row.topic}-${row.partition}`) },
    { label: 'Client', isOptional: true, cell: ({ memberId }) => (memberId === null ? UNKNOWN : oneLine(shorten(clients.get(memberId) ?? memberId, 40))) },
    {
      label: 'Committed offset',
      kind: 'number',
      isOptional: true,
      cell: ({ topic, partition, committedOffset, startOffset }) => (committedOffset === null
        ? muted('none')
        : offsetLink(topic, partition, Math.max(committedOffset, startOffset ?? 0), count(committedOffset))),
    },
    { label: 'End offset', kind: 'number', isOptional: true, cell: (row) => count(row.endOffset) },
    ...lagColumns(rows),
  ]);
}

/** @param {Schema<'Group'>['members']} members */
function memberTable(members) {
  return table('Members', members, (member) => member.id, [
    {
      label: 'Client',
      kind: 'name',
      cell: ({ clientId, id, instanceId }) => [
        oneLine(clientId),
        h('div', { class: 'detail' }, oneLine(id), instanceId !== null && `, instance ${oneLine(instanceId)}`),
      ],
    },
    { label: 'Host', isOptional: true, cell: (member) => member.host.replace(/^\//, '') },
    {
      label: 'Assignment',
      kind: 'name',
      cell: ({ assignment }) => (assignment.length === 0 ? muted('none') : assignment.map(({ topic, partitions }) =>
        h('div', {}, topicLink(topic), ': ', partitions.length > 12 ? plural(partitions.length, 'partition') : partitions.join(', ')))),
    },
  ]);
}
