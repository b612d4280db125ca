// The list of Iceberg tables.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { count } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { capitalize } from '../../lib/text.js';
import { card, empty, pageHeader } from '../../ui/content.js';
import { PagedList, table } from '../../ui/table.js';
import { behind, lag, stateBadge } from './table.js';

/** @import { View } from '../../lib/location.js' */

/** @param {View} view */
export function tablesPage(view) {
  const none = () => empty('No tables', ['To query a topic as an Iceberg table, set ', h('code', {}, 'floe.tables.url'),
    ' on the nodes and ', h('code', {}, 'floe.table=append'), ' on the topic.']);
  /** @type {PagedList<Schema<'TablePage'>>} */
  const list = new PagedList(view,
    (after, signal) => api('get', '/v1/tables', { query: { after, limit: 50 }, signal }),
    ({ items }) => (items.length === 0 ? none() : table('Tables', items, (row) => row.name, [
      { label: 'Table', kind: 'name', cell: ({ name }) => h('a', { href: href(['tables', name]) }, name) },
      { label: 'State', cell: (row) => stateBadge(row) },
      { label: 'Mode', isOptional: true, cell: (row) => capitalize(row.mode) },
      { label: 'Rows', kind: 'number', isOptional: true, cell: (row) => count(row.contents?.rows) },
      { label: 'Error rows', kind: 'number', isOptional: true, cell: (row) => count(row.contents?.errorRows) },
      { label: 'Lag', kind: 'number', cell: (row) => lag(row.partitions) },
      { label: 'Behind', kind: 'number', cell: behind },
    ])));
  return [pageHeader({ title: 'Tables' }), card({}, list.element)];
}
