// Line icons on a 16 by 16 grid. Each stands next to a text or inside a labelled control.

import { svg } from '../lib/dom.js';

const CIRCLE = 'M14.25 8a6.25 6.25 0 1 1-12.5 0 6.25 6.25 0 0 1 12.5 0z';

const PATHS = {
  overview: 'M1.5 8.5h3l2-5.5 3 10 2-4.5h3',
  nodes: 'M2 2.5h12V7H2zM2 9h12v4.5H2zM4.5 4.75h.01M4.5 11.25h.01',
  topics: 'M8 2l6 3-6 3-6-3zM2 8l6 3 6-3M2 11l6 3 6-3',
  groups: 'M8.25 5.25a2.25 2.25 0 1 1-4.5 0 2.25 2.25 0 0 1 4.5 0zM1.75 13.5a4.25 4 0 0 1 8.5 0M10.5 3.1a2.25 2.25 0 0 1 0 4.3M12 9.9a4 4 0 0 1 2.25 3.6',
  transactions: 'M2.5 5h11M10.5 2l3 3-3 3M13.5 11h-11M5.5 8l-3 3 3 3',
  user: 'M10.75 4.75a2.75 2.75 0 1 1-5.5 0 2.75 2.75 0 0 1 5.5 0zM2.75 14a5.25 4.5 0 0 1 10.5 0',
  shield: 'M8 1.75l5.25 2V8c0 3-2.2 5.2-5.25 6.25C4.95 13.2 2.75 11 2.75 8V3.75zM5.9 8l1.5 1.5 2.7-3',
  gauge: 'M3.4 13a6.25 6.25 0 1 1 9.2 0M8 9l2.75-3.25',
  leave: 'M6.5 2.5h-4v11h4M6.5 8H14M11 5l3 3-3 3',
  document: 'M3.5 1.75h6l3 3v9.5h-9zM6 8h4M6 11h4',
  table: 'M2 2.5h12v11H2zM2 6h12M2 9.75h12M6 6v7.5',
  ok: `${CIRCLE}M5.25 8.25l2 2 3.5-4`,
  info: `${CIRCLE}M8 7.5V11M8 5h.01`,
  warning: 'M8 2l6.5 11.5h-13zM8 6.5v3M8 11.5h.01',
  critical: 'M5.4 1.75h5.2l3.65 3.65v5.2l-3.65 3.65H5.4L1.75 10.6V5.4zM6 6l4 4M10 6l-4 4',
  neutral: `${CIRCLE}M5.5 8h5`,
  search: 'M11.5 7a4.5 4.5 0 1 1-9 0 4.5 4.5 0 0 1 9 0zM10.3 10.3L14 14',
  plus: 'M8 3v10M3 8h10',
  close: 'M4 4l8 8M12 4l-8 8',
  left: 'M10 3.5L5.5 8l4.5 4.5',
  right: 'M6 3.5L10.5 8 6 12.5',
  up: 'M8 13V3M4 7l4-4 4 4',
  down: 'M8 3v10M4 9l4 4 4-4',
  play: 'M4.5 2.75v10.5L13 8z',
  pause: 'M5.5 3v10M10.5 3v10',
  copy: 'M5.5 5.5H14V14H5.5zM10.5 3V2H2v8.5h1',
  lock: 'M3.5 7.5h9V14h-9zM5.5 7.5V5a2.5 2.5 0 0 1 5 0v2.5',
  pen: 'M2.5 13.5l.75-3.25 8-8 2.5 2.5-8 8z',
  system: 'M2 3h12v8H2zM5.5 14h5M8 11v3',
  light: 'M10.75 8a2.75 2.75 0 1 1-5.5 0 2.75 2.75 0 0 1 5.5 0zM8 1.5v1M8 13.5v1M1.5 8h1M13.5 8h1M3.4 3.4l.7.7M11.9 11.9l.7.7M3.4 12.6l.7-.7M11.9 4.1l.7-.7',
  dark: 'M13.5 9.5a5.75 5.75 0 1 1-7-7 5 5 0 0 0 7 7z',
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {IconName} name */
export function icon(name) {
  return svg('svg', { class: 'icon', viewBox: '0 0 16 16', 'aria-hidden': 'true' }, svg('path', { d: PATHS[name] }));
}
