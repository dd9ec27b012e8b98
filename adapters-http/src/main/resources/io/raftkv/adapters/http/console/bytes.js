// Converts values, which are bytes, to readable text and back without loss.

const DECODER = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const CONTROL = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/;
const ROW = 16;

/**
 * Splits JSON into punctuation, escapes, white space and other text. A long string gives several
 * pieces.
 */
const PIECE = /["{}[\],:]|\\.|\s+|[^"{}[\],:\\\s]+/g;
const INDENT_MAX = 200;

/** Decodes Base64. */
export function fromBase64(text) {
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
}

/** Encodes bytes as Base64. */
export function toBase64(bytes) {
  return btoa(asLatin1(bytes));
}

/** Returns a text with one character for each byte. Such texts are ordered as the store orders keys. */
export function asLatin1(bytes) {
  return Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
}

/** Encodes a text as UTF-8. */
export function fromText(text) {
  return new TextEncoder().encode(text);
}

/** Returns the bytes as text, or null if they are not UTF-8 or contain control characters. */
export function asText(bytes) {
  try {
    const text = DECODER.decode(bytes);
    return CONTROL.test(text) ? null : text;
  } catch {
    return null;
  }
}

/**
 * Formats JSON in indented lines. Only the white space between tokens changes. Returns null if the
 * text is not JSON, or is nested too deeply to be readable.
 */
export function asJson(text) {
  if (!isJson(text)) {
    return null;
  }
  const pieces = [];
  let line = '\n';
  let before = '';
  let quoted = false;
  for (const [piece] of text.matchAll(PIECE)) {
    if (quoted) {
      pieces.push(piece);
      quoted = piece !== '"';
      continue;
    }
    if (piece.trim() === '') {
      continue;
    }
    quoted = piece === '"';
    const opened = before === '{' || before === '[';
    const closes = piece === '}' || piece === ']';
    if (opened !== closes) {
      line = opened ? `${line}  ` : line.slice(0, -2);
    }
    if (line.length > INDENT_MAX) {
      return null;
    }
    if (opened !== closes || before === ',') {
      pieces.push(line);
    } else if (before === ':') {
      pieces.push(' ');
    }
    pieces.push(piece);
    before = piece;
  }
  return pieces.join('');
}

/** Returns whether the text is a JSON object or array. */
function isJson(text) {
  try {
    return /^\s*[{[]/.test(text) && JSON.parse(text) !== null;
  } catch {
    return false;
  }
}

/** Returns why a new value is not JSON, if the old one is a JSON object or array. Otherwise returns null. */
export function brokenJson(old, bytes) {
  const decoder = new TextDecoder(); // drops a byte order mark
  try {
    if (isJson(decoder.decode(old))) {
      JSON.parse(decoder.decode(bytes));
    }
    return null;
  } catch (fault) {
    return fault.message;
  }
}

/**
 * Returns the line break that a text uses, because a text area only keeps "\n" and the original
 * must be restored. Returns null if the text mixes line breaks, which a text area would destroy.
 */
export function lineBreak(text) {
  if (!text.includes('\r')) {
    return '\n';
  }
  return /[\r\n]/.test(text.replaceAll('\r\n', '')) ? null : '\r\n';
}

/** Formats bytes as hexadecimal digits, sixteen bytes in a line. */
export function asHex(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += ROW) {
    lines.push(Array.from(bytes.subarray(at, at + ROW), digits).join(' '));
  }
  return lines.join('\n');
}

/**
 * Parses hexadecimal digits with any white space between them. Returns null if the text is invalid.
 */
export function fromHex(text) {
  const all = text.replace(/\s+/g, '');
  if (all.length % 2 !== 0 || /[^0-9a-f]/i.test(all)) {
    return null;
  }
  return Uint8Array.from({ length: all.length / 2 }, (_, i) => parseInt(all.substr(2 * i, 2), 16));
}

/** Formats bytes as a hex dump, with the offset and the characters of each line. */
export function hexDump(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += ROW) {
    const row = bytes.subarray(at, at + ROW);
    const letters = Array.from(row, (byte) => (byte > 31 && byte < 127 ? String.fromCharCode(byte) : '·'));
    lines.push(`${at.toString(16).padStart(6, '0')}  ${Array.from(row, digits).join(' ').padEnd(3 * ROW)} ${letters.join('')}`);
  }
  return lines.join('\n');
}

function digits(byte) {
  return byte.toString(16).padStart(2, '0');
}

/** Returns whether two byte arrays are equal. */
export function equal(one, other) {
  return one.length === other.length && one.every((byte, i) => byte === other[i]);
}
