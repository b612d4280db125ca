// Tables of consumer groups with their lag.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { count, duration } from '../../lib/format.js';
import { words } from '../../lib/text.js';
import { badge, meter, muted, notice, tag } from '../../ui/content.js';
import { groupLink } from '../../ui/links.js';
import { PagedList, table } from '../../ui/table.js';

/** @import { Child } from '../../lib/dom.js' */
/** @import { View } from '../../lib/location.js' */
/** @import { Column } from '../../ui/table.js' */
/** @typedef {typeof ORDERS[number]} Order */

const ORDERS = /** @type {const} */ (['id', 'lagRecords', 'lagSeconds']);

/** @param {Schema<'GroupState'>} state */
export function stateBadge(state) {
  if (state === 'Stable') return badge('ok', state);
  return badge(state === 'Empty' || state === 'Dead' ? 'neutral' : 'info', words(state));
}

/**
 * The two columns of lag. A bar compares each row's records with the most in the table.
 * @template {{lagRecords: number | null, lagSeconds: number | null}} Row
 * @param {Row[]} rows
 * @param {(order: Order) => Column<Row>['sort']} [sort]
 * @returns {Array<Column<Row>>}
 */
export function lagColumns(rows, sort) {
  const most = Math.max(1, ...rows.map((row) => row.lagRecords ?? 0));
  return [
    {
      label: 'Lag',
      kind: 'number',
      help: 'Records after the committed offset; in a share group, unfinished records',
      sort: sort?.('lagRecords'),
      cell: ({ lagRecords }) => (lagRecords === null
        ? muted('unknown')
        : h('span', { class: 'with-meter' }, rows.length > 1 && meter(lagRecords / most), h('span', {}, count(lagRecords)))),
    },
    {
      label: 'Time lag',
      kind: 'number',
      help: 'The age of the oldest of those records',
      sort: sort?.('lagSeconds'),
      cell: ({ lagSeconds }) => (lagSeconds === null ? muted('unknown') : duration(lagSeconds)),
    },
  ];
}

/**
 * @param {Array<Schema<'GroupSummary'>>} groups
 * @param {(order: Order) => Column<unknown>['sort']} [sort]
 */
export function groupTable(groups, sort) {
  return table('Consumer groups', groups, (group) => group.id, [
    { label: 'Group', kind: 'name', sort: sort?.('id'), cell: (group) => [groupLink(group.id), group.type === 'share' && [' ', tag('Share group')]] },
    { label: 'State', isOptional: true, cell: (group) => stateBadge(group.state) },
    { label: 'Members', kind: 'number', isOptional: true, cell: (group) => count(group.memberCount) },
    { label: 'Topics', kind: 'number', isOptional: true, cell: (group) => count(group.topicCount) },
    ...lagColumns(groups, sort),
  ]);
}

/** @param {Schema<'GroupPage'>} page */
export function incompleteNotice({ complete, unavailableCoordinators: nodes }) {
  return !complete && notice('warning', 'Some groups may be missing, because their coordinator is unavailable',
    nodes.length > 0 && ` (${nodes.map((id) => `node ${id}`).join(', ')})`, '.');
}

/**
 * A sortable list of all groups, or of those that read `topic`.
 * @param {View} view
 * @param {string | undefined} topic
 * @param {() => Child} none what to show without groups
 */
export function groupList(view, topic, none) {
  const order = () => ORDERS.find((each) => each === view.query.sort) ?? 'id';
  /** @type {PagedList<Schema<'GroupPage'>>} */
  const list = new PagedList(view,
    (after, signal) => api('get', '/v1/groups', { query: { topic, search: view.query.search, sort: order(), after, limit: 50 }, signal }),
    (page) => [
      incompleteNotice(page),
      page.items.length === 0 ? page.complete && none() : groupTable(page.items, (each) => ({
        direction: each === 'id' ? 'ascending' : 'descending',
        isActive: each === order(),
        activate: () => list.filter({ sort: each }),
      })),
    ]);
  return list;
}
