// The page for users, named roles and API keys.

import { isLeft, json } from './api.js';
import { attempt, confirm, copier, show, tell } from './dialogs.js';
import { button, el, refill, scopeText } from './dom.js';
import { moment } from './format.js';
import { fromRightsField, toField } from './names.js';
import { roleChoice, rolesTable } from './roles.js';
import { current, may, readRights } from './session.js';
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
  const users = new Table('Users', 'Add a user', () => askNewUser(namedRoles, refresh),
    ['Name', 'Role', 'Keys it reaches', 'Changed'], (user) => userRow(user, namedRoles, refresh));
  const rolesOfUsers = rolesTable();
  const keys = new Table('API keys', 'Make an API key', askNewKey, ['Name', 'Role', 'Keys it reaches', 'Last used', 'Ends'], keyRow);
  let names = new Map();

  async function load() {
    if (may('admin')) {
      const all = await json('GET', 'auth/users', { signal });
      names = new Map(all.map((user) => [user.id, user.username]));
      namedRoles = await json('GET', 'auth/roles', { signal });
      users.show(all, refresh);
      const usersOf = (name) => all.filter((user) => user.named_roles?.includes(name)).map((user) => user.username);
      rolesOfUsers.show(namedRoles.map((role) => ({ ...role, users: usersOf(role.name) })), refresh);
    }
    keys.show((await json('GET', 'auth/api-keys', { signal })).map((key) => ({ ...key, owner: names.get(key.user_id) })), refresh);
  }

  /** Shows the result of a change. The change is done even if that fails, as when it has ended the user's own session. */
  function refresh() {
    readRights().then(load).catch((fault) => {
      if (fault.status !== 401 && !isLeft(fault)) {
        tell(`The tables may be out of date. ${fault.message}`, { fault: true });
      }
    });
  }

  main.append(...(may('admin') ? [users, rolesOfUsers, keys] : [keys]).map((table) => table.node(refresh)));
  attempt(load);
  return 'Access';
}

function userRow(user, namedRoles, refresh) {
  const path = `auth/users/${user.id}`;
  return el('tr', { class: user.disabled && 'off' },
    el('th', { scope: 'row' }, user.username, user.disabled && el('span', { class: 'badge warned' }, 'disabled')),
    el('td', { class: 'roles' }, roles(user)), el('td', { class: 'long' }, reach(user)), el('td', {}, moment(user.updated_at)),
    el('td', { class: 'actions' },
      button('Change…', () => attempt(() => askUser(path, namedRoles, refresh)), { look: 'small', 'aria-label': `Change ${user.username}` }),
      button('Password…', () => askPassword(user), { look: 'small' }),
      button(user.disabled ? 'Enable' : 'Disable', () => attempt(async () => {
        await json('POST', `${path}/${user.disabled ? 'enable' : 'disable'}`);
        tell(`${user.username} is ${user.disabled ? 'enabled' : 'disabled'}.`);
        refresh();
      }), { look: 'small' }),
      button('Delete…', () => confirm({
        title: `Delete ${user.username}?`,
        text: 'Its API keys end with it, at once and on every node.',
        yes: 'Delete',
        danger: true,
        act: () => json('DELETE', path).then(refresh),
      }), { look: 'small' })));
}

function keyRow(key, refresh) {
  const id = key.id.slice(0, 8); // names need not differ
  return el('tr', { class: key.disabled && 'off' },
    el('th', { scope: 'row' }, key.name || '(no name)', el('small', {}, key.owner ? `${id}, of ${key.owner}` : id),
      key.disabled && el('span', { class: 'badge warned' }, 'no longer good')),
    el('td', {}, key.role), el('td', { class: 'long' }, key.scopes.length === 0 ? 'those of its owner' : reach(key)), el('td', { class: 'whole' }, moment(key.last_used)),
    el('td', { class: 'whole' }, moment(key.expires_at)),
    el('td', { class: 'actions' },
      button('Revoke…', () => confirm({
        title: `Revoke ${key.name || 'this API key'}?`,
        text: ['This is the key ', el('code', {}, id), ', made ', moment(key.created_at),
          '. Programs that use it are refused from now on, on every node.'],
        yes: 'Revoke',
        danger: true,
        async act() {
          await json('DELETE', `auth/api-keys/${key.id}`);
          tell(`The API key ${id} is revoked.`);
          refresh();
        },
      }), { look: 'small' })));
}

