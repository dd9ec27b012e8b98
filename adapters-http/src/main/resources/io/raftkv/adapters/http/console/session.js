// The user of the console and the user's rights.

import { json, present } from './api.js';
import { nameBytes } from './names.js';

/**
 * The session's name in the tab's own storage. It ends with the tab, and no other tab can read it.
 */
const STORE = 'raftkv.session';

/** The part of a token's lifetime after which it is renewed. */
const RENEWED_AT = 0.7;
const RENEWED_MILLIS_MIN = 5_000;
const TIMER_MILLIS_MAX = 2 ** 31 - 1;

/** The rights of everybody if the server needs no credentials. */
const EVERYBODY = { open: true, user: null, role: 'admin', scopes: [], permissions: [{ access: 'readwrite', prefix: '' }] };

let who = null;
let renewal = 0;

/** Returns the user as {open, user, role, scopes, root, permissions}, or null before the sign-in. */
export function current() {
  return who;
}

/** Returns whether the user has at least this role for some key. Every user may look at the cluster. */
export function may(role) {
  return who !== null && (role === 'read' || who.role === 'admin' || (role === 'write' && permitted('write').length > 0));
}

/** Returns the permissions that allow 'read' or 'write'. */
function permitted(access) {
  return who?.permissions.filter((permission) => permission.access.includes(access)) ?? [];
}

function allows(access, key) {
  const whole = (who?.root ?? '') + key;
  return permitted(access).some(({ key: sole, prefix, from, to }) => {
    if (from !== undefined) {
      return !isBefore(whole, from) && (to === '' || isBefore(whole, to));
    }
    return prefix === undefined ? whole === sole : whole.startsWith(prefix);
  });
}

/** Compares keys as the store does, by their UTF-8. */
export function isBefore(one, other) {
  const [left, right] = [one, other].map(nameBytes);
  const at = left.findIndex((byte, index) => byte !== right[index]);
  return at < 0 ? left.length < right.length : left[at] < right[at];
}

/** Returns whether the user may read the key. Other keys seem not to exist for the user. */
export function reaches(key) {
  return allows('read', key);
}

/** Returns whether the user may write the key. */
export function mayWrite(key) {
  return allows('write', key);
}

/** Returns whether the session uses a token, which is revoked when the password changes. */
export function isByToken() {
  return JSON.parse(sessionStorage.getItem(STORE))?.expires !== undefined;
}

/**
 * Resumes the session of this tab, or starts one if no credentials are needed. Returns whether that
 * succeeded.
 */
export async function resume() {
  const kept = sessionStorage.getItem(STORE);
  const session = kept === null ? null : JSON.parse(kept);
  if (session !== null) {
    present(session.headers);
  }
  const { endpoints } = await json('GET', '');
  if (!('GET /auth/me' in endpoints)) {
    who = EVERYBODY;
    return true;
  }
  try { // also without a session, because the browser may have sent a certificate
    known(await json('GET', 'auth/me'));
  } catch (fault) {
    if (fault.status === 401) {
      forget();
      return false;
    }
    throw fault;
  }
  if (session?.expires) {
    renewLater(session);
  }
  return true;
}

/** The window's event that says that the user's own role has changed. */
export const ROLE_CHANGED = 'raftkv.role-changed';

/** Reads the user's own rights again, after a change that may concern them. */
export async function readRights() {
  const before = who?.role;
  known(await json('GET', 'auth/me'));
  if (who.role !== before) {
    dispatchEvent(new Event(ROLE_CHANGED));
  }
}

function known(user) {
  const { role, scopes, root, permissions } = user.credential;
  who = { open: false, user, role, scopes, root, permissions };
}

/** Signs in with a name and a password, and gets a token. */
export async function signIn(username, password) {
  await begin(await json('POST', 'auth/login', { body: { username, password } }));
}

/** Signs in with an API key, which every request then sends. */
export async function signInByKey(key) {
  present({ 'X-API-Key': key });
  try {
    known(await json('GET', 'auth/me'));
  } catch (fault) {
    forget();
    throw fault;
  }
  sessionStorage.setItem(STORE, JSON.stringify({ headers: { 'X-API-Key': key } }));
}

async function begin({ token, expires_at: expires }) {
  const session = {
    headers: { Authorization: `Bearer ${token}` },
    began: Date.now(),
    expires: Date.parse(expires),
  };
  present(session.headers);
  sessionStorage.setItem(STORE, JSON.stringify(session));
  known(await json('GET', 'auth/me'));
  renewLater(session);
}

function renewLater({ began, expires }) {
  clearTimeout(renewal);
  const wait = began + (expires - began) * RENEWED_AT - Date.now();
  renewal = setTimeout(renew, Math.min(Math.max(wait, RENEWED_MILLIS_MIN), TIMER_MILLIS_MAX));
}

async function renew() {
  try {
    await begin(await json('POST', 'auth/refresh'));
  } catch (fault) {
    if (fault.status !== 401) { // after a 401, the page already knows that the session has ended
      renewal = setTimeout(renew, RENEWED_MILLIS_MIN);
    }
  }
}

/** Ends the session with all its tokens on every node. Forgets it here, even if that fails. */
export async function signOut() {
  try {
    if (isByToken()) {
      await json('POST', 'auth/logout');
    }
  } finally {
    forget();
  }
}

/** Forgets the user and the credentials. */
export function forget() {
  clearTimeout(renewal);
  sessionStorage.removeItem(STORE);
  present({});
  who = null;
}
