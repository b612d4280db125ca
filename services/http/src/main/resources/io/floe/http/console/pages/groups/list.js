// The list of consumer groups.

import { plural } from '../../lib/format.js';
import { card, empty, muted, pageHeader } from '../../ui/content.js';
import { whenLoaded } from '../../ui/live.js';
import { groupList } from './table.js';

/** @import { View } from '../../lib/location.js' */

/** @param {View} view */
export function groupsPage(view) {
  const list = groupList(view, undefined, () => (view.query.search
    ? empty('No matching groups', `No group’s id contains “${view.query.search}”.`)
    : empty('No consumer groups', 'A group appears when a consumer joins it or commits an offset.')));
  return [
    pageHeader({ title: 'Consumer groups' }),
    card({ aside: [list.searchBox('Search groups'), whenLoaded(list.poll, ({ page }) => muted(plural(page.total, 'group')))] },
      list.element),
  ];
}
