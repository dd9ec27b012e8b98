// The page for users, named roles and API keys.

import { json } from './api.js';
import { attempt, confirm, copier, show, tell } from './dialogs.js';
import { button, el, keyText, refill } from './dom.js';
import { moment } from './format.js';
import { fromField, toField } from './names.js';
import { roleChoice, rolesTable } from './roles.js';
import { current, may } from './session.js';
import { Table } from './table.js';

const ROLES = [
  ['read', 'read: sees keys and the cluster'],
  ['write', 'write: changes keys, too'],
  ['admin', 'admin: everything'],
];

const NO_ROLE = ['none', 'none: only its named roles'];

const LIVES = [['720h', '30 days'], ['2160h', '90 days'], ['8760h', 'a year'], ['', 'until it is revoked']];

/** Fills the page and returns its title. */
export function accessPage(main, _, signal) {
  refill(main, el('div', { class: 'head' }, el('h1', {}, 'Access')));
  if (current().open) {
    main.append(el('div', { class: 'card padded' },
      el('p', {}, 'This server asks nobody for credentials: whoever reaches it may do everything.'),
      el('p', {}, 'Start it with ', el('code', {}, '--auth'), ' and ', el('code', {}, '--auth-jwt-secret'),
        ', and this page is for users, named roles and API keys.')));
    return 'Access';
  }
  let namedRoles = [];
  const users = new Table('Users', 'Add a user', () => askNewUser(namedRoles, load),
    ['Name', 'Role', 'Keys it reaches', 'Changed'], (user) => userRow(user, namedRoles, load));
  const rolesOfUsers = rolesTable();
  const keys = new Table('API keys', 'Make an API key', askNewKey, ['Name', 'Role', 'Keys it reaches', 'Last used', 'Ends'], keyRow);
  let names = new Map();

  async function load() {
    if (may('admin')) {
      const all = await json('GET', 'auth/users', { signal });
      names = new Map(all.map((user) => [user.id, user.username]));
      namedRoles = await json('GET', 'auth/roles', { signal });
      users.show(all, load);
      const usersOf = (name) => all.filter((user) => user.named_roles?.includes(name)).map((user) => user.username);
      rolesOfUsers.show(namedRoles.map((role) => ({ ...role, users: usersOf(role.name) })), load);
    }
    keys.show((await json('GET', 'auth/api-keys', { signal })).map((key) => ({ ...key, owner: names.get(key.user_id) })), load);
  }

  main.append(...(may('admin') ? [users, rolesOfUsers, keys] : [keys]).map((table) => table.node(load)));
  attempt(load);
  return 'Access';
}

function userRow(user, namedRoles, load) {
  const path = `auth/users/${user.id}`;
  return el('tr', { class: user.disabled && 'off' },
    el('th', { scope: 'row' }, user.username, user.disabled && el('span', { class: 'badge warned' }, 'disabled')),
    el('td', { class: 'roles' }, roles(user)), el('td', { class: 'long' }, reach(user)), el('td', {}, moment(user.updated_at)),
    el('td', { class: 'actions' },
      button('Change…', () => askUser(user, namedRoles, load), { look: 'small', 'aria-label': `Change ${user.username}` }),
      button('Password…', () => askPassword(user), { look: 'small' }),
      button(user.disabled ? 'Enable' : 'Disable', () => attempt(async () => {
        await json('POST', `${path}/${user.disabled ? 'enable' : 'disable'}`);
        await load();
      }), { look: 'small' }),
      button('Delete…', () => confirm({
        title: `Delete ${user.username}?`,
        text: 'Its API keys end with it, at once and on every node.',
        yes: 'Delete',
        danger: true,
        act: () => json('DELETE', path).then(load),
      }), { look: 'small' })));
}

function keyRow(key, load) {
  return el('tr', { class: key.disabled && 'off' },
    el('th', { scope: 'row' }, key.name || '(no name)', key.owner && el('small', {}, `of ${key.owner}`),
      key.disabled && el('span', { class: 'badge warned' }, 'no longer good')),
    el('td', {}, key.role), el('td', { class: 'long' }, key.scopes.length === 0 ? 'those of its owner' : reach(key)), el('td', { class: 'whole' }, moment(key.last_used)),
    el('td', { class: 'whole' }, moment(key.expires_at)),
    el('td', { class: 'actions' },
      button('Revoke…', () => confirm({
        title: `Revoke ${key.name || 'this API key'}?`,
        text: 'Programs that use it are refused from now on, on every node.',
        yes: 'Revoke',
        danger: true,
        act: () => json('DELETE', `auth/api-keys/${key.id}`).then(load),
      }), { look: 'small' })));
}

