// Buttons and form fields.

import { h, uniqueId } from '../lib/dom.js';
import { dateTime } from '../lib/format.js';
import { icon } from './icons.js';

/** @import { Attributes, Child } from '../lib/dom.js' */
/** @import { IconName } from './icons.js' */

/**
 * @param {string} label
 * @param {() => unknown} onclick
 * @param {{kind?: 'primary' | 'danger' | 'small', icon?: IconName, name?: string, disabled?: boolean}} [options]
 *   `name` is what a screen reader says, where the label is not enough
 */
export function button(label, onclick, { kind, icon: iconName, name, disabled = false } = {}) {
  // A button with the `disabled` attribute would lose the keyboard's focus.
  return h('button', {
    type: 'button',
    class: `button ${kind ?? ''}`,
    'aria-label': name,
    'aria-disabled': disabled && 'true',
    onclick: () => disabled || onclick(),
  }, iconName && icon(iconName), label);
}

/**
 * @param {IconName} name
 * @param {string} label
 * @param {() => unknown} onclick
 */
export function iconButton(name, label, onclick) {
  return h('button', { type: 'button', class: 'icon-button', 'aria-label': label, title: label, onclick }, icon(name));
}

/**
 * A control with its label.
 * @param {string} label
 * @param {HTMLElement} control
 * @param {Child} [hint]
 */
export function field(label, control, hint) {
  control.id = uniqueId();
  const hintId = `${control.id}-hint`;
  if (hint) control.setAttribute('aria-describedby', hintId);
  return h('div', { class: 'field' },
    h('label', { for: control.id }, label), control, hint && h('p', { class: 'hint', id: hintId }, hint));
}

/**
 * @param {string} name
 * @param {Attributes} [attributes]
 */
export function input(name, attributes = {}) {
  return h('input', { name, type: 'text', autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...attributes });
}

/**
 * An input for a local date and time; `new Date(control.value)` reads it.
 * @param {string} name
 * @param {number} millis since 1970
 */
export function timeInput(name, millis) {
  return input(name, { type: 'datetime-local', step: 1, required: true, value: dateTime(millis).replace(' ', 'T') });
}

/**
 * @param {string} name
 * @param {Array<[string, string]>} options values and labels
 * @param {string} [selected]
 */
export function select(name, options, selected) {
  return h('select', { name }, options.map(([value, label]) => h('option', { value, selected: value === selected }, label)));
}

/**
 * Shows `element` only while `control` has one of `values`. Hidden inputs are not validated.
 * @param {HTMLSelectElement} control
 * @param {string[]} values
 * @param {HTMLElement} element
 */
export function shownFor(control, values, element) {
  const update = () => {
    element.hidden = !values.includes(control.value);
    for (const each of element.querySelectorAll('input')) each.disabled = element.hidden;
  };
  control.addEventListener('change', update);
  update();
  return element;
}

/**
 * The number in an input, or undefined if it is empty.
 * @param {HTMLInputElement} control
 */
export function numberIn(control) {
  return control.value === '' ? undefined : Number(control.value);
}
