// What surrounds every page: navigation, the cluster's state, and the connection banner.

import { cluster, health } from '../lib/cluster.js';
import { h, patch } from '../lib/dom.js';
import { clock } from '../lib/format.js';
import { href } from '../lib/location.js';
import { sentence } from '../lib/text.js';
import { badge, notice } from './content.js';
import { verdict } from './findings.js';
import { icon } from './icons.js';
import { whenLoaded } from './live.js';
import { themeSwitch } from './theme.js';
import { toasts } from './toast.js';

const SECTIONS = /** @type {const} */ ([
  ['', 'Overview', 'overview'],
  ['nodes', 'Nodes', 'nodes'],
  ['topics', 'Topics', 'topics'],
  ['groups', 'Groups', 'groups'],
]);

/** Builds the shell in the document's body. */
export function mountShell() {
  const navigation = h('nav', { class: 'navigation', 'aria-label': 'Main' });
  const main = h('main', { tabindex: -1 });
  /** @param {Event} event */
  const skip = (event) => {
    // The fragment holds the route, so the link must not change it.
    event.preventDefault();
    main.focus();
  };
  document.body.append(
    h('a', { class: 'skip-link', href: '#', onclick: skip }, 'Skip to content'),
    h('aside', { class: 'sidebar' }, h('div', { class: 'sidebar-content' },
      h('div', { class: 'brand' }, h('img', { src: 'favicon.svg', alt: '', width: 28, height: 28 }), 'Floe'),
      navigation,
      h('div', { class: 'sidebar-footer' },
        clusterState(),
        whenLoaded(cluster, ({ node, version }) => h('p', { class: 'about' },
          `Served by node ${node}`, h('br'), `Floe ${version} · `, h('a', { href: 'v1/openapi.yaml' }, 'API'))),
        themeSwitch()))),
    h('div', { class: 'workspace' }, connectionBanner(), main),
    toasts);

  return {
    main,
    /** @param {string} current the first segment of the address */
    markSection: (current) => patch(navigation, SECTIONS.map(([section, label, iconName]) =>
      h('a', { href: href([section]), 'aria-current': section === current && 'page' }, icon(iconName), label))),
  };
}

function clusterState() {
  const element = h('div', { class: 'cluster-state', role: 'status' });
  health.subscribe(() => {
    if (health.problem) {
      patch(element, badge('neutral', health.problem.isDisconnected ? 'Disconnected' : 'Health unknown'));
    } else if (health.value) {
      const { tone, label } = verdict(health.value);
      patch(element, badge(tone, label));
    }
  });
  return element;
}

function connectionBanner() {
  const element = h('div', { class: 'banner', role: 'alert' });
  cluster.subscribe(() => {
    const { problem, value, loadedAtMillis } = cluster;
    patch(element, problem && notice('critical',
      h('strong', {}, problem.isDisconnected ? 'Connection lost. ' : 'The node is unavailable. '),
      !problem.isDisconnected && `${sentence(problem.message)} `,
      value && `The data is from ${clock(loadedAtMillis)}. `,
      'The console keeps trying; any other node also serves it.'));
  });
  return element;
}
