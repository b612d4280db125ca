// The access rules of the cluster.

import { api, Problem } from '../../lib/api.js';
import { h, patch } from '../../lib/dom.js';
import { plural } from '../../lib/format.js';
import { mayOnCluster, session, userName } from '../../lib/session.js';
import { capitalize } from '../../lib/text.js';
import { changeDialog } from '../../ui/change.js';
import { badge, card, empty, facts, muted, notice, pageHeader } from '../../ui/content.js';
import { button, field, input, select, shownFor } from '../../ui/controls.js';
import { formDialog } from '../../ui/dialog.js';
import { whenLoaded } from '../../ui/live.js';
import { PagedList, table } from '../../ui/table.js';

/** @import { View } from '../../lib/location.js' */
/** @typedef {Schema<'Acl'>} Acl */

const CLUSTER_NAME = 'kafka-cluster';

/** @type {Record<string, Array<Schema<'AclOperation'>>>} The operations that have an effect. */
const OPERATIONS = {
  topic: ['read', 'write', 'describe', 'create', 'delete', 'alter', 'describe_configs', 'alter_configs', 'all'],
  group: ['read', 'describe', 'delete', 'describe_configs', 'alter_configs', 'all'],
  cluster: ['describe', 'create', 'alter', 'describe_configs', 'alter_configs', 'idempotent_write', 'all'],
};

/** @type {Record<string, string>} */
const HINTS = {
  topic: 'A producer needs Write. A consumer needs Read, and also Read on its group.',
  group: 'A consumer needs Read.',
  cluster: 'Describe shows health and metrics. Alter also lets a user change users and ACLs.',
};

/** @param {View} view */
export function aclsPage(view) {
  const refresh = () => list.poll.refresh();
  const addButton = () => mayOnCluster('alter') && button('Add ACL', () => addAcls(refresh), { kind: 'primary', icon: 'plus' });
  /** @type {PagedList<Schema<'AclPage'>>} */
  const list = new PagedList(view,
    (after, signal) => api('get', '/v1/acls', { query: { search: view.query.search, after, limit: 50 }, signal }),
    ({ items }) => {
      if (items.length > 0) return aclTable(items, refresh);
      return view.query.search
        ? empty('No matching ACLs', `No ACL’s user or resource contains “${view.query.search}”.`)
        : empty('No ACLs yet', 'Where ACLs are enforced, only superusers can do anything without one.', addButton());
    });
  return [
    pageHeader({ title: 'ACLs', actions: addButton() }),
    whenLoaded(session, ({ authorization }) => authorization !== 'enforce' && notice('warning',
      h('strong', {}, 'ACLs are not enforced. '),
      authorization === 'log' ? 'This node audits what they deny, but allows it. ' : 'This node allows everything. ',
      'To enforce them, set ', h('code', {}, 'floe.security.authorization.mode'), ' to ', h('code', {}, 'enforce'), '.'), view.signal),
    card({ aside: [list.searchBox('Search users and resources'), whenLoaded(list.poll, ({ page }) => muted(plural(page.total, 'ACL')))] },
      list.element),
  ];
}

/** @param {string} word */
function label(word) {
  return capitalize(word.replaceAll('_', ' '));
}

/** @param {Acl} acl */
function who({ principal }) {
  return principal === 'User:*' ? muted('Every user') : h('strong', {}, userName(principal));
}

/** @param {Acl} acl */
function resource({ resourceType, resourceName, patternType }) {
  if (resourceType === 'cluster') return 'The cluster';
  const type = resourceType.replaceAll('_', ' ');
  const name = h('code', {}, resourceName);
  if (patternType === 'prefixed') return [`Every ${type} that begins with `, name];
  return resourceName === '*' ? `Every ${type}` : [`${capitalize(type)} `, name];
}

/** @param {Acl} acl */
function right({ permission, operation }) {
  return [badge(permission === 'allow' ? 'ok' : 'critical', label(permission)), ' ', label(operation)];
}

/**
 * @param {Acl[]} acls
 * @param {() => void} done
 */
function aclTable(acls, done) {
  return table('ACLs', acls, (acl) => JSON.stringify(acl), [
    { label: 'User', kind: 'value', cell: (acl) => [who(acl), acl.host !== '*' && h('div', { class: 'detail' }, `from ${acl.host}`)] },
    { label: 'Operation', kind: 'value', cell: right },
    { label: 'Resource', kind: 'value', cell: resource },
    {
      label: 'Actions',
      kind: 'actions',
      cell: (acl) => mayOnCluster('alter') && button('Delete', () => deleteAcl(acl, done), {
        kind: 'small',
        name: `Delete: ${acl.permission} ${userName(acl.principal)} to ${acl.operation} ${acl.resourceType} ${acl.resourceName}`,
      }),
    },
  ]);
}

/** @param {() => void} done */
function addAcls(done) {
  const user = input('principal', { required: true });
  const permission = select('permission', [['allow', 'Allow'], ['deny', 'Deny']]);
  const type = select('resourceType', Object.keys(OPERATIONS).map((each) => [each, label(each)]));
  const pattern = select('patternType', [['literal', 'Exactly this name'], ['prefixed', 'Names with this prefix']]);
  const name = input('resourceName', { required: true });
  const host = input('host', { placeholder: 'Any' });
  const operations = h('fieldset', { class: 'choices' });
  const showOperations = () => patch(operations,
    h('legend', {}, 'Operations'),
    OPERATIONS[type.value].map((operation) => h('label', { 'data-key': `${type.value} ${operation}` },
      h('input', { type: 'checkbox', name: 'operation', value: operation }), label(operation))),
    h('p', { class: 'hint' }, HINTS[type.value]));
  type.addEventListener('change', showOperations);
  showOperations();

  formDialog({
    title: 'Add ACL',
    isWide: true,
    content: [
      h('div', { class: 'field-row' },
        field('User', user, '* is every user.'), field('Permission', permission, 'Deny wins.'), field('From IP address', host)),
      h('div', { class: 'field-row' },
        field('Resource', type),
        shownFor(type, ['topic', 'group'], field('Match', pattern)),
        shownFor(type, ['topic', 'group'], field('Name', name, 'Exactly * is every name.'))),
      operations,
    ],
    submitLabel: 'Add',
    submit: async () => {
      const chosen = [...operations.querySelectorAll('input')].filter((box) => box.checked).map((box) => box.value);
      if (chosen.length === 0) throw new Problem('choose at least one operation', { field: 'operation' });
      const isCluster = type.value === 'cluster';
      const acls = chosen.map((operation) => /** @type {Schema<'NewAcl'>} */ ({
        principal: `User:${userName(user.value.trim())}`,
        permission: permission.value,
        resourceType: type.value,
        patternType: isCluster ? 'literal' : pattern.value,
        resourceName: isCluster ? CLUSTER_NAME : name.value.trim(),
        host: host.value.trim() || '*',
        operation,
      }));
      await api('post', '/v1/acls', { body: { acls } });
      done();
      return `Added ${plural(acls.length, 'ACL')}.`;
    },
  });
}

/**
 * @param {Acl} acl
 * @param {() => void} done
 */
function deleteAcl(acl, done) {
  changeDialog({
    title: 'Delete ACL',
    content: facts([['User', who(acl)], ['Operation', right(acl)], ['Resource', resource(acl)], ['From', acl.host === '*' ? 'Any address' : acl.host]]),
    submitLabel: 'Delete ACL',
    isDestructive: true,
    call: ({ query, signal }) => api('delete', '/v1/acls', { query: { ...acl, ...query }, signal }),
    done,
  });
}
