// The page that shows what fills a folder, as a treemap and as tables.

import { isLeft, json, sentence } from './api.js';
import { el, keyText, linkTo, named, refill } from './dom.js';
import { bytes, count, many } from './format.js';
import { parent, trail } from './keys.js';
import { frame } from './table.js';

/**
 * @typedef {{keys: number, bytes: number, versions: number, history_bytes: number}} Amount
 * @typedef {Amount & {key: string, kind: string}} Entry
 * @typedef {{total: Amount, entries: Entry[], rest: Amount, largest_keys: Entry[],
 *     history_gaps: Record<string, string>}} Usage
 * @typedef {{node: HTMLElement, weight: number}} Tile
 * @typedef {{prefix: string, history?: string, consistency?: string}} Query
 */

const COLUMNS = ['Name', 'Keys', 'Size', 'Old versions', 'History'];
const ROWS = 50;
const LARGEST_KEYS = 10;

/** The least share that gets a tile. A smaller one could hardly be clicked. */
const SHARE_MIN = 0.015;

/**
 * Fills the page and returns its title.
 * @param {HTMLElement} main
 * @param {Map<string, string>} parameters
 * @param {AbortSignal} signal
 */
export function usagePage(main, parameters, signal) {
  const prefix = parameters.get('prefix') ?? '';
  const query = {
    prefix,
    ...Object.fromEntries([...parameters].filter(([name]) => name === 'history' || name === 'consistency')),
  };
  const status = el('p', { role: 'status' }, 'Counting…');
  const body = el('div', {});
  refill(main,
    prefix !== '' && trail(parent(prefix), 'usage'),
    el('div', { class: 'head' }, el('h1', {}, 'Sizes', prefix !== '' && [' in ', keyText(prefix)]),
      el('a', { class: 'button', href: linkTo('keys', { prefix }) }, 'Browse keys')),
    status, body);
  /** @type {object} */
  const request = { query: { ...query, limit: ROWS }, signal, patient: true };
  json('GET', 'usage', request).then((/** @type {Usage} */ usage) => {
    const { total } = usage;
    refill(status, `${many(total.keys, 'key')} with ${bytes(total.bytes)}, and `,
      `${many(total.versions, 'old version')} with ${bytes(total.history_bytes)}.`,
      parameters.get('consistency') === 'stale' && ' This node may lack the latest changes.');
    refill(body, gaps(usage, query), weightOf(total) > 0 && [treemap(usage, query), ...tables(usage, query)]);
  }, (fault) => {
    if (!isLeft(fault)) {
      refill(status, el('span', { class: 'fault' }, fault.message), ' ',
        fault.status >= 503 && !parameters.has('consistency')
          && el('a', { class: 'button small', href: linkTo('usage', { ...query, consistency: 'stale' }) },
            'Count without a quorum'));
    }
  });
  return prefix === '' ? 'Sizes' : `Sizes in ${prefix}`;
}

/** @param {Amount} amount */
function weightOf(amount) {
  return amount.bytes + amount.history_bytes;
}

/**
 * @param {Usage} usage
 * @param {Query} query
 */
function gaps(usage, query) {
  return Object.entries(usage.history_gaps).map(([code, text]) => el('p', { class: 'note' }, sentence(text), ' ',
    code === 'limit'
      && el('a', { class: 'button small', href: linkTo('usage', { ...query, history: 'all' }) }, 'Count all')));
}

/**
 * Returns the link into a folder, or to a key.
 * @param {Entry} entry
 * @param {Query} query
 * @returns {HTMLElement}
 */
function link({ key, kind }, query) {
  const href = kind === 'key' ? linkTo('key', { key }) : linkTo('usage', { ...query, prefix: key });
  return el(kind === 'truncated' ? 'span' : 'a', kind === 'truncated' ? {} : { href },
    keyText(key.slice(query.prefix.lastIndexOf('/') + 1) || key), kind === 'truncated' && '…');
}

/**
 * @param {Usage} usage
 * @param {Query} query
 */
function treemap({ total, entries }, query) {
  const shown = entries.filter((entry) => weightOf(entry) >= SHARE_MIN * weightOf(total));
  const rest = { ...total };
  for (const entry of shown) {
    rest.bytes -= entry.bytes;
    rest.history_bytes -= entry.history_bytes;
  }
  const tiles = shown.map((entry) => tile(link(entry, query), entry));
  if (weightOf(rest) > 0) {
    tiles.push(tile(el('span', {}, 'Smaller ones'), rest));
  }
  return el('section', { 'aria-label': 'Treemap' },
    el('div', { class: 'treemap' }, divided(tiles, innerWidth > innerHeight ? 1.6 : 0.7)),
    el('p', { class: 'hint' }, 'The area shows the bytes of names and values. The striped part is history.'));
}

/**
 * @param {HTMLElement} node
 * @param {Amount} amount
 */
function tile(node, amount) {
  const weight = weightOf(amount);
  node.className = 'tile';
  node.title = `${node.textContent}: ${bytes(amount.bytes)}, and ${bytes(amount.history_bytes)} of history`;
  node.style.setProperty('--history', `${100 * amount.history_bytes / weight}%`);
  node.replaceChildren(el('span', {}, [...node.childNodes]), el('small', {}, bytes(weight)));
  return { node, weight };
}

/**
 * Cuts a rectangle across its longer side into two parts of similar weight, until each has one tile.
 * @param {Tile[]} tiles
 * @param {number} aspect the rectangle's width divided by its height
 * @returns {HTMLElement}
 */
function divided(tiles, aspect) {
  if (tiles.length === 1) {
    return tiles[0].node;
  }
  const whole = tiles.reduce((sum, { weight }) => sum + weight, 0);
  let cut = 1;
  let before = tiles[0].weight;
  while (cut < tiles.length - 1 && 2 * before + tiles[cut].weight < whole) {
    before += tiles[cut].weight;
    cut += 1;
  }
  const shares = [before / whole, 1 - before / whole];
  const node = el('div', {}, [tiles.slice(0, cut), tiles.slice(cut)]
    .map((part, i) => divided(part, aspect >= 1 ? aspect * shares[i] : aspect / shares[i])));
  node.style.setProperty(`grid-template-${aspect >= 1 ? 'columns' : 'rows'}`,
    shares.map((share) => `${100 * share}%`).join(' '));
  return node;
}

/**
 * @param {Usage} usage
 * @param {Query} query
 */
function tables({ entries, rest, largest_keys: largest }, query) {
  const cells = (/** @type {Amount} */ amount) => (
    [count(amount.keys), bytes(amount.bytes), count(amount.versions), bytes(amount.history_bytes)]);
  return [
    table('Folders and keys', COLUMNS, [
      ...entries.map((entry) => [link(entry, query), ...cells(entry)]),
      ...(weightOf(rest) > 0 ? [['The rest', ...cells(rest)]] : []),
    ]),
    largest.length > 0 && table('Largest keys', ['Key', 'Size'],
      largest.slice(0, LARGEST_KEYS).map((entry) => [link(entry, query), bytes(entry.bytes)])),
  ];
}

/**
 * @param {string} title
 * @param {string[]} columns
 * @param {(HTMLElement | string)[][]} rows
 */
function table(title, columns, rows) {
  return el('section', { 'aria-label': title }, el('h2', {}, title),
    frame(columns, false, el('tbody', {}, rows.map(([name, ...cells]) => named(
      el('tr', {}, el('th', { scope: 'row' }, name), cells.map((text) => el('td', { class: 'whole' }, text))),
      columns)))));
}
