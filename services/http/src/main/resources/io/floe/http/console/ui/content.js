// The building blocks of a page.

import { h, svg } from '../lib/dom.js';
import { oneLine, sentence } from '../lib/text.js';
import { icon } from './icons.js';

/** @import { Child } from '../lib/dom.js' */
/** @import { IconName } from './icons.js' */
/** @typedef {'ok' | 'info' | 'warning' | 'critical' | 'neutral'} Tone */

/**
 * The heading of a page. Also sets the window's title.
 * @param {{title: string, trail?: Array<[string, string]>, status?: Child, actions?: Child}} parts
 *   `trail` has the label and address of each page above this one
 */
export function pageHeader({ title, trail = [], status, actions }) {
  document.title = [title, ...trail.map(([label]) => label).reverse(), 'Floe'].map(oneLine).join(' · ');
  return h('header', { class: 'page-header' },
    trail.length > 0 && h('nav', { class: 'trail', 'aria-label': 'Breadcrumb' },
      trail.map(([label, address]) => [h('a', { href: address }, oneLine(label)), icon('right')])),
    h('div', { class: 'page-title' }, h('h1', { tabindex: -1 }, oneLine(title)), status),
    actions && h('div', { class: 'actions' }, actions));
}

/**
 * @param {string} current the address of the tab that is shown
 * @param {Array<[string, string]>} entries labels and addresses
 */
export function tabs(current, entries) {
  return h('nav', { class: 'tabs', 'aria-label': 'Sections' },
    entries.map(([label, address]) => h('a', { href: address, 'aria-current': address === current && 'page' }, label)));
}

/**
 * @param {{title?: string, aside?: Child}} heading
 * @param {Child[]} content
 */
export function card({ title, aside }, ...content) {
  return h('section', { class: 'card', 'data-key': title },
    (title || aside) && h('div', { class: 'card-header' }, title && h('h2', {}, title), aside),
    content);
}

/**
 * A row of key figures.
 * @param {Array<{label: string, value: Child, note?: Child}>} entries
 */
export function figures(entries) {
  return h('dl', { class: 'figures' }, entries.map(({ label, value, note }) =>
    h('div', {}, h('dt', {}, label), h('dd', { class: 'figure' }, value), note && h('dd', { class: 'note' }, note))));
}

/**
 * Labels with their values.
 * @param {Array<[string, Child]>} entries
 */
export function facts(entries) {
  return h('dl', { class: 'facts' }, entries.map(([label, value]) => [h('dt', {}, label), h('dd', {}, value)]));
}

/**
 * A state. Its icon repeats what its colour says.
 * @param {Tone} tone
 * @param {string} label
 * @param {IconName} [iconName]
 */
export function badge(tone, label, iconName = tone) {
  return h('span', { class: `badge ${tone}` }, icon(iconName), label);
}

/** @param {string} label */
export function tag(label) {
  return h('span', { class: 'tag' }, label);
}

/** @param {Child[]} content */
export function muted(...content) {
  return h('span', { class: 'muted' }, content);
}

/**
 * @param {Tone} tone
 * @param {Child[]} content
 */
export function notice(tone, ...content) {
  return h('div', { class: `notice ${tone}`, 'data-key': `notice-${tone}` }, icon(tone), h('div', {}, content));
}

/**
 * A message from the node as a sentence, with its quoted `floe` commands set as code.
 * @param {string} message
 */
export function prose(message) {
  return sentence(message).split(/'(floe [^']*)'/).map((part, index) => (index % 2 === 1 ? h('code', {}, part) : part));
}

/**
 * Stands where there is nothing to show.
 * @param {string} title
 * @param {Child} [advice]
 * @param {Child} [action]
 */
export function empty(title, advice, action) {
  return h('div', { class: 'empty', 'data-key': 'empty' }, h('strong', {}, title), advice && h('p', {}, advice), action);
}

/**
 * A bar that repeats a figure next to it.
 * @param {number} fraction from 0 to 1
 * @param {Tone} [tone]
 */
export function meter(fraction, tone = 'info') {
  return svg('svg', { class: `meter ${tone}`, 'aria-hidden': 'true' },
    svg('rect', { width: `${Math.round(Math.min(1, Math.max(0, fraction)) * 100)}%`, height: '100%' }));
}
