import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readFileSync } from 'node:fs';

const css = readFileSync(new URL('../../main/resources/io/floe/http/console/css/base.css', import.meta.url), 'utf8');

/**
 * The relative luminance of a colour in base.css, as WCAG 2 defines it.
 * @param {string} name
 * @param {'light' | 'dark'} theme
 */
function luminance(name, theme) {
  if (name === 'white') return 1;
  const hex = new RegExp(`--${name}: light-dark\\(#(?<light>\\w{6}), #(?<dark>\\w{6})\\)`).exec(css)?.groups?.[theme];
  assert.ok(hex, `no colour ${name}`);
  const [red, green, blue] = [...Buffer.from(hex, 'hex')].map((byte) => byte / 255)
    .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

const SURFACES = ['page', 'surface', 'sunken', 'hover'];
const TINTS = ['ok-soft', 'info-soft', 'warning-soft', 'critical-soft', 'neutral-soft'];

/** @type {Array<[string, string[], number]>} */
const PAIRS = [
  ['text', [...SURFACES, ...TINTS], 4.5],
  ['muted', [...SURFACES, ...TINTS], 4.5],
  ['accent', [...SURFACES, 'info-soft'], 4.5],
  ['ok', [...SURFACES, 'ok-soft'], 4.5],
  ['warning', [...SURFACES, 'warning-soft'], 4.5],
  ['critical', [...SURFACES, 'critical-soft'], 4.5],
  ['number', ['sunken'], 4.5],
  ['literal', ['sunken'], 4.5],
  ['white', ['solid', 'solid-danger'], 4.5],
  ['control-line', ['surface'], 3],
  ['series-1', ['surface'], 3],
  ['series-2', ['surface'], 3],
];

for (const theme of /** @type {const} */ (['light', 'dark'])) {
  test(`the ${theme} theme has the contrast of WCAG AA`, () => {
    for (const [foreground, backgrounds, least] of PAIRS) {
      for (const background of backgrounds) {
        const [darker, lighter] = [luminance(foreground, theme), luminance(background, theme)].sort((one, other) => one - other);
        const ratio = (lighter + 0.05) / (darker + 0.05);
        assert.ok(ratio >= least, `${foreground} on ${background}: ${ratio.toFixed(2)}`);
      }
    }
  });
}
