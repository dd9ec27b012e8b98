// Creates the elements of the console. Strings are only inserted as text, so stored data can never
// become markup.

import { RAW_BYTE, toQuery } from './names.js';

const SVG = 'http://www.w3.org/2000/svg';

/** Attributes that must be set as properties of the element. */
const PROPERTIES = new Set(['value', 'checked']);

/** The paths of the icons, on a grid of 16 by 16. */
const ICONS = {
  overview: 'M2 9.5h3l1.5-5 3 8 1.5-5h3',
  keys: 'M2.5 4.5h4l1.5 2h5.5v6h-11z',
  undo: 'M6 3.5 3 6.5l3 3M3 6.5h6.5a3.2 3.2 0 0 1 0 6.4H7',
  usage: 'M2.5 2.5h11v11h-11zM9 2.5v11M9 8.5h4.5',
  leases: 'M8 2.5a5.5 5.5 0 1 0 0 11 5.5 5.5 0 0 0 0-11ZM8 5v3.2l2.2 1.3',
  locks: 'M3.5 7h9v6.5h-9zM5.5 7V5a2.5 2.5 0 0 1 5 0v2M8 9.5V11',
  watch: 'M1.5 8S4 3.5 8 3.5 14.5 8 14.5 8 12 12.5 8 12.5 1.5 8 1.5 8ZM8 6.2a1.8 1.8 0 1 0 0 3.6 1.8 1.8 0 0 0 0-3.6Z',
  top: 'M2.5 4h11M2.5 8h7M2.5 12h3.5',
  access: 'M8 2 3 4v4c0 3 2 5 5 6 3-1 5-3 5-6V4zM6 8l1.5 1.5L10.2 6.5',
  account: 'M8 8.5a3 3 0 1 0 0-6 3 3 0 0 0 0 6ZM2.5 14c.6-2.4 2.7-3.5 5.5-3.5s4.9 1.1 5.5 3.5',
  folder: 'M2 4.5h4l1.5 1.5H14v6.5H2z',
  key: 'M4 2.5h5.5L12 5v8.5H4zM6.5 7.5h3M6.5 10h3',
  plus: 'M8 3v10M3 8h10',
  search: 'M7 2.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9ZM10.5 10.5 14 14',
  theme: 'M8 2.5a5.5 5.5 0 1 0 0 11zM8 2.5a5.5 5.5 0 0 1 0 11z',
  leave: 'M6.5 3H3v10h3.5M7 8h6.5M11 5.5 13.5 8 11 10.5',
};

/**
 * Creates an element. Functions become event listeners; attributes that are false or missing are
 * left out.
 */
export function el(tag, attributes = {}, ...children) {
  return filled(document.createElement(tag), attributes, children);
}

/** Creates an SVG element in the same way. */
export function svg(tag, attributes = {}, ...children) {
  return filled(document.createElementNS(SVG, tag), attributes, children);
}

function filled(node, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (value === null || value === undefined || value === false) {
      continue;
    }
    if (typeof value === 'function') {
      node.addEventListener(name, value);
    } else if (PROPERTIES.has(name)) {
      node[name] = value;
    } else {
      node.setAttribute(name, value === true ? '' : value);
    }
  }
  node.append(...present(children));
  return node;
}

function present(children) {
  return children.flat().filter((child) => child !== null && child !== undefined && child !== false);
}

/** Replaces the contents of an element. */
export function refill(node, ...children) {
  node.replaceChildren(...present(children));
}

/** Creates an icon. It is hidden from screen readers, because the text beside it says the same. */
export function icon(name) {
  return svg('svg', { class: 'icon', viewBox: '0 0 16 16', 'aria-hidden': 'true' },
    svg('path', { d: ICONS[name] }));
}

/** Creates a button, with an optional icon. */
export function button(words, click, { look = '', symbol = null, ...more } = {}) {
  return el('button', { type: 'button', class: `button ${look}`, click, ...more },
    symbol && icon(symbol), words);
}

/** Names the column at each cell of a table's row, for screens without room for the columns. */
export function named(row, columns) {
  columns.forEach((column, i) => i > 0 && (row.cells[i].dataset.column = column));
  return row;
}

/** Characters that are invisible, or that change the direction of the text after them. */
const UNSEEN = /[\u0000-\u001f\u007f-\u00a0\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff\udc00-\udcff]/u;

/**
 * Creates an element that shows a key. Invisible characters and raw bytes appear as their codes, so
 * no two keys look alike.
 */
export function keyText(key) {
  const parts = [];
  for (const run of key.split(new RegExp(`(${UNSEEN.source})`, 'u'))) {
    if (run !== '') {
      parts.push(UNSEEN.test(run) ? el('span', { class: 'unseen' }, codeOf(run)) : run);
    }
  }
  return el('bdi', { class: 'key-text' }, parts);
}

/** Creates an element that shows the keys of a right. A space at either end appears as its code. */
export function scopeText(key) {
  const parts = key.split(/(^ | $)/).filter((part) => part !== '');
  return el('code', { class: 'scope' },
    parts.map((part) => (part === ' ' ? el('span', { class: 'unseen' }, codeOf(part)) : keyText(part))));
}

function codeOf(character) {
  const code = character.codePointAt(0).toString(16).toUpperCase().padStart(2, '0');
  return RAW_BYTE.test(character) ? `\\x${code.slice(2)}` : code;
}

/** Returns the address of a page of the console. */
export function linkTo(page, parameters = {}) {
  const query = toQuery(parameters);
  return `#/${page}${query && `?${query}`}`;
}
