// Starts the console, and shows the page that the URL's fragment names.

import { h } from './lib/dom.js';
import { href, parseHref, View } from './lib/location.js';
import { denial, mayOnCluster } from './lib/session.js';
import { groupPage } from './pages/groups/group.js';
import { groupsPage } from './pages/groups/list.js';
import { mirrorsPage } from './pages/mirrors/list.js';
import { mirrorPage } from './pages/mirrors/mirror.js';
import { nodesPage } from './pages/nodes/list.js';
import { nodePage } from './pages/nodes/node.js';
import { overviewPage } from './pages/overview.js';
import { partitionPage } from './pages/partition/partition.js';
import { subjectsPage } from './pages/schemas/list.js';
import { subjectPage } from './pages/schemas/subject.js';
import { aclsPage } from './pages/security/acls.js';
import { quotasPage } from './pages/security/quotas.js';
import { usersPage } from './pages/security/users.js';
import { tablesPage } from './pages/tables/list.js';
import { tablePage } from './pages/tables/table.js';
import { topicsPage } from './pages/topics/list.js';
import { isTopicTab, topicPage } from './pages/topics/topic.js';
import { transactionsPage } from './pages/transactions/list.js';
import { transactionPage } from './pages/transactions/transaction.js';
import { card, empty, pageHeader } from './ui/content.js';
import { denied } from './ui/live.js';
import { signIn } from './ui/login.js';
import { mountShell, SECTIONS } from './ui/shell.js';
import { applyStoredTheme } from './ui/theme.js';

/** @import { Child } from './lib/dom.js' */

const NUMBER = /^\d{1,9}$/;
const TOPIC = /^(?!\.\.?$)[\w.-]+$/;

/**
 * @param {View} view
 * @returns {Child}
 */
function route(view) {
  const { length } = view.segments;
  const [section, name, tab = 'records', partition] = view.segments;
  if (length === 0) return overviewPage(view);
  const [, title = '', , right] = SECTIONS.find(([each]) => each === section) ?? [];
  if (right && !mayOnCluster(right)) return [pageHeader({ title }), card({}, denied(denial(right, 'cluster')))];
  if (section === 'users' && length === 1) return usersPage(view);
  if (section === 'acls' && length === 1) return aclsPage(view);
  if (section === 'quotas' && length === 1) return quotasPage(view);
  if (section === 'nodes' && length === 1) return nodesPage(view);
  if (section === 'nodes' && length === 2 && NUMBER.test(name)) return nodePage(view, Number(name));
  if (section === 'groups' && length === 1) return groupsPage(view);
  if (section === 'groups' && length === 2) return groupPage(view, name);
  if (section === 'transactions' && length === 1) return transactionsPage(view);
  if (section === 'transactions' && length === 2) return transactionPage(view, name);
  if (section === 'schemas' && length === 1) return subjectsPage(view);
  if (section === 'schemas' && length === 2) return subjectPage(view, name);
  if (section === 'tables' && length === 1) return tablesPage(view);
  if (section === 'tables' && length === 2) return tablePage(view, name);
  if (section === 'mirrors' && length === 1) return mirrorsPage(view);
  if (section === 'mirrors' && length === 2) return mirrorPage(view, name);
  if (section === 'topics' && length === 1) return topicsPage(view);
  if (section === 'topics' && TOPIC.test(name)) {
    if (length <= 3 && isTopicTab(tab)) return topicPage(view, name, tab);
    if (length === 4 && tab === 'partitions' && NUMBER.test(partition)) return partitionPage(view, name, Number(partition));
  }
  return missingPage();
}

function missingPage() {
  return [
    pageHeader({ title: 'Page not found' }),
    card({}, empty('The console has no such page', null, h('a', { href: href([]) }, 'Go to the overview'))),
  ];
}

applyStoredTheme();
await signIn();
const shell = mountShell();
let visit = new AbortController();

function showPage() {
  visit.abort();
  visit = new AbortController();
  const address = parseHref(location.hash);
  shell.markSection(address?.segments[0] ?? '');
  shell.main.replaceChildren(h('div', { class: 'page' },
    address ? route(new View(address.segments, address.query, visit.signal)) : missingPage()));
}

window.addEventListener('hashchange', () => {
  const wasOnTabs = Boolean(document.activeElement?.closest('.tabs'));
  showPage();
  window.scrollTo(0, 0);
  // The focused link is gone, and a screen reader must learn where the user is now.
  const target = (wasOnTabs && shell.main.querySelector('.tabs [aria-current]')) || shell.main.querySelector('h1');
  if (target instanceof HTMLElement) target.focus({ preventScroll: true });
});
showPage();
