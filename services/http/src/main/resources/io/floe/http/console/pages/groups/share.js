// The parts of a group's page that only a share group has.

import { api } from '../../lib/api.js';
import { fromBase64, toHex } from '../../lib/bytes.js';
import { h } from '../../lib/dom.js';
import { count, duration, UNKNOWN } from '../../lib/format.js';
import { Poll } from '../../lib/poll.js';
import { may } from '../../lib/session.js';
import { oneLine, sentence, shorten, words } from '../../lib/text.js';
import { changeDialog } from '../../ui/change.js';
import { badge, card, empty, muted, notice, prose, tag } from '../../ui/content.js';
import { button, field, input, select } from '../../ui/controls.js';
import { offsetLink, partitionLink } from '../../ui/links.js';
import { whenLoaded } from '../../ui/live.js';
import { table } from '../../ui/table.js';
import { addressOf } from './dialogs.js';
import { lagColumns } from './table.js';

/** @import { View } from '../../lib/location.js' */
/** @import { Column } from '../../ui/table.js' */
/** @typedef {Schema<'GroupOffsetPage'>['items'][number]} Row */

const KEY_LENGTH_MAX = 80;
const QUEUE_SETTING = /^(share|floe\.share|errors\.deadletterqueue)\./;

/** @param {{topic: string, partition: number}} row */
function nameOf({ topic, partition }) {
  return `${topic}-${partition}`;
}

/** @param {Row[]} rows */
export function problemNotices(rows) {
  const lines = rows.flatMap((row) => [
    row.queue?.problem && sentence(oneLine(row.queue.problem)),
    row.queue?.windowFull && 'The window is full, so later records wait until one is finished.',
  ].filter(Boolean).map((text) => h('div', {}, h('strong', {}, `${nameOf(row)}: `), text)));
  return lines.length > 0 && notice('warning', lines);
}

/**
 * @param {'available' | 'acquired' | 'delayed' | 'blocked' | 'archiving'} state
 * @param {string} help
 * @returns {Column<Row>}
 */
function countColumn(state, help) {
  return {
    label: words(state),
    kind: 'number',
    isOptional: true,
    help,
    cell: ({ queue }) => (queue?.state === 'unknown' ? muted('unknown') : count(queue?.[state])),
  };
}

/** @param {Row[]} rows */
export function queueTable(rows) {
  return table('Partitions', rows, nameOf, [
    { label: 'Partition', kind: 'name', cell: (row) => partitionLink(row.topic, row.partition, nameOf(row)) },
    {
      label: 'Start offset',
      kind: 'number',
      isOptional: true,
      help: 'Every record below it is finished',
      cell: ({ topic, partition, committedOffset, startOffset, lagRecords }) => (committedOffset === null
        ? muted(lagRecords === null ? 'unknown' : 'none')
        : offsetLink(topic, partition, Math.max(committedOffset, startOffset ?? 0), count(committedOffset))),
    },
    ...lagColumns(rows),
    countColumn('available', 'Records that a member could acquire now'),
    countColumn('acquired', 'Records whose lock a member holds'),
    countColumn('delayed', 'Records that wait for their retry backoff'),
    countColumn('blocked', 'Records that wait for an earlier record with their key'),
    countColumn('archiving', 'Records whose dead letter is not written yet'),
  ]);
}

/** @param {Schema<'QueueBlocker'>} blocker */
function keyOf({ key, keyEncoding, keyTruncated }) {
  if (key === null) return muted('not shown');
  if (key === '') return muted('empty');
  const isText = keyEncoding === 'text';
  const text = isText ? key : toHex(fromBase64(key));
  return [h('code', {}, oneLine(shorten(keyTruncated ? `${text}…` : text, KEY_LENGTH_MAX))), !isText && [' ', tag('hex')]];
}

/**
 * The records that block their key in these partitions; nothing if there are none.
 * @param {Row[]} rows
 * @param {Schema<'Group'>['members']} members
 */
