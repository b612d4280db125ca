// The choice between light, dark and the system's setting.

import { h } from '../lib/dom.js';
import { capitalize } from '../lib/text.js';
import { icon } from './icons.js';

const STORAGE_KEY = 'floe.theme';
const THEMES = /** @type {const} */ (['system', 'light', 'dark']);

const changes = new EventTarget();

export function applyStoredTheme() {
  document.documentElement.dataset.theme = THEMES.find((theme) => theme === storage()?.getItem(STORAGE_KEY)) ?? 'system';
}

/** The control that changes the theme. */
export function themeSwitch() {
  const current = document.documentElement.dataset.theme;
  return h('div', { class: 'theme-switch', role: 'radiogroup', 'aria-label': 'Theme' }, THEMES.map((theme) =>
    h('label', { title: `${capitalize(theme)} theme` },
      h('input', {
        type: 'radio',
        name: 'theme',
        value: theme,
        checked: theme === current,
        'aria-label': capitalize(theme),
        onchange: () => choose(theme),
      }),
      icon(theme))));
}

/** @param {string} theme */
function choose(theme) {
  document.documentElement.dataset.theme = theme;
  changes.dispatchEvent(new Event('change'));
  storage()?.setItem(STORAGE_KEY, theme);
}

function storage() {
  try {
    return localStorage;
  } catch {
    // The browser blocks storage for this site, so the choice lasts until the page is reloaded.
    return null;
  }
}

/**
 * @param {() => void} listener
 * @param {AbortSignal} signal
 */
export function onThemeChange(listener, signal) {
  changes.addEventListener('change', listener, { signal });
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', listener, { signal });
}
