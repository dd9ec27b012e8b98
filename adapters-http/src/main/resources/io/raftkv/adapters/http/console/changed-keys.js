// Shows the keys of a diff with their values: as a change has written them, or as its undo would.

import { equal, fromBase64 } from './bytes.js';
import { difference } from './diff.js';
import { el, keyText, linkTo } from './dom.js';
import { count } from './format.js';
import { zonedTime } from './moment.js';

/**
 * @typedef {{value_base64?: string, deadline_millis?: number, lease?: string | null}} Version
 * @typedef {{key: string, kind?: string, obstacle?: string, old?: Version | null, new?: Version | null}} KeyChange
 */

/** @type {Record<string, string>} */
const OBSTACLES = {
  changed: 'it has changed again since, so it stays',
  lock: 'it belongs to a lock, so it stays',
  lease_ended: 'its lease has ended',
  expired: 'its time to live is over',
  forbidden: 'you may not write it',
  too_large: 'it exceeds the limits of the server',
};

/** @type {Record<string, string>} */
const UNDONE = { created: 'will be deleted', changed: 'will get its old value', deleted: 'will be restored' };

/**
 * Returns the list, or false if there are no keys.
 * @param {KeyChange[]} changes
 * @param {number} total the number of keys, of which these are the first
 * @param {boolean} isUndo
 */
export function changedKeys(changes, total, isUndo) {
  return total > 0 && el('div', { class: 'card' },
    el('ul', { class: 'rows' }, changes.map((change) => row(change, isUndo))),
    total > changes.length
      && el('div', { class: 'end' }, `${count(total - changes.length)} more. kvcli diff and kvcli undo --dry-run list all.`));
}

/**
 * @param {KeyChange} change
 * @param {boolean} isUndo
 */
function row(change, isUndo) {
  const { key, kind = '', obstacle = '', old = null } = change;
  const words = isUndo ? OBSTACLES[obstacle] ?? UNDONE[kind] : kind;
  const written = change.new ?? null;
  return el('li', {},
    el('a', { href: linkTo('key', { key }) }, keyText(key), el('small', {}, words)),
    'new' in change && (isUndo ? versions(written, old) : versions(old, written)));
}

/**
 * @param {Version | null} from
 * @param {Version | null} to
 */
function versions(from, to) {
  const [before, after] = [from, to].map((version) => version && fromBase64(version.value_base64 ?? ''));
  const life = from && to && lifeOf(from) !== lifeOf(to)
    && el('p', { class: 'quiet life' }, `It lives ${lifeOf(to)}, instead of ${lifeOf(from)}.`);
  return [!(life && equal(before, after)) && difference(before, after), life];
}

/** @param {Version} version */
function lifeOf({ deadline_millis: deadline, lease }) {
  const limits = [deadline && `until ${zonedTime(deadline)}`, lease && `as long as the lease ${lease}`].filter(Boolean);
  return limits.join(' and ') || 'for ever';
}