export function blockersCard(rows, members) {
  const clients = new Map(members.map((member) => [member.id, member.clientId]));
  const blockers = rows.flatMap(({ topic, partition, queue }) => (queue?.blockers ?? []).map((each) => ({ topic, partition, ...each })));
  return blockers.length > 0 && card({ title: 'Blocking records', aside: muted('Up to 10 for each partition above') },
    table('Blocking records', blockers, (row) => `${nameOf(row)} ${row.offset}`, [
      { label: 'Key', kind: 'name', help: 'Keys need the right READ on the topic', cell: keyOf },
      { label: 'Partition', isOptional: true, cell: nameOf },
      { label: 'Offset', kind: 'number', cell: (row) => offsetLink(row.topic, row.partition, row.offset, count(row.offset)) },
      { label: 'State', cell: ({ state }) => badge(state === 'delayed' || state === 'archiving' ? 'warning' : 'info', words(state)) },
      { label: 'Deliveries', kind: 'number', isOptional: true, cell: (row) => count(row.deliveryCount) },
      { label: 'Client', isOptional: true, cell: ({ memberId }) => (memberId === null ? UNKNOWN : oneLine(shorten(clients.get(memberId) ?? memberId, 40))) },
      { label: 'Remaining', kind: 'number', isOptional: true, help: 'Until its lock or its delay ends', cell: (row) => duration(row.remainingSeconds) },
      { label: 'Blocks', kind: 'number', help: 'Records with this key that wait for it', cell: (row) => count(row.blockedRecords) },
    ]));
}

/**
 * The group's own settings, if it is a share group and the user may read them.
 * @param {View} view
 * @param {string} id
 * @param {Poll<Schema<'Group'>>} group
 */
export function settingsCard(view, id, group) {
  const isShown = () => group.value?.type === 'share' && may('describe_configs', group.value);
  const poll = new Poll(view.signal, async (signal) => (isShown()
    ? (await api('get', '/v1/groups/{group}/config', { ...addressOf(id, {}), signal })).configs.filter((each) => each.set || QUEUE_SETTING.test(each.name))
    : null));
  let wasShown = false;
  group.subscribe(() => {
    if (wasShown !== isShown()) poll.refresh();
    wasShown = isShown();
  });
  return whenLoaded(poll, (configs) => configs && card({
    title: 'Settings',
    aside: group.value && may('alter_configs', group.value) && button('Change a setting', () => editSetting(id, configs, () => poll.refresh()), { kind: 'small', icon: 'pen' }),
  }, configs.some((each) => each.set)
    ? table('Settings', configs.filter((each) => each.set), (row) => row.name, [
      { label: 'Setting', kind: 'name', cell: (row) => row.name },
      { label: 'Value', kind: 'name', cell: (row) => h('code', {}, oneLine(row.value ?? '')) },
    ])
    : empty('No settings of its own')));
}

/**
 * @param {string} id
 * @param {Api.Response<'get', '/v1/groups/{group}/config'>['configs']} configs
 * @param {() => void} done
 */
function editSetting(id, configs, done) {
  const name = select('name', configs.map((each) => [each.name, each.name]));
  const value = input('configs');
  const hint = h('span');
  const show = () => {
    const setting = configs[name.selectedIndex];
    value.value = setting.set ? setting.value ?? '' : '';
    value.placeholder = `Default (${setting.defaultValue ?? 'none'})`;
    hint.replaceChildren(h('span', {}, prose(setting.description), setting.name.endsWith('.ms') && ' Takes a unit, as in 30s.'));
  };
  name.addEventListener('change', show);
  show();
  changeDialog({
    title: 'Change a setting of the queue',
    content: [field('Setting', name), field('Value', value, hint)],
    submitLabel: 'Save',
    call: ({ query, signal }) => api('patch', '/v1/groups/{group}/config',
      { ...addressOf(id, query), body: { configs: { [name.value]: value.value.trim() || null } }, signal }),
    done,
  });
}