/** Returns the user's role and its named roles. During an update, an older node may not send the latter. */
function roles({ role, named_roles: names = [] }) {
  const own = role === 'none' && names.length > 0 ? [] : [el('span', {}, role)];
  return [...own, ...names.map((name) => el('span', { class: 'badge' }, name))];
}

function reach({ role, scopes, root, named_roles: names = [] }) {
  if (names.includes('root')) {
    return 'all, as an admin';
  }
  if (role === 'none') {
    return names.length > 0 ? 'those of its named roles' : 'none';
  }
  return [ownReach(role, scopes, root), names.length > 0 && ' and those of its named roles'].filter(Boolean).flat();
}

function ownReach(role, scopes, root) {
  if (root !== undefined) {
    return ['a store of its own below ', el('code', { class: 'scope' }, keyText(root))];
  }
  if (role === 'admin' || scopes.length === 0) {
    return 'all';
  }
  return scopes.map((scope) => el('code', { class: 'scope' }, keyText(scope)));
}

/** Returns the form fields for a role and scopes. A user with a root has no other scopes. */
function rights({ role, scopes, root }, choices) {
  return [
    { name: 'role', label: 'Role', type: 'select', choices, value: role },
    root === undefined && {
      name: 'scopes', label: 'Only keys that begin with', type: 'lines', value: scopes.map(toField).join('\n'),
      hint: 'One beginning to a line, such as team-a/. Leave it empty for all keys.',
    },
  ].filter(Boolean);
}

function scopesOf(text) {
  return text.split(/\r?\n/).filter((scope) => scope !== '').map(fromField);
}

function askNewUser(namedRoles, load) {
  const choice = roleChoice(namedRoles, []);
  confirm({
    title: 'Add a user',
    fields: [
      { name: 'username', label: 'Username', required: true, autocapitalize: 'off' },
      { name: 'password', label: 'Password', type: 'password', autocomplete: 'new-password', required: true, hint: 'At least 8 characters.' },
      ...rights({ role: 'read', scopes: [] }, [...ROLES, NO_ROLE]),
      choice.node,
    ],
    yes: 'Add',
    async act({ username, password, role, scopes }) {
      const { id } = await json('POST', 'auth/users', { body: { username, password, role, scopes: scopesOf(scopes) } });
      await attempt(() => choice.save(id)); // the user exists now, so the form cannot be sent again
      await load();
    },
  });
}

function askUser(user, namedRoles, load) {
  const choice = roleChoice(namedRoles, user.named_roles ?? []);
  confirm({
    title: `What ${user.username} may do`,
    fields: [...rights(user, [...ROLES, NO_ROLE]), choice.node],
    yes: 'Save',
    async act({ role, scopes }) {
      const path = `auth/users/${user.id}`;
      await choice.save(user.id);
      // A lower role comes before the scopes and a higher one after them, so that no right holds in between.
      const rank = (name) => ROLES.findIndex(([each]) => each === name);
      if (rank(role) < rank(user.role)) {
        await json('PUT', `${path}/role`, { body: { role } });
      }
      if (role !== 'none' && scopes !== undefined
        && (user.role === 'none' || scopes !== user.scopes.map(toField).join('\n'))) {
        await json('PUT', `${path}/scopes`, { body: { scopes: scopesOf(scopes) } });
      }
      if (rank(role) > rank(user.role)) {
        await json('PUT', `${path}/role`, { body: { role } });
      }
      await load();
    },
  });
}

function askPassword(user) {
  confirm({
    title: `Another password for ${user.username}`,
    text: 'Whoever is signed in by the old one is signed out.',
    fields: [{ name: 'password', label: 'New password', type: 'password', autocomplete: 'new-password', required: true, hint: 'At least 8 characters.' }],
    yes: 'Set',
    async act({ password }) {
      await json('PUT', `auth/users/${user.id}/password`, { body: { new_password: password } });
      tell(`${user.username} has another password.`);
    },
  });
}

async function askNewKey(load) {
  let made = null;
  await confirm({
    title: 'Make an API key',
    fields: [
      { name: 'name', label: 'Name', hint: 'What it is for, so that others dare to revoke it.', required: true },
      ...rights({ role: 'read', scopes: current().scopes }, ROLES.filter(([name]) => may(name))),
      { name: 'expires', label: 'It is good for', type: 'select', choices: LIVES, value: '2160h' },
    ],
    yes: 'Make',
    async act({ name, role, scopes, expires }) {
      made = await json('POST', 'auth/api-keys', { body: { name, role, scopes: scopesOf(scopes), expires_in: expires } });
    },
  });
  if (made !== null) {
    show('Your API key', el('p', {}, 'This is the only time that it is shown. Keep it where secrets are kept.'),
      el('p', { class: 'secret' }, el('code', {}, made.key)), copier('Copy', () => made.key));
    attempt(load);
  }
}
