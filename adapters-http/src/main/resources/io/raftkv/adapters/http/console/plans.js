// The plans of unfinished reverts, in the browser's database. They may have the last copy of old
// values. Each record is one page of changes, with the key [owner, prefix, when, began, number].

import { json } from './api.js';
import { current } from './session.js';

/** Returns the identity of the store and the user, to whom a plan belongs. */
export async function planOwner() {
  const { key_space: keySpace } = await json('GET', 'revert');
  return `${keySpace} ${current().user?.id ?? ''}`;
}

/** Saves all pages or none, and returns the plan as {owner, prefix, when, began}. */
export async function savePlan(owner, prefix, when, pages) {
  const began = Date.now();
  await transact('readwrite', (store) => pages
    .forEach((changes, number) => store.add(changes, [owner, prefix, when, began, number])));
  return { owner, prefix, when, began };
}

/** Returns the plans that still have pages. */
export async function savedPlans(owner) {
  const keys = await transact('readonly', (store) => store.getAllKeys(below(owner)));
  return [...new Map(keys.map(([, prefix, when, began]) => [began, { owner, prefix, when, began }])).values()];
}

/** Passes each page to send, and deletes the page if send resolves to true. */
export async function sendPages(plan, send) {
  for (const key of await transact('readonly', (store) => store.getAllKeys(pagesOf(plan)))) {
    const changes = await transact('readonly', (store) => store.get(key)); // another tab may have sent it
    if (changes && await send(changes)) {
      await transact('readwrite', (store) => store.delete(key));
    }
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
