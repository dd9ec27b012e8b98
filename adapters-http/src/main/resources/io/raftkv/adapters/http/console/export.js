// Exports the keys of a folder as a file in the format of kvcli export.

import { tell } from './dialogs.js';
import { readAll } from './events.js';
import { bytes as size, count, many } from './format.js';
import { FILE_BYTES_MAX, lineOf } from './records.js';
import { fileName, save } from './save.js';

/** Saves the keys with the prefix that the user may read. Saves nothing unless it has all of them. */
export async function exportFolder(prefix) {
  const lines = [];
  let bytes = 0;
  let leased = 0;
  const revision = await readAll(prefix, (entry) => {
    const line = lineOf(entry);
    bytes += line.length;
    if (bytes > FILE_BYTES_MAX) {
      throw new Error(`These keys take more than ${size(FILE_BYTES_MAX)}. Use kvcli export for them.`);
    }
    lines.push(line);
    leased += entry.lease === undefined ? 0 : 1;
  });
  if (lines.length === 0) {
    tell('There is nothing to export: this folder has no keys that you may see.');
    return;
  }
  save(`${fileName(prefix.replace(/\/$/, '') || 'all-keys')}.jsonl`, new Blob(lines));
  const moment = revision === null ? ', each shard as of one revision' : ` as of revision ${count(revision)}`;
  const leases = leased === 0 ? '' : ` The file has no leases, so ${many(leased, 'key')} will have none after an import.`;
  tell(`Exported ${many(lines.length, 'key')}${moment}.${leases}`);
}
