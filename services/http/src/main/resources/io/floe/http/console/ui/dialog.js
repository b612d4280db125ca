// Modal dialogs for changes. The native element traps the focus and gives it back.

import { Problem } from '../lib/api.js';
import { h, patch, uniqueId } from '../lib/dom.js';
import { debounced } from '../lib/poll.js';
import { sentence } from '../lib/text.js';
import { notice } from './content.js';
import { button, field, iconButton, input } from './controls.js';
import { loading } from './live.js';
import { toast } from './toast.js';

/** @import { Child } from '../lib/dom.js' */

/**
 * Makes a change and returns the message that confirms it.
 * @typedef {() => Promise<string>} Change
 */
/**
 * @typedef {object} DialogOptions
 * @property {string} title
 * @property {Child} [content] an explanation and form fields
 * @property {string} submitLabel
 * @property {boolean} [isDestructive]
 * @property {boolean} [isWide]
 */

/**
 * Shows a dialog until it is closed or the user leaves the page.
 * @param {HTMLDialogElement} element
 * @returns {AbortSignal} aborts when it has closed
 */
export function showModal(element) {
  const lifetime = new AbortController();
  element.addEventListener('close', () => {
    lifetime.abort();
    element.remove();
  });
  window.addEventListener('hashchange', () => element.close(), { signal: lifetime.signal });
  document.body.append(element);
  element.showModal();
  return lifetime.signal;
}

/**
 * Opens a form that makes its change when it is submitted.
 * @param {DialogOptions & {submit: Change}} options
 */
export function formDialog(options) {
  new Dialog(options, []).offer(options.submit);
}

/**
 * Opens a dialog that shows a dry run, and repeats the dry run whenever a field changes. The user
 * can submit only the change whose effect is on the screen.
 * @param {DialogOptions & {
 *   preview: (signal: AbortSignal) => Promise<{effect: Child, apply?: Change}>,
 *   confirmation?: string,
 * }} options `confirmation` is a name that the user must type
 */
export function previewDialog(options) {
  const effect = h('div', { class: 'preview', 'aria-live': 'polite' });
  const dialog = new Dialog(options, [effect, options.confirmation !== undefined && confirmationField(options.confirmation)]);
  let running = new AbortController();

  async function preview() {
    const signal = AbortSignal.any([dialog.closed, running.signal]);
    if ([...dialog.fields.querySelectorAll('input')].some((each) => each.willValidate && !each.validity.valid)) {
      patch(effect, h('p', { class: 'muted' }, 'Complete the form to see the effect.'));
      return;
    }
    if (!effect.hasChildNodes()) patch(effect, loading());
    try {
      const result = await options.preview(signal);
      if (signal.aborted) return;
      patch(effect, result.effect);
      dialog.offer(result.apply);
    } catch (error) {
      if (signal.aborted) return;
      patch(effect);
      dialog.report(error, false);
    }
  }

  const previewSoon = debounced(preview, dialog.closed);
  const invalidate = () => {
    running.abort();
    running = new AbortController();
    dialog.offer(undefined);
    previewSoon();
  };
  dialog.fields.addEventListener('input', invalidate);
  for (const each of dialog.fields.querySelectorAll('select')) each.addEventListener('change', invalidate);
  void preview();
}

/** @param {string} name */
function confirmationField(name) {
  const control = input('confirmation', { required: true });
  control.addEventListener('input', () => control.setCustomValidity(control.value === name ? '' : `Type ${name}`));
  return field(`Type “${name}” to confirm`, control);
}

class Dialog {
  /** @type {Change | undefined} */
  #change;
  #isBusy = false;
  #errors = h('div', { class: 'dialog-errors', role: 'alert' });

  /**
   * @param {DialogOptions} options
   * @param {Child} below what follows the fields
   */
  constructor({ title, content, submitLabel, isDestructive, isWide }, below) {
    const titleId = uniqueId();
    const close = () => this.element.close();
    const cancel = button('Cancel', close);
    this.fields = h('div', { class: 'fields', oninput: () => this.#clearErrors() }, content);
    this.submitButton = h('button', { type: 'submit', class: `button ${isDestructive ? 'destructive' : 'primary'}` }, submitLabel);
    this.element = h('dialog', { class: isWide && 'wide', 'aria-labelledby': titleId },
      h('form', { onsubmit: (event) => this.#submit(event) },
        h('header', {}, h('h2', { id: titleId }, title), iconButton('close', 'Close', close)),
        h('div', { class: 'dialog-body' }, this.fields, below),
        this.#errors,
        h('footer', {}, cancel, this.submitButton)));
    this.offer(undefined);
    this.closed = showModal(this.element);
    const first = this.element.querySelector('input:enabled, select, textarea');
    (first instanceof HTMLElement ? first : cancel).focus();
  }

  /**
   * Sets what the submit button does; without a change it is disabled.
   * @param {Change | undefined} change
   */
  offer(change) {
    this.#change = change;
    this.submitButton.setAttribute('aria-disabled', String(!change || this.#isBusy));
  }

  /**
   * Shows a problem, and marks the field that it names.
   * @param {unknown} error
   * @param {boolean} wasSubmitted
   */
  report(error, wasSubmitted) {
    if (!(error instanceof Problem)) throw error;
    const doubt = wasSubmitted && error.mayHaveTakenEffect && ' The change may have taken effect; check before you repeat it.';
    patch(this.#errors, notice('critical', sentence(error.message), doubt));
    const control = error.field && this.fields.querySelector(`[name="${CSS.escape(error.field)}"]`);
    if (control instanceof HTMLElement) {
      control.setAttribute('aria-invalid', 'true');
      if (wasSubmitted) control.focus();
    }
    // Nobody would learn of a failure after the dialog was closed.
    if (wasSubmitted && this.closed.aborted) toast(sentence(error.message), 'critical');
  }

  #clearErrors() {
    patch(this.#errors);
    for (const control of this.fields.querySelectorAll('[aria-invalid]')) control.removeAttribute('aria-invalid');
  }

  /** @param {Event} event */
  async #submit(event) {
    event.preventDefault();
    const change = this.#change;
    if (!change || this.#isBusy) return;
    this.#clearErrors();
    this.#setBusy(true);
    try {
      toast(await change());
      this.element.close();
    } catch (error) {
      this.report(error, true);
    } finally {
      this.#setBusy(false);
    }
  }

  /** @param {boolean} isBusy */
  #setBusy(isBusy) {
    this.#isBusy = isBusy;
    this.submitButton.classList.toggle('busy', isBusy);
    this.offer(this.#change);
  }
}
