// The pages of all leases, and of one lease with its keys.

import { isLeft, json } from './api.js';
import { confirm, tell } from './dialogs.js';
import { button, el, icon, keyText, linkTo, refill } from './dom.js';
import { many, remaining } from './format.js';
import { every } from './poll.js';
import { may } from './session.js';
import { PagedTable } from './table.js';

const PAUSE_MILLIS = 2_000;

/** The number of leases on a page. The keys of each take a request. */
const PAGE = 20;
const PAGE_PAUSE_MILLIS = 5_000;

/** The number of a lease's keys in its row, and on its own page. */
const KEYS_IN_ROW = 3;
const KEYS_MAX = 1_000;

/** Fills the page of all leases and returns its title. */
export function leasesPage(main, parameters, signal) {
  const cursor = parameters.get('cursor') ?? '';
  const table = new PagedTable(['Lease', 'Time left', 'Keys'], may('write'), async () => {
    const page = await json('GET', 'leases', { query: { limit: PAGE, cursor }, signal });
    const leases = (await Promise.all(page.leases.map(({ id }) => read(id, KEYS_IN_ROW, signal)))).filter(Boolean);
    const isWhole = cursor === '' && !page.has_more;
    return {
      rows: leases.map((lease) => row(lease, () => table.refresh())),
      summary: many(leases.length, 'lease') + (isWhole ? '' : ' on this page'),
      first: cursor !== '' && linkTo('leases'),
      next: page.has_more && linkTo('leases', { cursor: page.next_cursor }),
    };
  });
  refill(main,
    el('div', { class: 'head' }, el('h1', {}, 'Leases')),
    el('p', { class: 'quiet' }, 'A lease ends if nobody renews it in time, and its keys are deleted with it.'),
    table.node);
  table.follow(PAGE_PAUSE_MILLIS, signal);
  return 'Leases';
}

/** Reads a lease with its first keys, or null if it has ended. */
async function read(id, keys, signal) {
  try {
    return await json('GET', pathOf(id), { query: { keys }, signal });
  } catch (fault) {
    if (fault.status === 404) {
      return null;
    }
    throw fault;
  }
}

function pathOf(id) {
  return `leases/${encodeURIComponent(id)}`;
}

/** Returns the link to a lease's page. */
export function leaseLink(id) {
  return el('a', { href: linkTo('lease', { id }) }, el('code', {}, id));
}

function row({ id, ttl_seconds: seconds, remaining_seconds: left, keys, has_more: hasMore }, revoked) {
  return el('tr', {},
    el('th', { scope: 'row' }, leaseLink(id)),
    el('td', { class: 'whole' }, remaining(left * 1000), el('small', {}, ` of ${remaining(seconds * 1000)}`)),
    el('td', { class: 'long rest' },
      keys.map((key) => el('div', { class: 'line' }, el('a', { href: linkTo('key', { key }) }, keyText(key)))),
      keys.length === 0 && el('span', { class: 'quiet' }, may('admin') ? 'none' : 'none that you may see'),
      hasMore && el('div', { class: 'line' }, el('a', { href: linkTo('lease', { id }) }, 'More keys…'))),
    may('write') && el('td', { class: 'actions' },
      button('Revoke…', () => askRevoke(id, revoked), { look: 'small', 'aria-label': `Revoke ${id}` })));
}

/** Fills the page of one lease and returns its title. */
export function leasePage(main, parameters, signal) {
  const id = parameters.get('id') ?? '';
  const life = el('dd', {}, '–');
  const left = el('dd', {}, '–');
  const rows = el('ul', { class: 'rows' });
  const end = el('div', { class: 'end', role: 'status' }, 'Reading…');
  const revoke = button('Revoke…', () => askRevoke(id, () => location.assign(linkTo('leases'))), { look: 'danger' });
  refill(main,
    el('nav', { class: 'trail', 'aria-label': 'Leases' }, el('a', { href: linkTo('leases') }, 'All leases')),
    el('div', { class: 'head' }, el('h1', {}, `Lease ${id}`), may('write') && revoke),
    el('dl', { class: 'facts' },
      el('div', {}, el('dt', {}, 'Time to live'), life), el('div', {}, el('dt', {}, 'Left'), left)),
    el('section', { 'aria-labelledby': 'keys' },
      el('h2', { id: 'keys' }, 'Keys'), el('div', { class: 'card' }, rows, end)));
  let shown = null;

  every(PAUSE_MILLIS, signal, async () => {
    let lease;
    try {
      lease = await read(id, KEYS_MAX, signal) ?? { keys: [], ended: true };
    } catch (fault) {
      if (!isLeft(fault)) {
        refill(left, 'unknown');
        refill(end, rows.childElementCount === 0 ? fault.message : `These keys may be old. ${fault.message}`);
        shown = null;
      }
      throw fault;
    }
    refill(life, lease.ended ? '–' : remaining(lease.ttl_seconds * 1000));
    refill(left, lease.ended ? 'ended' : remaining(lease.remaining_seconds * 1000));
    revoke.hidden = lease.ended === true;
    const now = JSON.stringify([lease.keys, lease.ended]);
    if (now !== shown) { // otherwise a link would lose the focus
      shown = now;
      refill(rows, lease.keys.map((key) =>
        el('li', {}, el('a', { href: linkTo('key', { key }) }, icon('key'), keyText(key)))));
      refill(end, lease.ended ? 'This lease has ended, and its keys with it.' : summary(lease));
    }
  });
  return `Lease ${id}`;
}

function summary({ keys, has_more: hasMore }) {
  return hasMore ? `The first ${many(keys.length, 'key')}; there are more.` : many(keys.length, 'key');
}

function askRevoke(id, revoked) {
  confirm({
    title: 'Revoke this lease?',
    text: `Lease ${id} ends, and all its keys are deleted, at once. Its locks are released.`,
    yes: 'Revoke',
    danger: true,
    act: async () => {
      const { deleted } = await json('DELETE', pathOf(id));
      tell(`Revoked. ${many(deleted, 'key')} deleted.`);
      revoked();
    },
  });
}
