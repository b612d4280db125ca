// Short confirmations that disappear by themselves.

import { h } from '../lib/dom.js';
import { icon } from './icons.js';

const SHOWN_MILLIS = 6000;

/** Where toasts appear. Screen readers announce what is added to it. */
export const toasts = h('div', { class: 'toasts', role: 'status' });

/**
 * @param {string} message
 * @param {'ok' | 'critical'} [tone]
 */
export function toast(message, tone = 'ok') {
  const element = h('div', { class: `toast ${tone}` }, icon(tone), h('span', {}, message));
  toasts.append(element);
  setTimeout(() => element.remove(), SHOWN_MILLIS);
}
