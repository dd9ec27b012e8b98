// The page that compares a folder with its past, reverts it, and undoes single changes.

import { json } from './api.js';
import { fromBase64 } from './bytes.js';
import { confirm, field, valuesOf } from './dialogs.js';
import { difference } from './diff.js';
import { button, el, keyText, linkTo, refill } from './dom.js';
import { count, many } from './format.js';
import { trail } from './keys.js';
import { pastOf, pastText, zonedTime } from './moment.js';
import { fromField, toField } from './names.js';
import { deletePlan, planOwner, savedPlans, savePlan, sendPages } from './plans.js';
import { recentSection } from './recent.js';
import { may } from './session.js';

const ROWS_MAX = 200;

/** The number of keys of an undo whose values are shown. */
const DIFFS_MAX = 20;

/** The longest plan, as JSON. It has the old values, because the history may lose them meanwhile. */
const PLAN_CHARS_MAX = 64 << 20;

const OBSTACLES = {
  changed: 'it has changed again since, so it stays',
  lock: 'it belongs to a lock, so it stays',
  lease_ended: 'its lease has ended',
  expired: 'its time to live is over',
  forbidden: 'you may not write it',
  too_large: 'it exceeds the limits of the server',
};

/** The obstacles that an admin can remove. The plan keeps the old values of such keys. */
const REMOVABLE = ['forbidden', 'too_large'];

/** Fills the page and returns its title. */
export function undoPage(main, parameters, signal) {
  const prefix = parameters.get('prefix') ?? '';
  const result = el('section', { 'aria-label': 'Result', 'aria-live': 'polite', tabindex: -1 });
  const unfinished = el('div', {});
  const recent = recentSection(compareWith, undo, signal);
  const showRecent = () => recent.show(fromField(valuesOf(form).prefix));
  const view = { result, unfinished, showRecent };
  const go = el('button', { class: 'button main' }, 'Compare');
  const form = el('form', { submit, input: withdraw },
    field({ name: 'prefix', label: 'Folder', value: toField(prefix), change: showRecent,
      hint: 'It may have been deleted. Empty means all keys.' }),
    field({ name: 'since', label: 'Since', value: '10m', required: true,
      hint: 'A duration such as 10m, a time such as 14:05 or 2026-03-01 14:05, or a revision. '
        + "Revisions of etcd's API are higher by one than the console's; write them as etcd:4712." }),
    field({ name: 'keep', label: 'Keys that were created since', type: 'select', change: withdraw,
      choices: [['false', 'Revert them too'], ['true', 'Keep them']],
      hint: 'These include keys that were deleted and then created anew.' }),
    el('div', { class: 'actions' }, go));

  let comparing = new AbortController();

  function compareWith(folder, before) {
    form.elements.prefix.value = toField(folder);
    form.elements.since.value = before;
    form.requestSubmit();
    result.focus();
  }

  /** A plan must do what the form shows, so any input ends it. */
  function withdraw() {
    comparing.abort();
    go.disabled = false;
    refill(result);
  }

  function undo(folder, { ids, time }) {
    result.focus();
    preview(async (wanted) => {
      const plan = await compare(folder, ids.map((change) => ({ prefix: folder, change })), wanted);
      const when = `before the change of ${zonedTime(time)}`;
      return { ...plan, when, heading: `The change of ${zonedTime(time)}`, question: 'Undo this change?',
        verb: 'Undo…', others: 'Later changes are kept.' };
    });
  }

  function submit(event) {
    event.preventDefault();
    const given = valuesOf(form);
    preview(async (wanted) => {
      const past = pastOf(given.since.trim(), Date.parse((await json('GET', 'time')).time));
      const query = { prefix: fromField(given.prefix), keep_created: given.keep, ...past };
      const when = pastText(query);
      return { ...await compare(query.prefix, [query], wanted), when, heading: `Since ${when}`, question: `Revert to ${when}?`,
        verb: 'Revert…', others: `Keys that were created since are ${given.keep === 'true' ? 'kept' : 'reverted too'}.` };
    });
  }

  async function preview(makePlan) {
    comparing.abort();
    comparing = new AbortController();
    const wanted = AbortSignal.any([signal, comparing.signal]);
    go.disabled = true;
    refill(result, el('p', {}, 'Comparing…'));
    try {
      const plan = await makePlan(wanted);
      wanted.throwIfAborted();
      showPlan(view, plan);
    } catch (fault) {
      if (wanted.aborted) {
        return;
      }
      refill(result, el('p', { class: 'fault' }, fault.message));
    }
    go.disabled = false;
  }

  refill(main, trail(prefix), el('div', { class: 'head' }, el('h1', {}, 'Changes')), unfinished, form, result, recent.node);
  showRecent();
  if (may('write')) {
    showUnfinished(view);
  }
  return 'Changes';
}

