// Shows a polled value, with its loading, error and stale states.

import { h, patch } from '../lib/dom.js';
import { clock } from '../lib/format.js';
import { sentence } from '../lib/text.js';
import { notice } from './content.js';
import { button } from './controls.js';
import { icon } from './icons.js';

/** @import { Problem } from '../lib/api.js' */
/** @import { Child } from '../lib/dom.js' */
/** @import { Poll } from '../lib/poll.js' */

/**
 * An element that follows `poll`. After a failed load it keeps the last value and marks it.
 * @template T
 * @param {Poll<T>} poll
 * @param {(value: T) => Child} render
 * @param {AbortSignal} [signal] the page's lifetime, if the poll outlives the page
 */
export function live(poll, render, signal) {
  const element = h('div', { class: 'live' });
  poll.subscribe(() => {
    const { value, problem } = poll;
    element.classList.toggle('stale', value !== undefined && problem !== undefined);
    if (value === undefined) {
      patch(element, problem ? failure(problem, () => poll.refresh()) : loading());
    } else {
      // The shell's banner reports a lost connection once for the whole page.
      const isReported = !problem || problem.isDisconnected;
      patch(element,
        !isReported && notice('warning', poll.loadedAtMillis > 0 && `Not updated since ${clock(poll.loadedAtMillis)}. `, sentence(problem.message)),
        render(value));
    }
  }, signal);
  return element;
}

/**
 * Like {@link live}, for a secondary part of a page: it is empty while there is no value.
 * @template T
 * @param {Poll<T>} poll
 * @param {(value: T) => Child} render
 * @param {AbortSignal} [signal] the page's lifetime, if the poll outlives the page
 */
export function whenLoaded(poll, render, signal) {
  const element = h('div', { class: 'contents' });
  poll.subscribe(() => patch(element, poll.value !== undefined && render(poll.value)), signal);
  return element;
}

export function loading() {
  return h('div', { class: 'loading', role: 'status', 'data-key': 'loading' },
    h('span', { class: 'visually-hidden' }, 'Loading'), h('div'), h('div'), h('div'));
}

/**
 * Stands for what the user may not see.
 * @param {Problem} problem
 * @param {Child} [action]
 */
export function denied(problem, action) {
  return h('div', { class: 'empty failure', role: 'alert', 'data-key': 'denied' },
    icon('lock'),
    h('strong', {}, 'No access'),
    h('p', {}, sentence(problem.message), ' An administrator can grant it with an ACL.'),
    action);
}

/**
 * @param {Problem} problem
 * @param {() => void} retry
 */
export function failure(problem, retry) {
  if (problem.isDenial) return denied(problem);
  const isMissing = problem.status === 404;
  return h('div', { class: 'empty failure', role: 'alert', 'data-key': 'failure' },
    icon(isMissing ? 'search' : 'critical'),
    h('strong', {}, isMissing ? 'Not found' : 'Could not load this'),
    h('p', {}, sentence(problem.message)),
    !isMissing && button('Try again', retry));
}
