// The list of mirrors.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { count, duration } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { oneLine } from '../../lib/text.js';
import { card, empty, pageHeader } from '../../ui/content.js';
import { PagedList, table } from '../../ui/table.js';
import { stateBadge } from './mirror.js';

/** @import { View } from '../../lib/location.js' */

/** @param {View} view */
export function mirrorsPage(view) {
  const none = () => empty('No mirrors', ['A mirror copies the topics of a Kafka or Floe cluster at their offsets. Start one with ',
    h('code', {}, 'floe mirror create'), '.']);
  /** @type {PagedList<Schema<'MirrorPage'>>} */
  const list = new PagedList(view,
    (after, signal) => api('get', '/v1/mirrors', { query: { after, limit: 50 }, signal }),
    ({ items }) => (items.length === 0 ? none() : table('Mirrors', items, (row) => row.name, [
      { label: 'Mirror', kind: 'name', cell: ({ name }) => h('a', { href: href(['mirrors', name]) }, name) },
      { label: 'State', cell: (row) => stateBadge(row.state) },
      { label: 'Source', isOptional: true, cell: (row) => oneLine(row.source) },
      { label: 'Topics', kind: 'number', isOptional: true, cell: (row) => count(row.mirrorTopics.length) },
      { label: 'Lag', kind: 'number', cell: (row) => count(row.lagRecords) },
      { label: 'Behind', kind: 'number', cell: (row) => duration(row.lagSeconds) },
    ])));
  return [pageHeader({ title: 'Mirrors' }), card({}, list.element)];
}
