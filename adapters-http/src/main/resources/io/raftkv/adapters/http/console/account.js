// The page for the user's own account and password.

import { json } from './api.js';
import { field, tell } from './dialogs.js';
import { el, refill, scopeText } from './dom.js';
import { moment } from './format.js';
import { current, isByToken, signIn } from './session.js';

/** Fills the page and returns its title. */
export function accountPage(main) {
  const { open, user, role, permissions } = current();
  refill(main, el('div', { class: 'head' }, el('h1', {}, 'Your account')));
  if (open) {
    main.append(el('p', { class: 'empty' }, 'This server asks nobody for credentials, so there are no accounts.'));
    return 'Your account';
  }
  main.append(
    el('dl', { class: 'facts' },
      [['Name', user.username], ['Role', role], ['Since', moment(user.created_at)]].map(([name, value]) =>
        el('div', {}, el('dt', {}, name), el('dd', {}, value))),
      el('div', {}, el('dt', {}, 'Keys you reach'),
        el('dd', {}, permissions.length === 0 ? 'none' : permissions.map(permissionLine)))),
    passwordForm(user.username));
  return 'Your account';
}

function permissionLine({ access, key, prefix, from, to }) {
  let keys;
  if (from === undefined) {
    keys = prefix === '' ? 'all' : [prefix !== undefined && 'beginning with ', scopeText(prefix ?? key)];
  } else {
    keys = to === `${from}\0` ? scopeText(from) : [from && ['from ', scopeText(from), ' '], to && ['before ', scopeText(to)]].filter(Boolean).flat();
  }
  return el('div', {}, access === 'readwrite' ? 'read and write: ' : `${access}: `, keys);
}

function passwordForm(username) {
  const fault = el('p', { class: 'fault', role: 'alert' });
  const form = el('form', { class: 'card padded narrow', submit },
    el('h2', {}, 'Change your password'),
    // Tells password managers to which user the password belongs.
    el('input', { type: 'text', value: username, autocomplete: 'username', hidden: true, readonly: true }),
    [
      { name: 'old', label: 'Current password', type: 'password', autocomplete: 'current-password', required: true },
      { name: 'fresh', label: 'New password', type: 'password', autocomplete: 'new-password', required: true, hint: 'At least 8 characters.' },
      { name: 'again', label: 'New password, once more', type: 'password', autocomplete: 'new-password', required: true },
    ].map(field),
    fault, el('div', { class: 'actions' }, el('button', { class: 'button main' }, 'Change password')));

  async function submit(event) {
    event.preventDefault();
    const { old, fresh, again } = Object.fromEntries(new FormData(form));
    refill(fault);
    if (fresh !== again) {
      refill(fault, 'The new password is not the same both times.');
      return;
    }
    try {
      await json('PUT', 'auth/password', { body: { old_password: old, new_password: fresh } });
      if (isByToken()) { // the change has revoked all tokens, including this one
        await signIn(username, fresh);
      }
      form.reset();
      tell('Your password is changed. Wherever else you were signed in, you are no longer.');
    } catch (refused) {
      refill(fault, refused.message);
    }
  }

  return form;
}
