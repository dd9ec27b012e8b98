// The page that compares a folder with its past, and reverts it.

import { json } from './api.js';
import { confirm, field } from './dialogs.js';
import { button, el, keyText, linkTo, refill } from './dom.js';
import { count, many } from './format.js';
import { trail } from './keys.js';
import { pastOf, pastText } from './moment.js';
import { may } from './session.js';

const ROWS_MAX = 200;

/** The longest plan, as JSON. It has the old values, because the history may lose them meanwhile. */
const PLAN_CHARS_MAX = 64 << 20;

const OBSTACLES = {
  changed: 'it has changed since the comparison',
  lease_ended: 'its lease has ended',
  expired: 'its time to live is over',
  forbidden: 'you may not write it',
  too_large: 'it exceeds the limits of the server',
};

/** Fills the page and returns its title. */
export function undoPage(main, parameters, signal) {
  const prefix = parameters.get('prefix') ?? '';
  const result = el('section', { 'aria-label': 'Result', 'aria-live': 'polite' });
  const go = el('button', { class: 'button main' }, 'Compare');
  const form = el('form', { submit },
    field({ name: 'prefix', label: 'Folder', value: prefix, hint: 'It may have been deleted. Empty means all keys.' }),
    field({ name: 'since', label: 'Since', value: '10m', required: true,
      hint: 'A duration such as 10m, a time such as 14:05 or 2026-03-01 14:05, or a revision. '
        + "Revisions of etcd's API are higher by one than the console's; write them as etcd:4712." }),
    el('div', { class: 'actions' }, go));

  async function submit(event) {
    event.preventDefault();
    const given = Object.fromEntries(new FormData(form));
    go.disabled = true;
    refill(result, el('p', {}, 'Comparing…'));
    try {
      showPlan(result, await compare({ prefix: given.prefix, ...pastOf(given.since.trim()) }, signal));
    } catch (fault) {
      refill(result, el('p', { class: 'fault' }, fault.message));
    }
    go.disabled = false;
  }

  refill(main, trail(prefix), el('div', { class: 'head' }, el('h1', {}, 'Changes')), form, result);
  return 'Changes';
}

/** Reads the whole diff. Its pages are null if the user cannot revert it here. */
async function compare(query, signal) {
  const plan = { query, pages: may('write') ? [] : null, shown: [], deleted: 0, changed: 0, created: 0 };
  let chars = 0;
  let cursor = '';
  do {
    const page = await json('GET', 'diff', { query: { ...query, cursor, values: plan.pages !== null }, signal });
    for (const { key, kind, obstacle } of page.changes) {
      plan[kind] += 1;
      if (plan.shown.length < ROWS_MAX) {
        plan.shown.push({ key, kind, obstacle });
      }
    }
    chars += JSON.stringify(page.changes).length;
    plan.pages = chars > PLAN_CHARS_MAX ? null : plan.pages;
    plan.pages?.push(page.changes);
    cursor = page.next_cursor;
  } while (cursor);
  return plan;
}

function showPlan(result, plan) {
  const when = pastText(plan.query);
  const total = plan.deleted + plan.changed + plan.created;
  const summary = `${count(plan.deleted)} deleted, ${count(plan.changed)} changed, ${count(plan.created)} created`;
  const ask = () => confirm({
    title: `Revert to ${when}?`,
    text: [plan.query.prefix === '' ? 'All keys' : keyText(plan.query.prefix),
      `: ${summary}. Keys that have changed since the comparison are left alone.`],
    fields: [plan.created > 0 && { name: 'created', label: 'Keys that were created since', type: 'select',
      choices: [['remove', 'Remove them'], ['keep', 'Keep them']] }],
    yes: 'Write the old values',
    danger: true,
    act: ({ created }) => revert(result, plan.pages, created === 'keep'),
  });
  refill(result,
    el('div', { class: 'head' }, el('h2', {}, `Since ${when}: ${summary}`),
      total > 0 && plan.pages !== null && button('Revert…', ask, { look: 'danger' })),
    plan.pages === null && may('write')
      && el('p', { class: 'note' }, 'The old values are too large for the console. Use kvcli revert.'),
    rows(plan.shown, total));
}

/** Sends the pages. After a fault the user may send all of them again. */
async function revert(result, pages, keepsCreated) {
  const skipped = [];
  let reverted = 0;
  for (const page of pages) {
    const changes = page.filter((change) => !keepsCreated || change.old !== null);
    if (changes.length > 0) {
      const done = await json('POST', 'revert', { body: { changes }, patient: true });
      reverted += done.reverted;
      skipped.push(...done.skipped);
    }
  }
  refill(result,
    el('div', { class: 'head' }, el('h2', {}, `Reverted ${many(reverted, 'key')}, skipped ${count(skipped.length)}`)),
    rows(skipped.slice(0, ROWS_MAX), skipped.length));
}

function rows(changes, total) {
  return total > 0 && el('div', { class: 'card' },
    el('ul', { class: 'rows' }, changes.map(({ key, kind, obstacle }) => el('li', {},
      el('a', { href: linkTo('key', { key }) }, keyText(key),
        el('small', {}, [kind, OBSTACLES[obstacle]].filter(Boolean).join('; ')))))),
    total > changes.length
      && el('div', { class: 'end' }, `${count(total - changes.length)} more. kvcli diff lists all.`));
}