/** Reads the whole diff of each query. Its pages are null if the user cannot revert it here. */
async function compare(prefix, queries, signal) {
  const plan = { prefix, pages: may('write') ? [] : null, removed: [], conflicts: [], rest: [], deleted: 0, changed: 0, created: 0 };
  plan.owner = plan.pages && await planOwner();
  let chars = 0;
  for (const query of queries) {
    let cursor = '';
    do {
      const values = plan.pages !== null || ('change' in query && plan.rest.length < DIFFS_MAX);
      const page = await json('GET', 'diff', { query: { ...query, cursor, values }, signal });
      page.changes.forEach((change) => note(plan, change));
      const changes = page.changes.map((change) => ({ ...change, new: undefined }));
      chars += JSON.stringify(changes).length;
      plan.pages = chars > PLAN_CHARS_MAX ? null : plan.pages;
      plan.pages?.push(changes);
      cursor = page.next_cursor;
    } while (cursor);
  }
  return plan;
}

/** Counts a change, and keeps it for the list that it belongs to. */
function note(plan, change) {
  const { key, kind, obstacle } = change;
  const rows = obstacle ? plan.conflicts : (kind === 'created' ? plan.removed : plan.rest);
  plan[kind] += 1;
  if (rows.length < ROWS_MAX) {
    rows.push(rows.length < DIFFS_MAX && !obstacle && 'new' in change ? change : { key, kind, obstacle });
  }
}

function showPlan(view, plan) {
  let saved = null;
  const total = plan.deleted + plan.changed + plan.created;
  const summary = `${count(plan.deleted)} deleted, ${count(plan.changed)} changed, ${count(plan.created)} created`;
  const ask = () => confirm({
    title: plan.question,
    text: [plan.prefix === '' ? 'All keys' : keyText(plan.prefix), `: ${summary}. ${plan.others}`,
      plan.removed.length > 0 && ' The created keys will be deleted.',
      ' Keys that have changed since the comparison are left alone.'],
    yes: 'Write the old values',
    danger: true,
    act: async () => {
      saved ??= await savePlan(plan.owner, plan.prefix, plan.when, plan.pages.filter((page) => page.length > 0));
      await revert(view, saved);
    },
  });
  refill(view.result,
    el('div', { class: 'head' }, el('h2', {}, `${plan.heading}: ${summary}`),
      total > 0 && plan.pages !== null && button(plan.verb, ask, { look: 'danger' })),
    plan.pages === null && may('write')
      && el('p', { class: 'note' }, 'The old values are too large for the console. Use kvcli revert or kvcli undo.'),
    rows([...plan.removed, ...plan.conflicts, ...plan.rest], total));
}

async function showUnfinished(view) {
  try {
    refill(view.unfinished, (await savedPlans(await planOwner())).map((plan) => unfinishedNote(view, plan)));
  } catch (fault) {
    refill(view.unfinished, el('p', { class: 'fault' }, `Unfinished reverts cannot be listed. ${fault.message}`));
  }
}

function unfinishedNote(view, plan) {
  const resume = () => confirm({
    title: `Continue the revert to ${plan.when}?`,
    text: 'Keys that have changed since its comparison are left alone.',
    yes: 'Write the old values',
    danger: true,
    act: () => revert(view, plan),
  });
  const abandon = () => confirm({
    title: 'Give up the revert?',
    text: 'This browser may have the last copy of the old values. The keys that were written stay.',
    yes: 'Delete the old values',
    danger: true,
    act: async () => {
      await deletePlan(plan);
      refill(view.result);
      await showUnfinished(view);
    },
  });
  return el('div', { class: 'note' },
    el('p', {}, 'The revert of ', plan.prefix === '' ? 'all keys' : keyText(plan.prefix), ` to ${plan.when} is unfinished.`),
    el('div', { class: 'actions' }, button('Continue…', resume), button('Give up…', abandon)));
}

/** Sends the pages that a saved plan still has. */
async function revert(view, plan) {
  const skipped = [];
  let reverted = 0;
  if (await planOwner() !== plan.owner) {
    throw new Error('The store or the user has changed since the comparison. Compare again.');
  }
  await sendPages(plan, async (changes) => {
    const done = await json('POST', 'revert', { body: { changes }, patient: true });
    reverted += done.reverted;
    skipped.push(...done.skipped);
    return !done.skipped.some(({ obstacle }) => REMOVABLE.includes(obstacle));
  }).finally(() => showUnfinished(view));
  view.showRecent();
  refill(view.result,
    el('div', { class: 'head' }, el('h2', {}, `Reverted ${many(reverted, 'key')}, skipped ${count(skipped.length)}`)),
    rows(skipped.slice(0, ROWS_MAX), skipped.length));
}

function rows(changes, total) {
  return total > 0 && el('div', { class: 'card' },
    el('ul', { class: 'rows' }, changes.map(row)),
    total > changes.length
      && el('div', { class: 'end' }, `${count(total - changes.length)} more. kvcli diff and kvcli undo --dry-run list all.`));
}

function row(change) {
  const { key, kind, obstacle } = change;
  const effect = OBSTACLES[obstacle] ?? (kind === 'created' && 'will be deleted');
  const bytes = (version) => fromBase64(version?.value_base64 ?? '');
  return el('li', {},
    el('a', { href: linkTo('key', { key }) }, keyText(key), el('small', {}, [kind, effect].filter(Boolean).join('; '))),
    'new' in change && difference(bytes(change.new), bytes(change.old)));
}
