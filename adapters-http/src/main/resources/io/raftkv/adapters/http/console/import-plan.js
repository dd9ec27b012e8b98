// Checks the records of a file against the server, and writes them in requests that it takes.

import { ask, json } from './api.js';
import { asLatin1, equal, fromBase64, fromText, toBase64 } from './bytes.js';
import { count } from './format.js';
import { nameBytes } from './names.js';
import { BadLine, bytesOf } from './records.js';
import { mayWrite, reaches } from './session.js';

const BATCH_KEYS = 500;
const BATCH_BYTES = 256 * 1024;
const FRAME_BYTES = '{"operations":[]}'.length;
const PAGE = 10_000;

/** The most keys whose values are compared, how many at once, and the most bytes of old values to keep. */
const COMPARED_MAX = 5_000;
const COMPARED_AT_ONCE = 6;
const OLD_BYTES_MAX = 16 * 1024 * 1024;

/**
 * Returns {records, divide}, where divide makes the requests for some records.
 * Throws BadLine for the first record that the server would refuse.
 * Each record learns whether its key exists: true, false, or null if the user cannot find out.
 */
export async function plan(records, prefix, signal) {
  const limits = await json('GET', 'import', { signal });
  records.forEach((record) => check(record, prefix, limits));
  const isListable = ({ key, id }) => reaches(key) && id.length <= limits.max_key_size;
  const existing = await existingKeys(records.filter(isListable), signal);
  records.forEach((record) => (record.exists = isListable(record) ? existing.has(record.key) : null));
  return { records, divide: (chosen) => requestsFor(chosen, limits) };
}

/** Tells each record whose key exists whether it expires and isUnchanged, and otherwise its old value. */
export async function compare(records, signal) {
  const waiting = records.filter(({ exists }) => exists).slice(0, COMPARED_MAX).reverse();
  let room = OLD_BYTES_MAX;
  const read = async () => {
    for (let record = waiting.pop(); record !== undefined; record = waiting.pop()) {
      const query = { start: record.key, end: record.key, values: true };
      const [entry] = (await json('GET', 'keys', { query, signal })).entries;
      record.exists = entry !== undefined;
      if (record.exists) {
        const old = fromBase64(entry.value_base64);
        record.expires = typeof entry.ttl_seconds === 'number' || typeof entry.lease === 'string';
        record.isUnchanged = !record.expires && equal(old, bytesOf(record.fields, 'value'));
        room -= record.isUnchanged ? 0 : old.length;
        record.old = record.isUnchanged || room < 0 ? undefined : old;
      }
    }
  };
  await Promise.all(Array.from({ length: COMPARED_AT_ONCE }, read));
}

function check(record, prefix, limits) {
  const { key, id, valueBytes } = record;
  const keyBytesMax = Math.max(limits.max_key_size, limits.etcd_request_size);
  const valueBytesMax = Math.max(id.length > limits.max_key_size ? 0 : limits.max_request_size, limits.etcd_request_size - id.length);
  if (!key.startsWith(prefix)) {
    throw new BadLine(record, 'The key is outside of this folder. Import the file in a folder that has all its keys.');
  }
  if (!mayWrite(key)) {
    throw new BadLine(record, 'You may not write this key.');
  }
  if (id.length > keyBytesMax) {
    throw new BadLine(record, `The key has ${count(id.length)} bytes, and the server takes ${count(keyBytesMax)}. See performance.max_key_size.`);
  }
  if (valueBytes > valueBytesMax) {
    throw new BadLine(record, `The value has ${count(valueBytes)} bytes, and the server takes ${count(valueBytesMax)}. See performance.max_request_size.`);
  }
}

/** Returns the records' keys that exist. Each page of the list begins at the next key in question. */
async function existingKeys(records, signal) {
  const sorted = records.toSorted((one, other) => (one.id < other.id ? -1 : 1));
  const existing = new Set();
  for (let at = 0; at < sorted.length;) {
    const page = await json('GET', 'keys', { query: { start: sorted[at].key, end: sorted.at(-1).key, limit: PAGE }, signal });
    const listed = new Set(page.keys);
    const last = asLatin1(nameBytes(page.keys.at(-1) ?? ''));
    do {
      if (listed.has(sorted[at].key)) {
        existing.add(sorted[at].key);
      }
      at += 1;
    } while (at < sorted.length && (!page.has_more || sorted[at].id <= last));
  }
  return existing;
}

/** Divides the records into batches, in their order. A record that fits no batch goes alone. */
function requestsFor(records, limits) {
  const room = Math.min(BATCH_BYTES, limits.max_request_size) - FRAME_BYTES;
  const requests = [];
  for (const record of records) {
    const fits = record.valueBytes <= room && record.id.length <= limits.max_key_size;
    const bytes = fits ? fromText(JSON.stringify(putOf(record.fields))).length + 1 : Infinity;
    const last = requests.at(-1);
    if (last !== undefined && last.bytes + bytes <= room && last.records.length < BATCH_KEYS) {
      last.records.push(record);
      last.bytes += bytes;
    } else {
      requests.push({ records: [record], bytes, isBatch: bytes <= room });
    }
  }
  return requests;
}

function putOf(fields) {
  return { op: 'put', ...fields, ttl: fields.ttl && `${fields.ttl}ms` };
}

/** Sends one of the requests, and returns the new version of each of its keys. */
export async function send({ records, isBatch }, change) {
  if (isBatch) {
    const { results } = await json('POST', 'batch', { body: { operations: records.map(({ fields }) => putOf(fields)) }, change });
    return results.map(({ version }) => version);
  }
  // As text, a zero byte would take six bytes, and the server has room only for Base64.
  const [{ fields }] = records;
  const put = putOf({ key_base64: toBase64(bytesOf(fields, 'key')), value_base64: toBase64(bytesOf(fields, 'value')), ttl: fields.ttl });
  const response = await ask('POST', 'import', { body: JSON.stringify(put), patient: true, change });
  return [Number(response.headers.get('X-Raft-Version'))];
}
