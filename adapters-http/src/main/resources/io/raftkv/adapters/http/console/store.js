// Reads and writes keys with the API.

import { ask, json } from './api.js';
import { fromBase64 } from './bytes.js';

/**
 * Reads a key as {bytes, version, revision, created, deadline, lease}, or null if it does not exist.
 * The deadline is a time of this machine's clock, or null if the key has none. The lease is an id,
 * or null.
 */
export async function read(key, signal) {
  const page = await json('GET', 'keys', {
    query: { start: key, end: key, values: true, limit: 1 },
    signal,
  });
  if (page.keys[0] !== key) { // an empty name lists all keys
    return null;
  }
  const [entry] = page.entries;
  return {
    bytes: fromBase64(entry.value_base64),
    version: entry.version,
    revision: entry.mod_revision,
    created: entry.create_revision,
    deadline: entry.ttl_seconds === null ? null : Date.now() + entry.ttl_seconds * 1000,
    lease: entry.lease ?? null,
  };
}

/** Reads a key at an earlier revision, as {bytes, version, revision}. */
export async function readAt(key, revision, signal) {
  const response = await ask('GET', 'keys/{key}', { key, query: { revision }, signal });
  return {
    bytes: new Uint8Array(await response.arrayBuffer()),
    version: Number(response.headers.get('X-Raft-Version')),
    revision: revisionOf(response),
  };
}

function revisionOf(response) {
  return Number(response.headers.get('ETag').replaceAll('"', ''));
}

/**
 * Writes the value if the key still has this revision, or does not exist if the revision is 0.
 * Otherwise the server refuses with 412.
 *
 * @param ttl a duration such as 30s, or null if the key has no deadline
 * @param lease the lease to which the key belongs from now on, or null
 * @param id an idempotency key, or undefined
 */
export async function write(key, bytes, revision, { ttl, lease }, change, id) {
  return revisionOf(await ask('PUT', 'keys/{key}', {
    key,
    query: { ...(ttl !== null && { ttl }), ...(lease !== null && { lease }) },
    headers: { ...(revision === 0 ? { 'If-None-Match': '*' } : { 'If-Match': `"${revision}"` }), ...(id && { 'Idempotency-Key': id }) },
    body: bytes,
    change,
  }));
}

/** Deletes the key if it still has this revision. Otherwise the server refuses with 412. */
export async function remove(key, revision, change) {
  await ask('DELETE', 'keys/{key}', { key, headers: { 'If-Match': `"${revision}"` }, change });
}

/** Returns the number of keys in a folder, as far as the user may see them. */
export async function countFolder(prefix, signal) {
  const { total } = await json('GET', 'keys', { query: { prefix, limit: 1, count: true }, signal });
  return total;
}

/** Deletes the keys of a folder, those of each shard at once. Resolves to their number. */
export async function removeFolder(prefix, change) {
  return (await json('DELETE', 'keys', { query: { prefix }, patient: true, change })).deleted;
}

/** Sets the time to live of a key; 0s removes it. */
export async function setTimeToLive(key, ttl, change) {
  await ask('PUT', 'keys/{key}/ttl', { key, query: { ttl }, change });
}

/**
 * Returns the time until a deadline as a duration for the API, or null if there is no deadline.
 * Throws if the deadline has passed, because the value would disappear as soon as it is written.
 */
export function leftUntil(deadline) {
  const left = deadline === null ? null : deadline - Date.now();
  if (left !== null && left <= 0) {
    throw new Error('The time that this key had to live is over. Give it another.');
  }
  return left === null ? null : `${left}ms`;
}
