// Exports the keys of a folder as a file: in the format of kvcli export, or as YAML.

import { json } from './api.js';
import { tell } from './dialogs.js';
import { readAll } from './events.js';
import { bytes as size, count, many } from './format.js';
import { FILE_BYTES_MAX, lineOf } from './records.js';
import { fileName, save } from './save.js';

/** Saves the keys with the prefix that the user may read. Saves nothing unless it has all of them. */
export async function exportFolder(prefix) {
  const lines = [];
  let [first, last, bytes, leftOut] = [null, null, 0, 0];
  const revision = await readAll(prefix, (entry) => {
    if (entry.lease !== undefined) {
      leftOut += 1;
      return;
    }
    [first, last] = [first ?? entry, entry];
    lines.push(lineOf(entry));
    bytes += lines.at(-1).length;
    if (bytes > FILE_BYTES_MAX) {
      throw new Error(`These keys take more than ${size(FILE_BYTES_MAX)}. Use kvcli export for them.`);
    }
  });
  if (lines.length > 1) {
    lines[0] = lineOf(first, 'first');
    lines[lines.length - 1] = lineOf(last, 'last');
  }
  const moment = revision === null ? ', each shard as of one revision' : ` as of revision ${count(revision)}`;
  finish(prefix, 'jsonl', lines, { keys: lines.length, leftOut, moment });
}

/** Saves the keys without their prefix, so that any folder can import them. The server writes the file. */
export async function exportYaml(prefix) {
  const { text, count: keys, left_out: leftOut } = await json('GET', 'export', { query: { prefix, format: 'yaml' } });
  finish(prefix, 'yaml', [text], { keys, leftOut, moment: '' });
}

function finish(prefix, ending, parts, { keys, leftOut, moment }) {
  const leases = leftOut === 0 ? '' : ` The export leaves out ${many(leftOut, 'key')} with a lease.`;
  if (keys === 0) {
    tell(`There is nothing to export: this folder has no keys that you may see.${leases}`);
    return;
  }
  save(`${fileName(prefix.replace(/\/$/, '') || 'all-keys')}.${ending}`, new Blob(parts));
  tell(`Exported ${many(keys, 'key')}${moment}.${leases}`);
}
