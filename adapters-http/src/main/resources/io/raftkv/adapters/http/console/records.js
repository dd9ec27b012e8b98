// The format of kvcli export: one JSON object a line, with key or key_base64, value or
// value_base64, and ttl in milliseconds if the key expires. The first and the last line have a mark.

import { asLatin1, fromBase64, fromText, toBase64 } from './bytes.js';
import { bytes as size, count } from './format.js';
import { durationMillis } from './moment.js';
import { nameOf } from './names.js';

/** The largest file, and the most keys of an import. The page holds all of them in memory. */
export const FILE_BYTES_MAX = 128 * 1024 * 1024;
const KEYS_MAX = 200_000;

const FIELDS = ['key', 'key_base64', 'value', 'value_base64', 'ttl', 'mark'];

/** The longest time to live that the server takes, about 292 years. */
const TTL_MILLIS_MAX = 9_223_372_036_854;
const LINE_FEED = 10;
const LINE_DECODER = new TextDecoder('utf-8', { fatal: true }); // drops a byte order mark

/** Returns the line for a key from a watch, in UTF-8. */
export function lineOf({ key, key_base64: keyBase64, value, value_base64: valueBase64, ttl }, mark) {
  return fromText(`${JSON.stringify({
    ...(keyBase64 === undefined ? { key } : { key_base64: keyBase64 }),
    value,
    value_base64: valueBase64,
    ttl: ttl ? Math.max(1, durationMillis(ttl)) : undefined,
    mark,
  })}\n`);
}

/** A fault in a line of a file. The key is null if the line is too damaged to have one. */
export class BadLine extends Error {
  constructor({ line, key = null }, reason) {
    super(reason);
    this.line = line;
    this.key = key;
  }
}

/**
 * Parses a whole file into {line, key, id, fields} for each key. The key is text for people, the id
 * has its exact bytes, and the fields are the rest of an entry for the planner. Throws BadLine for the first line that is no record.
 */
export async function parse(file) {
  if (file.size > FILE_BYTES_MAX) {
    throw new Error(`The file is larger than ${size(FILE_BYTES_MAX)}. Use kvcli import for it.`);
  }
  const bytes = new Uint8Array(await file.arrayBuffer());
  const records = new Map();
  for (let from = 0, line = 1; from < bytes.length; line++) {
    const feed = bytes.indexOf(LINE_FEED, from);
    const end = feed < 0 ? bytes.length : feed;
    const record = parseLine(bytes.subarray(from, end), line);
    from = end + 1;
    if (record === null) {
      continue;
    }
    if (records.has(record.id)) {
      throw new BadLine(record, `Line ${count(records.get(record.id).line)} has the same key.`);
    }
    if (records.set(record.id, record).size > KEYS_MAX) {
      throw new Error(`The file has more than ${count(KEYS_MAX)} keys. Use kvcli import for it.`);
    }
  }
  const all = [...records.values()];
  const [firsts, lasts] = ['first', 'last'].map((wanted) => all.filter(({ mark }) => mark === wanted).length);
  if (firsts !== lasts) {
    throw new Error(`The file lacks the ${firsts > lasts ? 'end' : 'beginning'} of its export, so it was cut. Export it again. `
      + 'If you have removed lines on purpose, remove the field mark, too.');
  }
  return all;
}

/** Returns the record in a line, or null if the line is blank. */
function parseLine(bytes, line) {
  let fields;
  try {
    const text = LINE_DECODER.decode(bytes);
    if (text.trim() === '') {
      return null;
    }
    fields = JSON.parse(text);
  } catch (fault) {
    throw new BadLine({ line }, fault instanceof SyntaxError ? 'The line is not valid JSON.' : 'The line is not UTF-8 text.');
  }
  if (fields?.constructor !== Object) {
    throw new BadLine({ line }, 'The line is not a JSON object.');
  }
  const name = checkedBytes(fields, 'key', { line });
  if (name.length === 0) {
    throw new BadLine({ line }, 'The key is empty.');
  }
  const record = { line, key: nameOf(name), id: asLatin1(name), mark: fields.mark };
  const unknown = Object.keys(fields).find((field) => !FIELDS.includes(field));
  if (unknown !== undefined) {
    throw new BadLine(record, `The field ${JSON.stringify(unknown.slice(0, 40))} is unknown. The fields are ${FIELDS.join(', ')}.`);
  }
  if ('ttl' in fields && !(Number.isInteger(fields.ttl) && fields.ttl > 0 && fields.ttl <= TTL_MILLIS_MAX)) {
    throw new BadLine(record, 'The field ttl must be a positive whole number of milliseconds, of at most 292 years.');
  }
  return { ...record, fields: { value_base64: toBase64(checkedBytes(fields, 'value', record)), ttl: fields.ttl } };
}

/** Returns the bytes of the key or the value, and refuses what the server would refuse. */
function checkedBytes(fields, name, place) {
  const encoded = `${name}_base64`;
  if ((name in fields) === (encoded in fields)) {
    throw new BadLine(place, `The line must have either ${name} or ${encoded}.`);
  }
  const field = name in fields ? name : encoded;
  const text = fields[field];
  if (typeof text !== 'string' || !text.isWellFormed()) {
    throw new BadLine(place, `The field ${field} must be a string of Unicode text.`);
  }
  try {
    if (field === name || !/\s/.test(text)) { // only browsers skip white space in Base64
      return bytesOf(fields, name);
    }
  } catch {
    // reported below
  }
  throw new BadLine(place, `The field ${field} is not Base64.`);
}

/** Returns the bytes of a record's 'key' or 'value'. */
function bytesOf(fields, name) {
  return name in fields ? fromText(fields[name]) : fromBase64(fields[`${name}_base64`]);
}
