// The plans of unfinished reverts, in the browser's database. They may have the last copy of old
// values. Each record is one step, with the key [owner, prefix, when, began, number].
// The label of the plan's change lies under the number -1.

import { json } from './api.js';
import { idempotencyKey } from './retry.js';
import { current } from './session.js';

const LABEL = -1;

/** Returns the identity of the store and the user, to whom a plan belongs. */
export async function planOwner() {
  const { key_space: keySpace } = await json('GET', 'revert');
  return `${keySpace} ${current().user?.id ?? ''}`;
}

/** Saves all pages or none, and returns the plan as {owner, prefix, when, began}. */
export async function savePlan(owner, prefix, when, pages, change) {
  const began = Date.now();
  await transact('readwrite', (store) => [change, ...pages]
    .forEach((record, index) => store.add(record, [owner, prefix, when, began, index + LABEL])));
  return { owner, prefix, when, began };
}

/** Returns the plans that still have pages. */
export async function savedPlans(owner) {
  return plansOf(await transact('readonly', (store) => store.getAllKeys(below(owner))));
}

/** Returns the user's plans in all stores that this address has served. Needs no server. */
export async function plansOfUser() {
  const keys = await transact('readonly', (store) => store.getAllKeys());
  return plansOf(keys).filter(({ owner }) => owner.endsWith(` ${current().user.id}`));
}

function plansOf(keys) {
  return [...new Map(keys.map(([owner, prefix, when, began]) => [began, { owner, prefix, when, began }])).values()];
}

/** Returns the label of the plan's change, which an older plan lacks, and the number of keys that are left. */
export async function describePlan(plan) {
  const records = await transact('readonly', (store) => store.getAll(pagesOf(plan)));
  const keys = records.reduce((sum, record) => sum + (stepOf(record).changes?.length ?? 0), 0);
  return { change: records.find((record) => !stepOf(record).changes), keys };
}

/** Version 1.3 has saved only the keys of each step. */
function stepOf(record) {
  return Array.isArray(record) ? { changes: record, atomic: false, key: idempotencyKey() } : record;
}

/** Passes each page to send until the signal aborts, and deletes the page if send resolves to true. */
export async function sendPages(plan, signal, send) {
  const pending = async () => (await transact('readonly', (store) => store.getAllKeys(pagesOf(plan))))
    .filter((key) => key.at(-1) !== LABEL);
  for (const key of await pending()) {
    const step = await transact('readonly', (store) => store.get(key)); // another tab may have sent it
    if (signal.aborted) {
      return;
    }
    if (step && await send(stepOf(step))) {
      await transact('readwrite', (store) => store.delete(key));
    }
  }
  if ((await pending()).length === 0) {
    await deletePlan(plan);
  }
}

export function deletePlan(plan) {
  return transact('readwrite', (store) => store.delete(pagesOf(plan)));
}

function pagesOf({ owner, prefix, when, began }) {
  return below(owner, prefix, when, began);
}

/** Returns the keys that begin with these parts. An array sorts after all texts and numbers. */
function below(...parts) {
  return IDBKeyRange.bound(parts, [...parts, []]);
}

/** Resolves to the result of the step's request, once its changes are on disk. */
function transact(mode, step) {
  return new Promise((resolve, reject) => {
    const fail = ({ target }) => reject(
      new Error(`The browser cannot keep the old values (${target.error?.name}). Use kvcli revert.`));
    const opening = indexedDB.open('raftkv.reverts', 1);
    opening.onupgradeneeded = () => opening.result.createObjectStore('pages');
    opening.onerror = fail;
    opening.onsuccess = () => {
      const transaction = opening.result.transaction('pages', mode, { durability: 'strict' });
      const request = step(transaction.objectStore('pages'));
      transaction.oncomplete = () => resolve(request?.result);
      transaction.onabort = fail;
      opening.result.close(); // waits for the transaction
    };
  });
}
