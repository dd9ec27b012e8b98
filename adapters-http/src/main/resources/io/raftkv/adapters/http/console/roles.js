// Named roles: their table, the form for their permissions, and the choice of a user's roles.

import { isReachable, json } from './api.js';
import { confirm } from './dialogs.js';
import { button, el, scopeText } from './dom.js';
import { count, many } from './format.js';
import { fromRightsField, toField } from './names.js';
import { isBefore } from './session.js';
import { Table } from './table.js';

const ACCESS = { read: 'read', write: 'write', readwrite: 'read and write' };
const KINDS = { prefix: 'keys that begin with', key: 'the key', range: 'the keys from', all: 'all keys' };

/** The number of permissions, and of users, that a row names. */
const NAMED_MAX = 8;

/** Returns the table of roles. Each entry is a role with the names of its users. */
export function rolesTable() {
  return new Table('Named roles', 'Add a role', askNewRole, ['Name', 'Permissions', 'Users'], roleRow);
}

function roleRow(role, load) {
  const { name, permissions, users } = role;
  const rest = (all) => all.length > NAMED_MAX && el('small', {}, ` and ${count(all.length - NAMED_MAX)} more`);
  const allowed = name === 'root'
    ? 'everything, as an admin'
    : [...permissions.slice(0, NAMED_MAX).map(permissionText), rest(permissions), permissions.length === 0 && 'none'];
  return el('tr', {},
    el('th', { scope: 'row' }, name),
    el('td', { class: 'long' }, allowed),
    el('td', { class: 'long' }, users.slice(0, NAMED_MAX).join(', ') || 'nobody', rest(users)),
    el('td', { class: 'actions' },
      name !== 'root' && button('Edit…', () => askRole(role, load), { look: 'small', 'aria-label': `Edit ${name}` }),
      button('Delete…', () => confirm({
        title: `Delete the role ${name}?`,
        text: users.length === 0 ? 'No user has it.' : `It is taken from ${many(users.length, 'user')} at once.`,
        yes: 'Delete',
        danger: true,
        act: () => json('DELETE', rolePath(name)).then(load),
      }), { look: 'small', 'aria-label': `Delete ${name}` })));
}

function permissionText(permission) {
  const { access, key, prefix, from, to } = permission;
  const kind = kindOf(permission);
  const first = key ?? prefix ?? from;
  return el('div', { class: 'line' }, el('span', { class: 'badge' }, ACCESS[access]), ' ',
    first === '' ? 'all keys ' : [`${KINDS[kind]} `, scopeText(first)],
    kind === 'range' && (to === '' ? 'on' : ['to before ', scopeText(to)]));
}

function kindOf({ key, prefix }) {
  if (prefix !== undefined) {
    return prefix === '' ? 'all' : 'prefix';
  }
  return key === undefined ? 'range' : 'key';
}

function rolePath(name) {
  if (!isReachable(name)) {
    throw new Error(`A browser cannot send the name ${name} in an address. Use kvcli role for it.`);
  }
  return `auth/roles/${encodeURIComponent(name)}`;
}

function askNewRole(load) {
  const form = new Permissions([{ access: 'read', prefix: null }]);
  confirm({
    title: 'Add a named role',
    fields: [{ name: 'name', label: 'Name', required: true, autocapitalize: 'off' }, form.node],
    yes: 'Add',
    async act({ name }) {
      await json('POST', 'auth/roles', { body: { name, permissions: [...form.chosen().values()] } });
      await load();
    },
  });
}

function askRole({ name, permissions }, load) {
  const form = new Permissions(permissions);
  const saved = new Map(permissions.map((permission) => [rangeOf(permission), permission.access]));
  confirm({
    title: `What the role ${name} allows`,
    fields: [form.node],
    yes: 'Save',
    async act() {
      const chosen = form.chosen();
      try {
        // The grants come first, so that programs keep the keys that they reach before and after.
        for (const [range, permission] of chosen) {
          if (saved.get(range) !== permission.access) {
            await json('POST', `${rolePath(name)}/grant`, { body: permission });
            saved.set(range, permission.access);
          }
        }
        for (const range of [...saved.keys()].filter((each) => !chosen.has(each))) {
          await json('POST', `${rolePath(name)}/revoke`, { body: JSON.parse(range) });
          saved.delete(range);
        }
      } finally {
        await load(); // also shows the steps before a fault
      }
    },
  });
}

