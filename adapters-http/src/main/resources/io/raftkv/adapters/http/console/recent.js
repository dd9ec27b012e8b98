// The list of a folder's recent changes, with one row for each command.

import { json } from './api.js';
import { changedKeys } from './changed-keys.js';
import { button, el, keyText, named, refill } from './dom.js';
import { authorOf, count } from './format.js';
import { zonedTime } from './moment.js';
import { frame } from './table.js';

/**
 * @typedef {{id: string, change?: string, time: string, author: string | null, api_key?: string, message?: string,
 *     written: number, deleted: number, expired: number, steps?: number, incomplete?: boolean, key: string,
 *     before: string}} Change
 * @typedef {{compare: (before: string) => void, undo: (change: Change) => void}} Actions
 */

const COLUMNS = ['Time', 'Author', 'Message', 'Keys'];
const SIZES = [1, 10, 100, 1000];

/** The rows to show, and the most pages to read, for one click. */
const AT_ONCE = 20;

/** The most keys whose values an open row shows. */
const DIFFS_MAX = 50;

/** @type {(method: string, path: string, options: object) => Promise<any>} */
const request = json;

/**
 * Returns the section, its filter, and a function that fills the section with the changes of a folder.
 * @param {(prefix: string, before: string) => void} compare shows the diff against an earlier state
 * @param {(prefix: string, change: Change) => void} undo shows the preview of one change's undo
 * @param {AbortSignal} signal
 */
export function recentSection(compare, undo, signal) {
  let folder = '';
  let shown = new AbortController();
  const size = el('select', { id: 'recent-size', change: () => show(folder) },
    SIZES.map((keys) => el('option', { value: keys }, keys === 1 ? 'Any size' : `At least ${count(keys)} keys`)));
  const reach = el('p', { class: 'quiet' });
  const table = el('div', {});

  /** @param {string} prefix */
  function show(prefix) {
    folder = prefix;
    shown.abort();
    shown = new AbortController();
    const wanted = AbortSignal.any([signal, shown.signal]);
    refill(table, tableOf({ prefix, min_keys: Number(size.value) },
      { compare: (before) => compare(prefix, before), undo: (change) => undo(prefix, change) }, wanted));
    request('GET', 'stats', { signal: wanted }).then(
      ({ history_since: since }) => refill(reach, since && `The history reaches back to ${zonedTime(since)}.`),
      () => refill(reach)); // the table reports a server that fails
  }

  const filter = [el('div', { class: 'field' }, el('label', { for: size.id }, 'Size of a change'), size),
    button('Refresh', () => show(folder))];
  return { node: el('section', { 'aria-label': 'Recent changes' }, table, reach), filter, show };
}

/**
 * @param {{prefix: string, min_keys: number}} query
 * @param {Actions} actions
 * @param {AbortSignal} signal
 */
function tableOf(query, actions, signal) {
  const rows = el('tbody', {});
  const end = el('div', { class: 'end', role: 'status' });
  /** @type {string | undefined} */
  let cursor = '';

  async function more() {
    refill(end, 'Reading…');
    try {
      for (let added = 0, pages = 0; added < AT_ONCE && pages < AT_ONCE && cursor !== undefined; pages++) {
        /** @type {{changes: Change[], next_cursor?: string}} */
        const page = await request('GET', 'changes', { query: { ...query, by: 'change', limit: AT_ONCE, cursor }, signal });
        rows.append(...page.changes.map((change) => rowOf(change, query.prefix, actions, signal)));
        added += page.changes.length;
        cursor = page.next_cursor;
      }
      refill(end, cursor === undefined ? `The history has no ${rows.hasChildNodes() ? 'earlier' : 'such'} changes.`
        : button('Show earlier ones', more, { look: 'small' }));
    } catch (fault) {
      refill(end, el('span', { class: 'fault' }, /** @type {Error} */ (fault).message));
    }
  }

  more();
  return frame(COLUMNS, true, rows, end);
}

/**
 * @param {Change} change
 * @param {string} prefix
 * @param {Actions} actions
 * @param {AbortSignal} signal
 */
function rowOf(change, prefix, actions, signal) {
  const { time, message = '', written, deleted, expired, steps = 1, incomplete, key } = change;
  const counts = Object.entries({ written, deleted, expired })
    .filter(([, keys]) => keys > 0).map(([kind, keys]) => `${count(keys)} ${kind}`);
  const cell = el('td', { colspan: COLUMNS.length + 1 });
  const details = el('tr', { class: 'opened' }, cell);
  const opener = el('button', { type: 'button', class: 'opener', 'aria-expanded': 'false' }, zonedTime(time));
  const row = named(el('tr', { class: 'change', click: toggle },
    el('td', {}, opener),
    el('td', {}, authorOf(change)),
    el('td', {}, keyText(message)),
    el('td', {}, incomplete === true && 'at least ', counts.join(', '), steps > 1 && ` in ${count(steps)} steps`,
      el('small', {}, keyText(key), written + deleted + expired > 1 && ', …')),
    el('td', {}, button('Undo only this…', (/** @type {Event} */ event) => {
      event.stopPropagation();
      actions.undo(change);
    }, { look: 'small' }))), COLUMNS);

  function toggle() {
    opener.setAttribute('aria-expanded', String(!details.isConnected));
    if (details.isConnected) {
      details.remove();
    } else {
      row.after(details);
      showKeys(cell, change, prefix, actions, signal);
    }
  }

  return row;
}

/**
 * Shows what a change has done.
 * @param {HTMLElement} cell
 * @param {Change} change
 * @param {string} prefix
 * @param {Actions} actions
 * @param {AbortSignal} signal
 */
async function showKeys(cell, change, prefix, actions, signal) {
  refill(cell, 'Reading…');
  try {
    const keys = [];
    let cursor = '';
    do {
      const query = { prefix, change: change.id, values: true, as_written: true, cursor };
      /** @type {{changes: import('./changed-keys.js').KeyChange[], next_cursor: string}} */
      const page = await request('GET', 'diff', { query, signal });
      keys.push(...page.changes);
      cursor = page.next_cursor;
    } while (cursor && keys.length < DIFFS_MAX);
    const total = cursor ? change.written + change.deleted + change.expired : keys.length;
    refill(cell, changedKeys(keys.slice(0, DIFFS_MAX), total, null),
      el('div', { class: 'actions' }, el('span', { class: 'quiet' }, `Change ${change.id}`),
        button('Compare with before', () => actions.compare(change.before), { look: 'small' })));
  } catch (fault) {
    refill(cell, el('span', { class: 'fault' }, /** @type {Error} */ (fault).message));
  }
}
