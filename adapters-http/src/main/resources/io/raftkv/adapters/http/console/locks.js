// The page of all locks, with their holders and waiters.

import { json } from './api.js';
import { asText, fromBase64 } from './bytes.js';
import { el, icon, keyText, linkTo, refill } from './dom.js';
import { bytes as size, count, many } from './format.js';
import { leaseLink } from './leases.js';
import { fromField, toField } from './names.js';
import { PagedTable } from './table.js';

const PAGE = 50;
const PAUSE_MILLIS = 5_000;

/** The number of waiters that a row names, and of characters of a contender's value. */
const WAITERS_MAX = 5;
const VALUE_CHARS_MAX = 80;

/** Fills the page and returns its title. */
export function locksPage(main, parameters, signal) {
  const prefix = parameters.get('prefix') ?? '';
  const cursor = parameters.get('cursor') ?? '';
  const table = new PagedTable(['Lock', 'Holder', 'Token', 'Waiters, in their order'], false, async () => {
    const page = await json('GET', 'locks', { query: { prefix, limit: PAGE, cursor }, signal });
    return {
      rows: page.locks.map(row),
      summary: summary(page, cursor === ''),
      first: cursor !== '' && linkTo('locks', { prefix }),
      next: page.has_more && linkTo('locks', { prefix, cursor: page.next_cursor }),
    };
  });
  const search = el('input', {
    type: 'search', value: toField(prefix), placeholder: 'Names that begin with', 'aria-label': 'Names that begin with',
    autocomplete: 'off', spellcheck: 'false',
  });

  function filter(event) {
    event.preventDefault();
    location.hash = linkTo('locks', { prefix: fromField(search.value) });
  }

  refill(main,
    el('div', { class: 'head' }, el('h1', {}, 'Locks')),
    el('p', { class: 'quiet' }, 'Elections are locks, too. A holder loses its lock when its lease ends or is revoked.'),
    el('form', { class: 'tools', submit: filter },
      el('div', { class: 'search' }, icon('search'), search), el('button', { class: 'button' }, 'Filter')),
    table.node);
  table.follow(PAUSE_MILLIS, signal);
  return 'Locks';
}

function summary({ locks, has_more: hasMore }, isFirst) {
  if (hasMore && locks.length < PAGE) { // the server searches a limited number of keys for each page
    return `${many(locks.length, 'lock')} in this part of the keys. The next page searches on.`;
  }
  if (hasMore || !isFirst) {
    return `${many(locks.length, 'lock')} on this page`;
  }
  return locks.length === 0 ? 'Nobody holds a lock here that you may see.' : many(locks.length, 'lock');
}

function row({ name, holder, waiters, waiting }) {
  const named = waiters.slice(0, WAITERS_MAX);
  return el('tr', {},
    el('th', { scope: 'row' }, keyText(name)),
    el('td', { class: 'long' }, contender(holder)),
    el('td', { class: 'whole' }, String(holder.token)),
    el('td', { class: 'long' },
      waiting === 0 && el('span', { class: 'quiet' }, 'nobody'),
      named.length > 0 && el('ol', { class: 'queue' }, named.map((waiter) => el('li', {}, contender(waiter)))),
      waiting > named.length && el('small', {}, `and ${count(waiting - named.length)} more`)));
}

/** Shows the value by which a holder or waiter names itself, and its lease. */
function contender({ lease, value_base64: value }) {
  const bytes = fromBase64(value);
  const text = asText(bytes);
  const shown = text?.length > VALUE_CHARS_MAX ? `${text.slice(0, VALUE_CHARS_MAX)}…` : text;
  return el('div', { class: 'contender' },
    bytes.length > 0 && (text === null ? size(bytes.length) : keyText(shown)),
    el('small', {}, 'lease ', leaseLink(lease)));
}
