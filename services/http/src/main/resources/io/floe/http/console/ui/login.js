// What the console shows until it knows the user: the login, or why the node cannot tell.

import { Problem } from '../lib/api.js';
import { h, patch } from '../lib/dom.js';
import { logIn, session, signedIn } from '../lib/session.js';
import { sentence } from '../lib/text.js';
import { notice } from './content.js';
import { field, input } from './controls.js';
import { failure, loading } from './live.js';

/** Shows the login if the node asks for one, and resolves when the user is known. */
export async function signIn() {
  const shown = new AbortController();
  const content = h('div', { class: 'login-content' });
  const screen = h('main', { class: 'login' }, h('div', { class: 'card' },
    h('div', { class: 'brand' }, h('img', { src: 'favicon.svg', alt: '', width: 28, height: 28 }), 'Floe'), content));
  let hasForm = false;
  session.subscribe(() => {
    const { problem } = session;
    // The form holds typed text, so a later poll leaves it alone.
    if (hasForm) return;
    if (problem?.status === 401) {
      hasForm = true;
      document.title = 'Sign in · Floe';
      showForm(content, problem.loginMethods, problem.kind === 'session-ended', !problem.loginMethods.includes('password'));
    } else {
      patch(content, problem ? failure(problem, () => session.refresh()) : loading());
    }
  }, shown.signal);
  document.body.append(screen);
  await signedIn;
  shown.abort();
  screen.remove();
}

/**
 * @param {HTMLElement} parent
 * @param {string[]} methods
 * @param {boolean} hasEnded whether a session has ended
 * @param {boolean} usesToken
 */
function showForm(parent, methods, hasEnded, usesToken) {
  const heading = h('h1', {}, 'Sign in');
  if (!methods.includes('password') && !methods.includes('token')) {
    parent.replaceChildren(heading,
      notice('info', 'This node accepts only client certificates. Install yours in the browser, and then restart the browser.'));
    return;
  }
  const user = input('user', { required: true, autocomplete: 'username' });
  const secret = usesToken
    ? input('token', { type: 'password', required: true })
    : input('password', { type: 'password', required: true, autocomplete: 'current-password' });
  const messages = h('div', { class: 'login-messages', role: 'alert' }, hasEnded && notice('info', 'Your session has ended. Sign in again.'));
  const submit = h('button', { type: 'submit', class: 'button primary' }, 'Sign in');

  /** @param {Event} event */
  async function send(event) {
    event.preventDefault();
    if (submit.classList.contains('busy')) return;
    submit.classList.add('busy');
    patch(messages);
    try {
      await logIn(usesToken ? { token: secret.value.trim() } : { user: user.value, password: secret.value });
    } catch (error) {
      if (!(error instanceof Problem)) throw error;
      patch(messages, notice('critical', sentence(error.message)));
      secret.select();
      secret.focus();
    } finally {
      submit.classList.remove('busy');
    }
  }

  parent.replaceChildren(heading, h('form', { onsubmit: send },
    messages,
    !usesToken && field('User name', user),
    field(usesToken ? 'Token' : 'Password', secret),
    submit,
    methods.includes('password') && methods.includes('token')
      && h('button', { type: 'button', class: 'text-button', onclick: () => showForm(parent, methods, false, !usesToken) },
        usesToken ? 'Use a password instead' : 'Use a token instead')));
  (usesToken ? secret : user).focus();
}
