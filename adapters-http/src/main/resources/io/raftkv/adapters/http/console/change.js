// The change that one action of the user makes in the history, and the offer to undo it.

import { json } from './api.js';
import { tell } from './dialogs.js';
import { el, linkTo } from './dom.js';

/** @typedef {{id: string, message: string}} Label */

const MESSAGE_CHARS_MAX = 200;

/** @type {(method: string, path: string) => Promise<any>} */
const request = json;

/**
 * Returns the label for the writes of a new change.
 * @returns {Promise<Label>}
 */
export async function beginChange(message = '') {
  const shortened = message.slice(0, MESSAGE_CHARS_MAX).replace(/\p{Surrogate}/gu, '\ufffd');
  return { id: (await request('POST', 'changes')).id, message: shortened };
}

/**
 * Returns a link to the preview of a change's undo, or false if the change has no id.
 * @param {Label | undefined} change
 */
export function undoLink(change) {
  return Boolean(change?.id) && el('a', { class: 'button small', href: linkTo('undo', { change: change?.id }) }, 'Undo');
}

/**
 * Reports a write, and offers to undo it.
 * @param {string} words
 * @param {Label} change
 */
export function tellWritten(words, change) {
  tell(words, { offer: undoLink(change) });
}