/** Returns the keys of a permission as JSON, which identifies the permission within its role. */
function rangeOf({ key, prefix, from, to }) {
  return JSON.stringify({ key, prefix, from, to });
}

/** The form for the permissions of a role, with one row for each. */
class Permissions {
  #rows = new Set();
  #add = button('Add a permission', () => this.#append({ access: 'read', prefix: null }).focus(), { symbol: 'plus', look: 'small' });
  node = el('fieldset', { class: 'permissions' }, el('legend', {}, 'Permissions'), this.#add);

  constructor(permissions) {
    permissions.forEach((permission) => this.#append(permission));
  }

  #append(permission) {
    const row = new PermissionRow(permission, () => {
      this.#rows.delete(row);
      row.node.remove();
      this.#add.focus();
    });
    this.#rows.add(row);
    this.#add.before(row.node);
    return row;
  }

  /** Returns the permissions by their ranges. Throws if one of them is impossible. */
  chosen() {
    const all = new Map();
    for (const row of this.#rows) {
      const permission = row.permission();
      if (all.has(rangeOf(permission))) {
        throw new Error('Two permissions name the same keys. Keep one, and choose "read and write" if you need both.');
      }
      all.set(rangeOf(permission), permission);
    }
    return all;
  }
}

class PermissionRow {
  #given;
  #isEdited = false;
  #access;
  #kind;
  #first;
  #last;
  #end;
  node;

  /** @param given the permission to show; a new one has the prefix null */
  constructor(given, remove) {
    const select = (label, choices, value, change) => el('select', { 'aria-label': label, change },
      Object.entries(choices).map(([choice, words]) => el('option', { value: choice, selected: choice === value }, words)));
    const input = (label, value) => el('input', {
      'aria-label': label, value: toField(value ?? ''), input: () => this.#edit(), autocomplete: 'off', spellcheck: 'false', autocapitalize: 'off',
    });
    this.#given = given;
    this.#access = select('Access', ACCESS, given.access);
    this.#kind = select('Which keys', KINDS, kindOf(given), () => this.#edit());
    this.#first = input('Key or prefix', given.key ?? given.prefix ?? given.from);
    this.#last = input('To before the key', given.to);
    this.#end = el('label', {}, 'to before', this.#last);
    this.node = el('div', { class: 'permission' }, this.#access, this.#kind,
      el('div', {}, this.#first, this.#end), button('Remove', remove, { look: 'plain' }));
    this.#layOut();
  }

  #edit() {
    this.#isEdited = true;
    this.#layOut();
  }

  #layOut() {
    const kind = this.#kind.value;
    this.#first.hidden = kind === 'all';
    this.#first.required = kind === 'prefix' || kind === 'key'; // an empty prefix would allow all keys
    this.#end.hidden = kind !== 'range';
  }

  focus() {
    this.#access.focus();
  }

  permission() {
    return { ...(this.#isEdited ? this.#range() : this.#given), access: this.#access.value };
  }

  #range() {
    const [kind, from, to] = [this.#kind.value, fromRightsField(this.#first.value), fromRightsField(this.#last.value)];
    if (kind !== 'range') {
      return kind === 'all' ? { prefix: '' } : { [kind]: from };
    }
    if (to === '' ? from === '' : !isBefore(from, to)) {
      throw new Error('A range needs a first key, or an end, or both. The first key comes before the end.');
    }
    // The server takes a/ to a0 for the prefix a/. Under two names, the range would be granted and then revoked.
    const afterPrefix = from.slice(0, -1) + String.fromCharCode(from.charCodeAt(from.length - 1) + 1);
    return from !== '' && to === afterPrefix ? { prefix: from } : { from, to };
  }
}

/**
 * Returns the field in which an admin chooses a user's named roles, as {node, chosen}. chosen()
 * returns their names. The node is false if there is nothing to choose.
 */
export function roleChoice(roles, given) {
  const boxes = [...new Set([...roles.map(({ name }) => name), ...given])]
    .map((name) => el('input', { type: 'checkbox', value: name, checked: given.includes(name) }));
  return {
    node: boxes.length > 0 && el('fieldset', { class: 'boxes' }, el('legend', {}, 'Named roles'),
      boxes.map((box) => el('label', { class: 'box' }, box, box.value))),
    chosen: () => boxes.filter((box) => box.checked).map((box) => box.value),
  };
}
