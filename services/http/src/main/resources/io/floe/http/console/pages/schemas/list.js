// The list of the schema registry's subjects.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { count, plural } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { oneLine, words } from '../../lib/text.js';
import { card, empty, muted, pageHeader, tag } from '../../ui/content.js';
import { button } from '../../ui/controls.js';
import { whenLoaded } from '../../ui/live.js';
import { PagedList, table } from '../../ui/table.js';
import { FORMATS, registerSchema } from './register.js';

/** @import { View } from '../../lib/location.js' */

/** @param {View} view */
export function subjectsPage(view) {
  const none = () => (view.query.search
    ? empty('No matching subjects', `No subject contains “${view.query.search}”.`)
    : empty('No schemas', ['Set ', h('code', {}, `schema.registry.url=${new URL('registry', location.href)}`),
      ' in an application, or run ', h('code', {}, 'floe schema register'), '.']));
  /** @type {PagedList<Schema<'SubjectPage'>>} */
  const list = new PagedList(view,
    (after, signal) => api('get', '/v1/subjects', { query: { search: view.query.search, deleted: true, after, limit: 50 }, signal }),
    ({ items }) => (items.length === 0 ? none() : table('Subjects', items, (row) => row.name, [
      { label: 'Subject', kind: 'name', cell: ({ name, deleted }) => [h('a', { href: href(['schemas', name]) }, oneLine(name)), deleted && tag('deleted')] },
      { label: 'Format', cell: (row) => FORMATS[row.format] },
      { label: 'Versions', kind: 'number', cell: (row) => count(row.versionCount) },
      { label: 'Latest id', kind: 'number', isOptional: true, cell: (row) => String(row.id) },
      { label: 'Compatibility', isOptional: true, cell: (row) => words(row.compatibility) },
    ])));
  return [
    pageHeader({ title: 'Schemas', actions: button('Register schema', () => registerSchema({}), { kind: 'primary', icon: 'plus' }) }),
    card({ aside: [list.searchBox('Search subjects'), whenLoaded(list.poll, ({ page }) => muted(plural(page.total, 'subject')))] },
      list.element),
  ];
}
