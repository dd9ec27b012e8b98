// Sends requests to the server. The console uses the same routes as every client and has none of
// its own.

import { toBase64 } from './bytes.js';
import { nameBytes, parseJson, printJson } from './names.js';

/** The URL of the API: next to /ui, also behind a proxy that serves both below another path. */
const ROOT = new URL('../', import.meta.url);
const PATIENCE_MILLIS = 20_000;
const KEY_PARAMETERS = ['key', 'prefix', 'start', 'end'];

/** The reads that a standby serves if they ask for stale keys. */
const MAY_BE_STALE = ['keys', 'keys/{key}', 'history/{key}', 'changes', 'usage'];

/** The longest URL that every node takes. */
const URL_CHARS_MAX = 14_000;

let credential = {};
let refused = () => false;
let heard = () => {};
/** @type {(isSo: boolean, showsStale: boolean) => void} */
let metStandby = () => {};
let acceptsStale = false;

/** An error response, or a failure to reach the server. The message is for people. */
export class Refused extends Error {
  constructor(status, code, message, details = {}) {
    super(message);
    this.status = status;
    this.code = code;
    this.details = details;
  }
}

/** Sets the credential headers for all later requests. */
export function present(headers) {
  credential = headers;
}

/**
 * Registers three callbacks. signedOut is called when the server refuses a credential, and returns
 * whether this ends a session. reachable is told after each request whether the server answers.
 * standby is told after each read of keys whether the cluster has refused it as a standby.
 */
export function whenever({ signedOut, reachable, standby }) {
  refused = signedOut;
  heard = reachable;
  metStandby = standby;
}

/** Lets later reads ask for stale keys if a standby refuses them. */
export function acceptStale() {
  acceptsStale = true;
}

/** Returns whether a name can be a segment of a path. Browsers remove . and .. there. */
export function isReachable(name) {
  return name !== '.' && name !== '..';
}

/**
 * Returns the URL of a request, and the form that has its key and query if they are too long for a
 * URL. Keys are in Base64 only if need be.
 */
function targetOf(path, key, query, hasBody) {
  const named = KEY_PARAMETERS.filter((name) => name in query);
  const isClear = !path.includes('{key}/'); // as text, keys/a/ttl could also name the key a/ttl
  const isText = isClear && isReachable(key)
    && [key, ...named.map((name) => query[name])].every((name) => name.isWellFormed());
  const encoded = (name) => toBase64(nameBytes(name)).replaceAll('+', '-').replaceAll('/', '_');
  const url = new URL(path.replace('{key}', encodeURIComponent(isText ? key : encoded(key))), ROOT);
  const inBase64 = () => (
    { ...query, ...Object.fromEntries(named.map((name) => [name, encoded(query[name])])), key_encoding: 'base64url' });
  url.search = new URLSearchParams(isText ? query : inBase64());
  if (hasBody || url.href.length <= URL_CHARS_MAX) {
    return { url };
  }
  return {
    url: new URL(path.replace('{key}', '-'), ROOT),
    form: new URLSearchParams({ ...inBase64(), ...(key !== '' && { key: encoded(key) }) }),
  };
}

/**
 * Sends a request and returns the response if it is successful. Throws Refused for other responses,
 * and AbortError if the signal aborts. Requests time out unless they are patient. The key replaces
 * {key} in the path. A write belongs to the change {id, message}, if one is given.
 */
export async function ask(method, path, { key = '', query = {}, headers = {}, body, signal, patient, change } = {}) {
  const { url, form } = targetOf(path, key, query, body !== undefined);
  const limits = [signal, patient ? null : AbortSignal.timeout(PATIENCE_MILLIS)].filter(Boolean);
  const shown = Object.keys(credential).length > 0;
  let response;
  try {
    response = await fetch(url, {
      method: form ? 'POST' : method,
      headers: { ...credential, ...headers, ...labelOf(change), ...(form && { 'X-HTTP-Method-Override': method }) },
      body: form ?? body,
      signal: AbortSignal.any(limits),
      credentials: 'same-origin', // otherwise the browser would not send its client certificate
    });
  } catch (fault) {
    if (signal?.aborted) {
      throw fault;
    }
    heard(false);
    throw new Refused(0, 'unreachable', 'The server does not answer. It may be starting, or the way to it is cut.');
  }
  heard(true);
  const mayBeStale = method === 'GET' && MAY_BE_STALE.includes(path) && !('consistency' in query);
  const told = response.ok ? {} : await response.json().catch(() => ({}));
  if (mayBeStale) {
    metStandby(told.code === 'standby', acceptsStale);
  }
  if (response.ok) {
    return response;
  }
  if (mayBeStale && told.code === 'standby' && acceptsStale) {
    return ask(method, path, { key, query: { ...query, consistency: 'stale' }, headers, signal, patient });
  }
  const why = new Refused(response.status, told.code ?? '', sentence(told.error ?? response.statusText), told);
  if (response.status === 401 && shown && path !== 'auth/login' && refused()) {
    why.message = method === 'GET' ? 'Your session has ended.' : 'Your session had ended, so this was not done. Try again.';
  }
  throw why;
}

function labelOf(change) {
  return change?.id && { 'X-Raft-Change': change.id, 'X-Raft-Message': encodeURIComponent(change.message) };
}

/** Sends a request with an optional JSON body, and returns the JSON of the response. */
export async function json(method, path, { body, ...more } = {}) {
  const sent = body === undefined ? undefined : printJson(body);
  const response = await ask(method, path, { body: sent, ...more });
  return response.status === 204 ? null : parseJson(await response.text());
}

/**
 * Makes a sentence of a server's message. These messages start in lower case, because they follow a
 * name in logs.
 */
export function sentence(text) {
  const first = text.charAt(0).toUpperCase() + text.slice(1);
  return /[.!?]$/.test(first) ? first : `${first}.`;
}

/**
 * Returns whether a request failed only because the user has left its page. Such a fault is not
 * reported.
 */
export function isLeft(fault) {
  return fault.name === 'AbortError';
}
