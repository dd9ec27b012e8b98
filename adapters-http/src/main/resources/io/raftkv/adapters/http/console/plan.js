// Reads a plan from the server, and writes its steps. All rules are the server's.

import { json, sentence } from './api.js';
import { button, el } from './dom.js';
import { idempotencyKey, patiently } from './retry.js';

/**
 * @typedef {import('./changed-keys.js').KeyChange & {step?: number}} Key
 * @typedef {{key_base64: string, value_base64?: string, ttl?: number, list?: string}} Entry
 * @typedef {{changes: Key[], atomic: boolean, key: string}} Step a request, with its idempotency key
 * @typedef {{keys: Key[], steps: Step[] | null, first: any, last: any}} Plan its steps are null if it is too large
 */

/** The most entries in a request, and the most characters unless it has only one. */
const ENTRIES_MAX = 1_000;
const ENTRY_CHARS_MAX = 1 << 20;

/** @type {(method: string, path: string, options: object) => Promise<any>} */
const request = json;

/**
 * Returns the entries from an index on that fit into a request.
 * @param {Entry[]} entries
 * @param {number} from
 */
function slice(entries, from) {
  let chars = 0;
  return entries.slice(from, from + ENTRIES_MAX)
    .filter((entry, i) => (chars += entry.key_base64.length + (entry.value_base64?.length ?? 0)) <= ENTRY_CHARS_MAX || i === 0);
}

/**
 * Reads all pages of a plan.
 * @param {{entries?: Entry[]}} target the body of POST /plan, with all entries in ascending order
 * @param {number} charsMax the most JSON to keep
 * @param {AbortSignal} signal
 * @returns {Promise<Plan>}
 */
export async function readPlan({ entries, ...target }, charsMax, signal) {
  /** @type {Key[]} */
  const keys = [];
  /** @type {Step[]} */
  const steps = [];
  let [first, last, taken, chars] = /** @type {any[]} */ ([null, null, 0, 0]);
  do {
    const next = entries && slice(entries, taken);
    const body = { ...target, values: chars <= charsMax, new_values: chars <= charsMax, cursor: last?.next_cursor,
      ...(next && { entries: next, more_entries: taken + next.length < entries.length }) };
    last = await patiently(() => request('POST', 'plan', { body, signal, patient: true }), signal);
    first ??= last;
    taken += last.entries_taken ?? 0;
    chars += JSON.stringify(last.changes).length;
    for (const key of chars <= charsMax ? last.changes : []) {
      if (key.action !== 'unchanged') {
        keys.push(key);
      }
      if (key.step) {
        (steps[key.step - 1] ??= { changes: [], atomic: last.atomic, key: idempotencyKey() }).changes.push({ ...key, new: undefined });
      }
    }
  } while (last.next_cursor);
  return { keys, steps: chars <= charsMax ? steps.slice(0, last.steps) : null, first, last };
}

/**
 * Writes a step. A repetition gets the outcome of the first attempt.
 * @param {Step} step
 * @param {import('./change.js').Label} change
 * @param {AbortSignal} signal ends the repetitions
 * @returns {Promise<{reverted: number, skipped: Key[]}>}
 */
export function writeStep({ changes, atomic, key }, change, signal) {
  const options = { body: { changes, atomic }, headers: { 'Idempotency-Key': key }, patient: true, change };
  return patiently(() => request('POST', 'revert', options), signal);
}

/**
 * Returns why the server refuses a plan, if it does, and the ways to a plan that does more.
 * @param {Plan} plan
 * @param {(options: object) => void} again plans anew, with further fields in the request
 */
export function verdictOf({ keys, last }, again) {
  const offers = [
    keys.some(({ obstacle }) => obstacle === 'leased') && button('Include keys with a lease', () => again({ with_leases: true })),
    last.refusal?.code === 'store_full' && button('Try without this check', () => again({ ignore_quota: true })),
  ].filter(Boolean);
  return [
    last.refusal && el('p', { class: 'verdict bad' }, 'Nothing was written. ', sentence(last.refusal.error)),
    offers.length > 0 && el('div', { class: 'actions' }, offers),
  ];
}
