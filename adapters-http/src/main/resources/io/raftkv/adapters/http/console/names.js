// Holds the names of keys, which are any bytes, in strings. A byte that is not UTF-8 becomes the
// lone surrogate U+DC00 plus its value, which no valid text contains.

import { asLatin1, fromBase64, fromText, toBase64 } from './bytes.js';

const DECODER = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const BYTE_ZERO = 0xdc00;

/** Matches a character that stands for a byte. */
export const RAW_BYTE = /([\udc00-\udcff])/u;

/** Matches the bytes that may be one character of UTF-8, or else one byte above ASCII. */
const SEQUENCE = /[\xc0-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf7][\x80-\xbf]{3}|[\x80-\xff]/g;

/** The fields of JSON that have a twin with the ending _base64. */
const FIELDS = ['key', 'name', 'prefix', 'from', 'to'];

/** @param {string} byte */
function rawByte(byte) {
  return String.fromCharCode(BYTE_ZERO + byte.charCodeAt(0));
}

/** @param {string} bytes one character for each byte */
function nameOfLatin1(bytes) {
  return bytes.replace(SEQUENCE, (run) => {
    try {
      return DECODER.decode(Uint8Array.from(run, (byte) => byte.charCodeAt(0)));
    } catch {
      return Array.from(run, rawByte).join('');
    }
  });
}

/** @param {Uint8Array} bytes */
export function nameOf(bytes) {
  return nameOfLatin1(asLatin1(bytes));
}

/** @param {string} name */
export function nameBytes(name) {
  return Uint8Array.from(name.split(RAW_BYTE)
    .flatMap((part, i) => (i % 2 === 0 ? [...fromText(part)] : part.charCodeAt(0) - BYTE_ZERO)));
}

/**
 * Returns a name for an input field, which would drop its line breaks.
 * @param {string} name
 */
export function toField(name) {
  return name.replace(/[\r\n]/g, rawByte);
}

/** @param {string} text */
export function fromField(text) {
  return nameOf(nameBytes(text));
}

/**
 * Works as fromField, for the keys that a right is about. Throws if the text begins or ends with
 * white space, which nobody sees in a field.
 * @param {string} text
 */
export function fromRightsField(text) {
  if (text !== text.trim()) {
    throw new Error(`"${text}" begins or ends with a space. Remove it. If the keys really have it, use kvcli.`);
  }
  return fromField(text);
}

/**
 * Returns the query for the address of a page. URLSearchParams would lose the raw bytes.
 * @param {Record<string, unknown>} parameters
 */
export function toQuery(parameters) {
  return Object.entries(parameters).map(([name, value]) => `${name}=${asLatin1(nameBytes(String(value)))
    .replace(/[^\w.-]/g, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`)}`).join('&');
}

/** @param {string} query */
export function fromQuery(query) {
  return new Map(query.split('&').map((pair) => {
    const [name, value = ''] = pair.replaceAll('+', ' ').split(/=(.*)/);
    return [name, nameOfLatin1(value.replace(/%([\da-f]{2})/gi, (_, hex) => String.fromCharCode(parseInt(hex, 16))))];
  }));
}

/**
 * Parses JSON from the server, and gives its keys their exact names.
 * @param {string} text
 */
export function parseJson(text) {
  return JSON.parse(text, (_, value) => {
    for (const field of FIELDS) {
      if (value?.[field] && value[`${field}_base64`]) {
        value[field] = nameOf(fromBase64(value[`${field}_base64`]));
      }
    }
    for (const [index, encoded] of Object.entries(value?.keys_base64 ?? {})) {
      value.keys[index] = nameOf(fromBase64(encoded));
    }
    return value;
  });
}

/**
 * Returns JSON for the server, with the names that are not text in Base64.
 * @param {unknown} body
 */
export function printJson(body) {
  return JSON.stringify(body, (_, value) => FIELDS.filter((field) => RAW_BYTE.test(value?.[field] ?? ''))
    .reduce((all, field) => ({ ...all, [field]: undefined, [`${field}_base64`]: toBase64(nameBytes(all[field])) }), value));
}
