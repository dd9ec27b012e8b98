// Shows keys with their values: as a change has written them, or as a plan would.

import { equal, fromBase64 } from './bytes.js';
import { difference } from './diff.js';
import { button, el, keyText, linkTo, refill } from './dom.js';
import { count, remaining } from './format.js';
import { zonedTime } from './moment.js';

/**
 * @typedef {{value_base64?: string, deadline_millis?: number, ttl_millis?: number, lease?: string | null}} Version
 * @typedef {{key: string, kind?: string, action?: string, obstacle?: string, reason?: string, old?: Version | null, new?: Version | null}} KeyChange
 */

/** The number of rows to add at a time. */
const ROWS = 50;

/** The words for the kinds of a plan's keys, which name what has happened since the wanted state. */
export const UNDONE = { created: 'will be deleted', changed: 'will get its old value', deleted: 'will be restored' };
export const IMPORTED = { created: 'will be deleted', changed: 'will be overwritten', deleted: 'will be created' };

/**
 * Returns the list, or false if there are no keys.
 * @param {KeyChange[]} changes
 * @param {number} total the number of keys, of which these are the first
 * @param {Record<string, string> | null} planned the words for a plan; null for what a change has written
 */
export function changedKeys(changes, total, planned) {
  const rows = el('ul', { class: 'rows' });
  const end = el('div', { class: 'end' });
  const showMore = () => {
    const shown = rows.childElementCount;
    rows.append(...changes.slice(shown, shown + ROWS).map((change) => row(change, planned)));
    const more = total - rows.childElementCount;
    end.hidden = more <= 0;
    refill(end, `${count(more)} more. `, rows.childElementCount < changes.length
      ? button('Show more keys', showMore, { look: 'small' }) : 'kvcli diff and kvcli undo --dry-run list all.');
  };
  showMore();
  return total > 0 && el('div', { class: 'card' }, rows, end);
}

/**
 * @param {KeyChange} change
 * @param {Record<string, string> | null} planned
 */
function row(change, planned) {
  const { key, kind = '', reason, old = null } = change;
  const words = reason ? `${reason}, so it stays` : planned?.[kind] ?? kind;
  const written = change.new ?? null;
  return el('li', {},
    el('a', { href: linkTo('key', { key }) }, keyText(key), el('small', {}, words)),
    'new' in change && !reason && (planned ? versions(written, old) : versions(old, written)));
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
function lifeOf({ deadline_millis: deadline, ttl_millis: ttl, lease }) {
  const limits = [ttl && `for ${remaining(ttl)}`, deadline && `until ${zonedTime(deadline)}`, lease && `as long as the lease ${lease}`].filter(Boolean);
  return limits.join(' and ') || 'for ever';
}
