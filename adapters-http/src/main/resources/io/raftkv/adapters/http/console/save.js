// Downloads data as a file.

import { el } from './dom.js';

/** The time for which the data stay available: the browser may start the download late. */
const KEPT_MILLIS = 60_000;

/** Returns a file name for a key. */
export function fileName(key) {
  return key.replace(/[^\w.-]+/g, '_').slice(-80) || 'value';
}

/** Makes the browser save the data as a file. */
export function save(name, blob) {
  const address = URL.createObjectURL(blob);
  el('a', { href: address, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(address), KEPT_MILLIS);
}
