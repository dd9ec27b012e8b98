// Configuration files such as YAML and .env. The server reads them, with the code of kvcli import.

import { ask, Refused, sentence } from './api.js';
import { asLatin1, fromBase64 } from './bytes.js';
import { BadLine } from './records.js';

/** @typedef {{entries: {line: number, key_base64: string, value_base64: string}[], lists: {key_base64: string, list: string}[], losses: string[]}} Parsed */

const HEAD_BYTES = 4096;
const FIELD = '"((key|value)(_base64)?|ttl)"';
const EXPORTED_FIELD = new RegExp(String.raw`^\s*\{[ \t]*${FIELD}`);
const EXPORTED_LINE = new RegExp(String.raw`${EXPORTED_FIELD.source}\s*:\s*(\d+|"([^"\\]|\\.)*("|\\?$))\s*(,\s*${FIELD}|$)`);

/** @type {(method: string, path: string, options: object) => Promise<Response>} */
const request = ask;

/**
 * Returns whether a file is for records.js. This is the rule of kvcli, in Format.detect.
 * @param {File} file
 */
export async function isExport(file) {
  const head = await file.slice(0, HEAD_BYTES).text();
  const start = /\.json$/i.test(file.name) ? EXPORTED_LINE : EXPORTED_FIELD;
  return /\.(jsonl|ndjson)$/i.test(file.name) || head.trim() === '' || start.test(head);
}

/**
 * @param {File} file
 * @param {AbortSignal} signal
 * @returns {Promise<Parsed>}
 */
async function parseAtServer(file, signal) {
  try {
    return await (await request('POST', 'import/parse', { query: { name: file.name }, body: file, signal })).json();
  } catch (fault) {
    if (!(fault instanceof Refused)) {
      throw fault;
    }
    if (fault.status === 413) {
      throw new Error('The file is larger than performance.max_request_size. Use kvcli import for it.', { cause: fault });
    }
    const [, line, reason] = /^Line (\d+): (.*)/s.exec(fault.message) ?? [];
    throw line === undefined ? fault : new BadLine({ line: Number(line) }, sentence(reason));
  }
}

/**
 * Returns {records, losses}, as records.js does, with names that lack their folder. Throws BadLine for a bad file.
 * @param {File} file
 * @param {AbortSignal} signal
 */
export async function parseConfiguration(file, signal) {
  const read = await parseAtServer(file, signal);
  const records = new Map();
  for (const { key_base64: key, ...fields } of [...read.lists, ...read.entries.map((entry) => ({ ...entry, line: undefined }))]) {
    records.set(key, { id: asLatin1(fromBase64(key)), fields: { ...records.get(key)?.fields, ...fields } });
  }
  return { records: [...records.values()], losses: read.losses.map(sentence) };
}
