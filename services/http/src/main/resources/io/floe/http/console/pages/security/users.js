// The users who have a password.

import { api, Problem } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { plural } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { mayOnCluster, session } from '../../lib/session.js';
import { changeDialog } from '../../ui/change.js';
import { card, empty, muted, notice, pageHeader, tag } from '../../ui/content.js';
import { button, field, input } from '../../ui/controls.js';
import { formDialog } from '../../ui/dialog.js';
import { whenLoaded } from '../../ui/live.js';
import { PagedList, table } from '../../ui/table.js';

/** @import { View } from '../../lib/location.js' */

/** @param {View} view */
export function usersPage(view) {
  const refresh = () => list.poll.refresh();
  const createButton = () => mayOnCluster('alter') && button('Create user', () => createUser(refresh), { kind: 'primary', icon: 'plus' });
  /** @type {PagedList<Schema<'UserPage'>>} */
  const list = new PagedList(view,
    (after, signal) => api('get', '/v1/users', { query: { search: view.query.search, after, limit: 50 }, signal }),
    ({ items }) => {
      if (items.length > 0) return userTable(items, refresh);
      return view.query.search
        ? empty('No matching users', `No user’s name contains “${view.query.search}”.`)
        : empty('No users yet', 'Clients that log in with a certificate or a token need no user here.', createButton());
    });
  return [
    pageHeader({ title: 'Users', actions: createButton() }),
    card({ aside: [list.searchBox('Search users'), whenLoaded(list.poll, ({ page }) => muted(plural(page.total, 'user')))] },
      list.element),
  ];
}

/** @param {string} name */
function isSignedIn(name) {
  return session.value?.principal === `User:${name}`;
}

/**
 * @param {Array<Schema<'User'>>} users
 * @param {() => void} done
 */
function userTable(users, done) {
  return table('Users', users, (user) => user.name, [
    { label: 'Name', kind: 'name', cell: ({ name }) => [h('strong', {}, name), isSignedIn(name) && tag('you')] },
    { label: 'Mechanisms', isOptional: true, cell: ({ credentials }) => credentials.map(({ mechanism }) => mechanism).join(', ') },
    { label: 'Rights', isOptional: true, cell: ({ name }) => h('a', { href: href(['acls'], { search: `User:${name}` }), 'aria-label': `ACLs of ${name}` }, 'ACLs') },
    {
      label: 'Actions',
      kind: 'actions',
      cell: ({ name }) => mayOnCluster('alter') && [
        button('Password', () => changePassword(name), { kind: 'small', icon: 'pen', name: `Change the password of ${name}` }),
        button('Delete', () => deleteUser(name, done), { kind: 'small', name: `Delete ${name}` }),
      ],
    },
  ]);
}

/** Two fields for a new password. `read` fails if they differ. */
function passwordFields() {
  const [password, repeated] = ['password', 'repeated'].map((name) => input(name, { type: 'password', required: true, autocomplete: 'new-password' }));
  return {
    element: h('div', { class: 'field-row' }, field('Password', password), field('Repeat password', repeated)),
    read: () => {
      if (password.value !== repeated.value) throw new Problem('the two passwords differ', { field: 'repeated' });
      return password.value;
    },
  };
}

/** @param {() => void} done */
function createUser(done) {
  const name = input('name', { required: true });
  const password = passwordFields();
  formDialog({
    title: 'Create user',
    content: [field('Name', name, 'A new user has only the rights that ACLs give to its name.'), password.element],
    submitLabel: 'Create',
    submit: async () => {
      await api('post', '/v1/users', { body: { name: name.value.trim(), password: password.read() } });
      done();
      return `Created user ${name.value.trim()}.`;
    },
  });
}

/** @param {string} user */
function changePassword(user) {
  const password = passwordFields();
  formDialog({
    title: `Change the password of ${user}`,
    content: [
      password.element,
      notice('warning', isSignedIn(user) ? 'You will have to sign in again.' : 'The user’s console sessions end.',
        ' Clients need the new password when they next connect.'),
    ],
    submitLabel: 'Change password',
    submit: async () => {
      await api('put', '/v1/users/{user}/password', { path: { user }, body: { password: password.read() } });
      return `Changed the password of ${user}.`;
    },
  });
}

/**
 * @param {string} user
 * @param {() => void} done
 */
function deleteUser(user, done) {
  changeDialog({
    title: 'Delete user',
    content: isSignedIn(user) && notice('critical', 'This is your own user. You will not be able to sign in again.'),
    submitLabel: 'Delete user',
    isDestructive: true,
    confirmation: user,
    call: (request) => api('delete', '/v1/users/{user}', { path: { user }, ...request }),
    done,
  });
}
