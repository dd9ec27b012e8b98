// The list of a folder's recent changes, in which a user finds the state to go back to.

import { json } from './api.js';
import { button, el, keyText, named, refill } from './dom.js';
import { count } from './format.js';
import { zonedTime } from './moment.js';
import { frame } from './table.js';

/**
 * @typedef {{id: string, time: string, author: string | null, api_key?: string, written: number,
 *     deleted: number, expired: number, bulk_delete: boolean, key: string, before: string, ids: string[]}} Change
 * @typedef {{compare: (before: string) => void, undo: (change: Change) => void}} Actions
 */

const COLUMNS = ['Time', 'Author', 'Keys', 'First key'];
const SIZES = [1, 10, 100, 1000];

/** The rows to show, and the most pages to read, for one click. */
const AT_ONCE = 20;

/** The longest pause between two bulk deletions that count as steps of one. */
const STEP_PAUSE_MILLIS = 1000;

/** The number of keys in a full step. After one, the deletion of a single key is a step too. */
const STEP_KEYS = 500;

/** @type {(method: string, path: string, options: object) => Promise<any>} */
const request = json;

/** @param {Change} change */
function authorOf({ author, api_key: apiKey }) {
  return apiKey === undefined ? author ?? '–' : `${author}/${apiKey}`;
}

/** Reads changes, and joins the steps of each deletion. A deletion waits until its first step is known. */
class Listing {
  #query;
  #cursor = '';
  #reached = Infinity;
  /** @type {Change[]} */
  #waiting = [];
  /** @type {Map<string, Change>} */
  #deletionsByAuthor = new Map();

  /** @param {{prefix: string, min_keys: number}} query */
  constructor(query) {
    this.#query = query;
  }

  get hasMore() {
    return this.#reached > -Infinity || this.#waiting.length > 0;
  }

  /** @param {AbortSignal} signal */
  async *next(signal) {
    for (let rows = 0, pages = 0; rows < AT_ONCE && pages < AT_ONCE && this.hasMore;) {
      const [change] = this.#waiting;
      if (change === undefined || this.#isOpen(change)) {
        await this.#read(signal);
        pages += 1;
      } else {
        this.#waiting.shift();
        if (change.written + change.deleted + change.expired >= this.#query.min_keys) {
          rows += 1;
          yield change;
        }
      }
    }
  }

  /** @param {AbortSignal} signal */
  async #read(signal) {
    const page = await request('GET', 'changes', { query: { ...this.#query, limit: 0, cursor: this.#cursor }, signal });
    for (const change of page.changes) {
      this.#add({ ...change, ids: [change.id] });
    }
    this.#cursor = page.next_cursor;
    this.#reached = page.has_more ? this.#reached : -Infinity;
  }

  /** @param {Change} change */
  #add(change) {
    this.#reached = Date.parse(change.time);
    const later = this.#deletionsByAuthor.get(authorOf(change));
    if (change.bulk_delete && later && this.#isOpen(later) && (later.bulk_delete || change.deleted >= STEP_KEYS)) {
      later.ids.push(change.id);
      Object.assign(later, change,
        { deleted: later.deleted + change.deleted, expired: later.expired + change.expired, ids: later.ids });
      return;
    }
    if (change.bulk_delete || (this.#isOpen(change) && !(later?.bulk_delete && this.#isOpen(later)))) {
      this.#deletionsByAuthor.set(authorOf(change), change);
    }
    this.#waiting.push(change);
  }

  /** @param {Change} change */
  #isOpen(change) {
    return change.deleted > 0 && change.written === 0 && Date.parse(change.time) - STEP_PAUSE_MILLIS <= this.#reached;
  }
}

/**
 * Returns the section, and a function that fills it with the changes of a folder.
 * @param {(prefix: string, before: string) => void} compare shows the diff against an earlier state
 * @param {(prefix: string, change: Change) => void} undo shows what one change has done
 * @param {AbortSignal} signal
 */
export function recentSection(compare, undo, signal) {
  let folder = '';
  let shown = new AbortController();
  const size = el('select', { id: 'recent-size', change: () => show(folder) },
    SIZES.map((keys) => el('option', { value: keys }, keys === 1 ? 'Any size' : `At least ${count(keys)} keys`)));
  const reach = el('p', {});
  const table = el('div', {});

  /** @param {string} prefix */
  function show(prefix) {
    folder = prefix;
    shown.abort();
    shown = new AbortController();
    const wanted = AbortSignal.any([signal, shown.signal]);
    const listing = new Listing({ prefix, min_keys: Number(size.value) });
    refill(table, tableOf(listing,
      { compare: (before) => compare(prefix, before), undo: (change) => undo(prefix, change) }, wanted));
    request('GET', 'stats', { signal: wanted }).then(
      ({ history_since: since }) => refill(reach, since && `The history reaches back to ${zonedTime(since)}.`),
      () => refill(reach)); // the table reports a server that fails
  }

  const node = el('section', { 'aria-labelledby': 'recent' },
    el('div', { class: 'head' }, el('h2', { id: 'recent' }, 'Recent changes'), button('Refresh', () => show(folder))),
    reach, el('div', { class: 'field' }, el('label', { for: size.id }, 'Size of a change'), size), table);
  return { node, show };
}

/**
 * @param {Listing} listing
 * @param {Actions} actions
 * @param {AbortSignal} signal
 */
function tableOf(listing, actions, signal) {
  const rows = el('tbody', {});
  const end = el('div', { class: 'end', role: 'status' });

  async function more() {
    refill(end, 'Reading…');
    try {
      for await (const change of listing.next(signal)) {
        rows.append(rowOf(change, actions));
      }
      refill(end, listing.hasMore ? button('Show earlier ones', more, { look: 'small' })
        : `The history has no ${rows.hasChildNodes() ? 'earlier' : 'such'} changes.`);
    } catch (fault) {
      refill(end, el('span', { class: 'fault' }, /** @type {Error} */ (fault).message));
    }
  }

  more();
  return frame(COLUMNS, true, rows, end);
}

/**
 * @param {Change} change
 * @param {Actions} actions
 */
function rowOf(change, { compare, undo }) {
  const { time, written, deleted, expired, ids, key, before } = change;
  const counts = Object.entries({ written, deleted, expired })
    .filter(([, keys]) => keys > 0).map(([kind, keys]) => `${count(keys)} ${kind}`);
  return named(el('tr', {},
    el('td', {}, zonedTime(time)),
    el('td', {}, authorOf(change)),
    el('td', {}, counts.join(', '), ids.length > 1 && ` in ${count(ids.length)} steps`),
    el('td', {}, keyText(key)),
    el('td', {}, button('Compare with before', () => compare(before), { look: 'small' }), ' ',
      button('Undo only this…', () => undo(change), { look: 'small' }))), COLUMNS);
}
