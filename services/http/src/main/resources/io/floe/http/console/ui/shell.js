// What surrounds every page: navigation, the user, the cluster's state, and the connection banner.

import { Problem } from '../lib/api.js';
import { cluster, health } from '../lib/cluster.js';
import { h, patch } from '../lib/dom.js';
import { clock } from '../lib/format.js';
import { href } from '../lib/location.js';
import { logOut, mayOnCluster, session, userName } from '../lib/session.js';
import { sentence } from '../lib/text.js';
import { badge, notice } from './content.js';
import { iconButton } from './controls.js';
import { verdict } from './findings.js';
import { icon } from './icons.js';
import { whenLoaded } from './live.js';
import { themeSwitch } from './theme.js';
import { toast, toasts } from './toast.js';

/** The address, label and icon of each section, and the right on the cluster that it needs. */
export const SECTIONS = /** @type {const} */ ([
  ['', 'Overview', 'overview', null],
  ['nodes', 'Nodes', 'nodes', 'describe'],
  ['topics', 'Topics', 'topics', null],
  ['schemas', 'Schemas', 'document', null],
  ['tables', 'Tables', 'table', null],
  ['groups', 'Groups', 'groups', null],
  ['transactions', 'Transactions', 'transactions', null],
  ['mirrors', 'Mirrors', 'copy', 'describe'],
  ['users', 'Users', 'user', 'describe'],
  ['acls', 'ACLs', 'shield', 'describe'],
  ['quotas', 'Quotas', 'gauge', 'describe_configs'],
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
        whenLoaded(session, account),
        clusterState(),
        whenLoaded(cluster, ({ node, version }) => h('p', { class: 'about' },
          `Served by node ${node}`, h('br'), `Floe ${version} · `, h('a', { href: 'v1/openapi.yaml' }, 'API'))),
        themeSwitch()))),
    h('div', { class: 'workspace' }, connectionBanner(), main),
    toasts);

  let current = '';
  const showSections = () => patch(navigation, SECTIONS.map(([section, label, iconName, right]) => (right === null || mayOnCluster(right))
    && h('a', { href: href([section]), 'aria-current': section === current && 'page', 'data-key': section }, icon(iconName), label)));
  session.subscribe(showSections);
  return {
    main,
    /** @param {string} section the first segment of the address */
    markSection: (section) => {
      current = section;
      showSections();
    },
  };
}

/** @param {Schema<'Session'>} user */
function account({ principal, loginMethod, canLogOut }) {
  if (principal === 'User:ANONYMOUS') return null;
  const how = loginMethod === 'none' ? 'without a login' : `signed in with a ${loginMethod}`;
  return h('div', { class: 'account' },
    icon('user'),
    h('span', { title: `${principal}, ${how}` }, userName(principal)),
    canLogOut && iconButton('leave', 'Sign out', signOut));
}

async function signOut() {
  try {
    await logOut();
  } catch (error) {
    if (!(error instanceof Problem)) throw error;
    toast(`You are still signed in: ${error.message}.`, 'critical');
  }
}

function clusterState() {
  const element = h('div', { class: 'cluster-state', role: 'status' });
  health.subscribe(() => {
    element.hidden = health.problem?.isDenial ?? false;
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
