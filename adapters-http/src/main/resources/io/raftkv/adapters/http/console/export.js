// Exports the keys of a folder as a file in the format of kvcli export.

import { json } from './api.js';
import { tell } from './dialogs.js';
import { readAll } from './events.js';
import { bytes as size, count, many } from './format.js';
import { durationMillis } from './moment.js';
import { FILE_BYTES_MAX, lineOf } from './records.js';
import { fileName, save } from './save.js';

/** Saves the keys with the prefix that the user may read. Saves nothing unless it has all of them. */
export async function exportFolder(prefix) {
  const lines = [];
  const leased = new Map(); // by their places among the lines
  let bytes = 0;
  const revision = await readAll(prefix, (entry) => {
    const line = lineOf(entry);
    bytes += line.length;
    if (bytes > FILE_BYTES_MAX) {
      throw new Error(`These keys take more than ${size(FILE_BYTES_MAX)}. Use kvcli export for them.`);
    }
    if (entry.lease !== undefined) {
      leased.set(lines.length, entry);
    }
    lines.push(line);
  });
  const leaseMillis = new Map();
  for (const [at, entry] of leased) {
    if (!leaseMillis.has(entry.lease)) {
      leaseMillis.set(entry.lease, await millisOf(entry.lease));
    }
    lines[at] = lineOf(entry, leaseMillis.get(entry.lease));
  }
  if (lines.length === 0) {
    tell('There is nothing to export: this folder has no keys that you may see.');
    return;
  }
  save(`${fileName(prefix.replace(/\/$/, '') || 'all-keys')}.jsonl`, new Blob(lines));
  const moment = revision === null ? ', each shard as of one revision' : ` as of revision ${count(revision)}`;
  const leases = leased.size === 0 ? '' : ` The file has no leases, so ${many(leased.size, 'key')} will expire after an import.`;
  tell(`Exported ${many(lines.length, 'key')}${moment}.${leases}`);
}

/** Returns a lease's time to live; a minute if it has just ended, or is hidden from the user. */
async function millisOf(lease) {
  try {
    return durationMillis((await json('GET', `leases/${lease}`, { query: { keys: 0 } })).ttl);
  } catch (fault) {
    if (![403, 404].includes(fault.status)) {
      throw fault;
    }
    return 60_000;
  }
}
