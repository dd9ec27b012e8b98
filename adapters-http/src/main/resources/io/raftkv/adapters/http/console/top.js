// The page of the costliest clients and keys, and of slow requests.

import { isLeft, json } from './api.js';
import { el, keyText, linkTo, named, refill } from './dom.js';
import { bytes, count, rate } from './format.js';
import { every } from './poll.js';
import { may } from './session.js';
import { frame } from './table.js';

/** @typedef {Record<string, any>} Row */

const PAUSE_MILLIS = 2_000;
const ORDERS = { cost: 'Cost', requests: 'Requests', bytes: 'Bytes', scanned: 'Scanned keys', events: 'Watch events' };
const TIMES = ['Total', 'Queue', 'Quorum', 'Disk', 'Apply', 'Sending'];

/**
 * Fills the page and returns its title.
 * @param {HTMLElement} main
 * @param {Map<string, string>} parameters
 * @param {AbortSignal} signal
 */
export function topPage(main, parameters, signal) {
  const head = el('div', { class: 'head' }, el('h1', {}, 'Load'));
  if (!may('admin')) {
    refill(main, head, el('p', { class: 'quiet' }, 'Only admins may see who causes the load.'));
    return 'Load';
  }
  const sort = parameters.get('sort') ?? 'cost';
  const pause = el('input', { type: 'checkbox' });
  const fault = el('p', { class: 'fault', role: 'status' });
  const tables = el('div', { class: 'load' }, 'Reading…');
  const choices = Object.entries(ORDERS).map(([order, words]) => el('button', {
    type: 'button', 'aria-pressed': String(order === sort),
    click: () => location.assign(linkTo('top', { sort: order })),
  }, words));
  refill(main, head,
    el('div', { class: 'tools' },
      el('div', { class: 'choices load-orders', role: 'group', 'aria-label': 'Sort by' }, choices),
      el('label', { class: 'box' }, pause, 'Pause')),
    fault, tables);

  /** @type {Row} */
  const options = { query: { sort }, signal };
  every(PAUSE_MILLIS, signal, async () => {
    try {
      if (!pause.checked) {
        refill(tables, report(await json('GET', 'admin/top', options)));
        refill(fault);
      }
    } catch (error) {
      refill(fault, error instanceof Error && !isLeft(error) && error.message);
      throw error;
    }
  });
  return 'Load';
}

/** @param {Record<string, Row[]>} top */
function report(top) {
  return [
    el('p', { class: 'quiet' }, `Per second, over the last few seconds, on ${top.nodes.join(', ')}.`),
    ...top.missing.map(({ node, reason }) => el('p', { class: 'fault' }, `Without ${node}: ${reason}.`)),
    costs('Clients', 'Client', top.clients, client),
    costs('Connections', 'Connection', top.connections, client),
    costs('Prefixes', 'Prefix', top.prefixes, name),
    costs('Keys', 'Key', top.keys, name),
    section('Slow requests', ['Request', ...TIMES], top.slow.map(slow)),
  ];
}

/**
 * @param {string} title
 * @param {string} column
 * @param {Row[]} rows
 * @param {(row: Row) => unknown} label
 */
function costs(title, column, rows, label) {
  return section(title, [column, ...Object.values(ORDERS)], rows.map((row) => el('tr', {},
    el('th', { scope: 'row' }, label(row)),
    Object.keys(ORDERS).map((field) => el('td', { class: 'whole' },
      field === 'bytes' ? bytes(Math.round(row.bytes)) : rate(row[field]))))));
}

/**
 * @param {string} title
 * @param {string[]} columns
 * @param {HTMLElement[]} rows
 */
function section(title, columns, rows) {
  return el('section', { 'aria-label': title },
    el('div', { class: 'head' }, el('h2', {}, title)),
    rows.length === 0
      ? el('p', { class: 'quiet' }, 'There are none.')
      : frame(columns, false, el('tbody', {}, rows.map((row) => named(row, columns)))));
}

/** @param {Row} row */
function slow(row) {
  return el('tr', {},
    el('th', { scope: 'row' }, `${row.method} `, name(row),
      el('div', { class: 'quiet' }, client(row),
        ` at ${row.node}, ${count(Math.floor(row.age_ms / 1_000))} s ago, status ${row.status}`)),
    TIMES.map((words) => row[`${words.toLowerCase()}_ms`])
      .map((millis) => el('td', { class: 'whole' }, millis === undefined ? '–' : `${count(millis)} ms`)));
}

/** @param {Row} row */
function client({ user, api_key: apiKey, address, port }) {
  const host = address.includes(':') ? `[${address}]` : address;
  const who = apiKey === undefined ? user : `${user}/${apiKey}`;
  return keyText((user === undefined ? '' : `${who}@`) + (port === undefined ? address : `${host}:${port}`));
}

/** @param {Row} row */
function name({ key, prefix, truncated }) {
  return prefix === ''
    ? el('span', { class: 'quiet' }, 'no common prefix')
    : [keyText(key ?? prefix ?? ''), truncated && '…'];
}
