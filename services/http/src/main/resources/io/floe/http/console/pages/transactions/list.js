// The list of transactional ids.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { duration, plural, UNKNOWN } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { card, empty, muted, pageHeader } from '../../ui/content.js';
import { whenLoaded } from '../../ui/live.js';
import { PagedList, table } from '../../ui/table.js';
import { stateBadge, transactionName } from './transaction.js';

/** @import { View } from '../../lib/location.js' */

/** @param {View} view */
export function transactionsPage(view) {
  const none = () => (view.query.search
    ? empty('No matching transactions', `No transactional id contains “${view.query.search}”.`)
    : empty('No transactions', 'An id appears when a producer with a transactional.id starts.'));
  /** @type {PagedList<Schema<'TransactionPage'>>} */
  const list = new PagedList(view,
    (after, signal) => api('get', '/v1/transactions', { query: { search: view.query.search, after, limit: 50 }, signal }),
    ({ items }) => (items.length === 0 ? none() : table('Transactions', items, (row) => row.id, [
      { label: 'Transactional id', kind: 'name', cell: ({ id }) => h('a', { href: href(['transactions', id]) }, transactionName(id)) },
      { label: 'State', cell: (row) => stateBadge(row.state) },
      { label: 'Open for', kind: 'number', cell: ({ ageSeconds }) => (ageSeconds === null ? UNKNOWN : duration(ageSeconds)) },
      { label: 'Timeout', kind: 'number', isOptional: true, cell: (row) => duration(row.timeoutMillis / 1000) },
    ])));
  return [
    pageHeader({ title: 'Transactions' }),
    card({ aside: [list.searchBox('Search transactions'), whenLoaded(list.poll, ({ page }) => muted(plural(page.total, 'id')))] },
      list.element),
  ];
}
