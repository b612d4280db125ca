// Tables, and lists that the API serves in pages.

import { h } from '../lib/dom.js';
import { count } from '../lib/format.js';
import { debounced, Poll } from '../lib/poll.js';
import { button, input } from './controls.js';
import { icon } from './icons.js';
import { live } from './live.js';

/** @import { Child } from '../lib/dom.js' */
/** @import { View } from '../lib/location.js' */

/**
 * @template Row
 * @typedef {object} Column
 * @property {string} label
 * @property {(row: Row) => Child} cell
 * @property {'number' | 'name' | 'value' | 'fill' | 'actions'} [kind] a name wraps, and a
 *   value only in a narrow window; `fill` takes the remaining width and is cut off there
 * @property {boolean} [isOptional] left out in a narrow window
 * @property {string} [help]
 * @property {{direction: 'ascending' | 'descending', isActive: boolean, activate: () => void}} [sort]
 */

/**
 * @template Row
 * @param {string} label
 * @param {Row[]} rows
 * @param {(row: Row) => string | number} key
 * @param {Array<Column<Row>>} columns
 * @param {(row: Row) => void} [onClick] a shortcut for a control in the row
 */
export function table(label, rows, key, columns, onClick) {
  /** @param {Column<Row>} column */
  const classes = ({ kind, isOptional }) => [kind, isOptional && 'optional'].filter(Boolean).join(' ') || null;
  /** @param {Row} row */
  const clicked = (row) => onClick && ((/** @type {Event} */ { target }) => {
    const isControl = target instanceof Element && target.closest('a, button');
    if (!isControl && document.getSelection()?.isCollapsed) onClick(row);
  });
  return scrollable(label, h('table', { class: onClick && 'clickable', 'aria-label': label },
    h('thead', {}, h('tr', {}, columns.map((column) => h('th', {
      scope: 'col',
      class: classes(column),
      title: column.help,
      'aria-sort': column.sort?.isActive && column.sort.direction,
    }, heading(column))))),
    h('tbody', {}, rows.map((row) => h('tr', { 'data-key': key(row), onclick: clicked(row) },
      columns.map((column) => h('td', { class: classes(column) }, column.cell(row))))))));
}

/**
 * A box that scrolls, also by keyboard, when its content is too wide.
 * @param {string} label
 * @param {Child} content
 */
export function scrollable(label, content) {
  return h('div', { class: 'scroll', role: 'group', tabindex: 0, 'aria-label': label, 'data-key': label }, content);
}

/**
 * @template Row
 * @param {Column<Row>} column
 */
function heading({ label, kind, sort }) {
  if (kind === 'actions') return h('span', { class: 'visually-hidden' }, label);
  if (!sort) return label;
  return h('button', { type: 'button', class: 'sort', onclick: sort.activate },
    label, icon(sort.direction === 'ascending' ? 'up' : 'down'));
}

/**
 * A polled list with Previous and Next buttons. The page's cursor is kept in the URL.
 * @template {{items: unknown[], next: string | null, total: number}} Page
 */
export class PagedList {
  /** @type {Array<{after: string | undefined, size: number}>} The pages that led to this one. */
  #earlier = [];

  /**
   * @param {View} view
   * @param {(after: string | undefined, signal: AbortSignal) => Promise<Page>} load
   * @param {(page: Page) => Child} render
   * @param {[string, string]} [labels] of the two buttons
   */
  constructor(view, load, render, labels = ['Previous', 'Next']) {
    this.view = view;
    this.poll = new Poll(view.signal, async (signal) => {
      const { after } = view.query;
      const earlier = this.#earlier;
      return { after, earlier, page: await load(after, signal) };
    });
    this.element = live(this.poll, ({ after, earlier, page }) => [render(page), this.#pager(after, earlier, page, labels)]);
  }

  /**
   * Changes a filter or the order, and returns to the first page.
   * @param {Record<string, string | undefined>} changes
   */
  filter(changes) {
    this.#earlier = [];
    this.view.update({ ...changes, after: undefined });
    this.poll.refresh();
  }

  /**
   * A box that filters by the parameter `search` as the user types.
   * @param {string} label
   */
  searchBox(label) {
    const control = input('search', { type: 'search', placeholder: label, 'aria-label': label, value: this.view.query.search });
    control.addEventListener('input', debounced(() => this.filter({ search: control.value.trim() }), this.view.signal));
    return h('div', { class: 'search' }, icon('search'), control);
  }

  /**
   * @param {string | undefined} after
   * @param {Array<{after: string | undefined, size: number}>} earlier
   * @param {Page} page
   * @param {[string, string]} labels
   */
  #pager(after, earlier, { items, next, total }, [previousLabel, nextLabel]) {
    if (after === undefined && next === null) return null;
    /**
     * @param {string | undefined} cursor
     * @param {typeof earlier} path
     */
    const go = (cursor, path) => {
      this.#earlier = path;
      this.view.update({ after: cursor });
      this.poll.refresh();
    };
    // A link may lead straight to a later page, whose position is then unknown.
    const isPositionKnown = (earlier.length > 0 ? earlier[0].after : after) === undefined && items.length > 0;
    const passed = earlier.reduce((sum, { size }) => sum + size, 0);
    const range = isPositionKnown ? `${count(passed + 1)}–${count(passed + items.length)}` : count(items.length);
    return h('nav', { class: 'card-footer', 'aria-label': 'Pages', 'data-key': 'pager' },
      h('span', { class: 'muted', role: 'status' }, `${range} of ${count(total)}`),
      h('div', { class: 'actions' },
        button(after !== undefined && earlier.length === 0 ? 'First' : previousLabel,
          () => go(earlier.at(-1)?.after, earlier.slice(0, -1)), { kind: 'small', disabled: after === undefined }),
        button(nextLabel,
          () => go(next ?? undefined, [...earlier, { after, size: items.length }]), { kind: 'small', disabled: next === null })));
  }
}