/** Returns the user's role and its named roles. */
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
    return ['a store of its own below ', scopeText(root)];
  }
  if (role === 'admin' || scopes.length === 0) {
    return 'all';
  }
  return scopes.map(scopeText);
}

/** Returns the form fields for a role and scopes. */
function rights({ role, scopes }, choices) {
  return [
    { name: 'role', label: 'Role', type: 'select', choices, value: role },
    {
      name: 'scopes', label: 'Only keys that begin with', type: 'lines', value: scopesText(scopes),
      hint: 'One beginning to a line, such as team-a/. Leave it empty for all keys.',
    },
  ];
}

/** Returns the form fields for what a user may do. The server lists a root among the scopes, too. */
function userRights({ role, scopes, root }) {
  return [
    ...rights({ role, scopes: root === undefined ? scopes : [] }, [...ROLES, NO_ROLE]),
    {
      name: 'root', label: 'Or a store of its own below', value: toField(root ?? ''), autocapitalize: 'off',
      hint: 'A root such as tenants/acme/, which the user does not see.',
    },
  ];
}

function scopesText(scopes) {
  return scopes.map(toField).join('\n');
}

function scopesOf(text) {
  return text.split(/\r?\n/).filter((scope) => scope !== '').map(fromRightsField);
}

/** Returns the keys that the form gives a user. The server refuses scopes together with a root. */
function keysOf({ scopes, root }) {
  return { ...(root === '' || scopes !== '') && { scopes: scopesOf(scopes) }, ...root !== '' && { root: fromRightsField(root) } };
}

/** Changes the user by one request, unless somebody has changed it since it was read. */
function update(user, body) {
  return json('PATCH', `auth/users/${user.id}`, { headers: { 'If-Match': user.etag }, body });
}

function askNewUser(namedRoles, refresh) {
  const choice = roleChoice(namedRoles, []);
  confirm({
    title: 'Add a user',
    fields: [
      { name: 'username', label: 'Username', required: true, autocapitalize: 'off' },
      { name: 'password', label: 'Password', type: 'password', autocomplete: 'new-password', required: true, hint: 'At least 8 characters.' },
      ...userRights({ role: 'read', scopes: [] }),
      choice.node,
    ],
    yes: 'Add',
    async act({ username, password, role, ...keys }) {
      const user = await json('POST', 'auth/users', { body: { username, password, role, ...keysOf(keys) } });
      if (choice.chosen().length > 0) { // the user exists now, so the form cannot be sent again
        await update(user, { named_roles: choice.chosen() })
          .catch((fault) => tell(`${username} was added, but may lack its named roles. ${fault.message}`, { fault: true }));
      }
      refresh();
    },
  });
}

/** Reads the user anew, since the table may be old, and asks for its rights. */
async function askUser(path, namedRoles, refresh) {
  const user = await json('GET', path);
  const choice = roleChoice(namedRoles, user.named_roles);
  const fields = userRights(user);
  const isEdited = (values, name) => values[name] !== fields.find((field) => field.name === name).value;
  await confirm({
    title: `What ${user.username} may do`,
    fields: [...fields, choice.node,
      { name: 'disabled', label: 'Access', type: 'select', choices: [['false', 'enabled'], ['true', 'disabled']], value: String(user.disabled) }],
    yes: 'Save',
    async act(values) {
      const { role, disabled } = values;
      const hasOtherKeys = role !== 'none' && (user.role === 'none' || isEdited(values, 'scopes') || isEdited(values, 'root'));
      try {
        await update(user, { role, ...hasOtherKeys && keysOf(values), named_roles: choice.chosen(), disabled: disabled === 'true' });
      } catch (fault) {
        throw fault.code === 'user_changed'
          ? new Error(`Somebody has changed ${user.username} meanwhile, so nothing was saved. Cancel, and look at the user again.`)
          : fault;
      }
      tell(`The rights of ${user.username} are saved.`);
    },
  });
  refresh();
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

async function askNewKey(refresh) {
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
    refresh();
  }
}
