// The page that lists the changes of a folder, undoes one of them, and reverts the folder to its past.

import { json } from './api.js';
import { beginChange, undoLink } from './change.js';
import { changedKeys } from './changed-keys.js';
import { confirm, field, valuesOf } from './dialogs.js';
import { button, el, keyText, refill } from './dom.js';
import { count, many } from './format.js';
import { trail } from './keys.js';
import { pastOf, pastText, zonedTime } from './moment.js';
import { fromField, toField } from './names.js';
import { deletePlan, describePlan, planOwner, savedPlans, savePlan, sendPages } from './plans.js';
import { recentSection } from './recent.js';
import { may } from './session.js';

const ROWS_MAX = 200;

/** The number of keys of a plan whose values are shown. */
const DIFFS_MAX = 20;

/** The longest plan, as JSON. It has the old values, because the history may lose them meanwhile. */
const PLAN_CHARS_MAX = 64 << 20;

/** The obstacles that an admin can remove. The plan keeps the old values of such keys. */
const REMOVABLE = ['forbidden', 'too_large'];

/** Fills the page and returns its title. */
export function undoPage(main, parameters, signal) {
  const prefix = parameters.get('prefix') ?? '';
  const result = el('section', { 'aria-label': 'Result', 'aria-live': 'polite', tabindex: -1 });
  const unfinished = el('div', {});
  const recent = recentSection(compareWith, undo, signal);
  const folderField = field({ name: 'prefix', label: 'Folder', value: toField(prefix), placeholder: 'All keys',
    input: withdraw, change: () => showRecent() });
  const folderInput = folderField.querySelector('input');
  const showRecent = () => recent.show(fromField(folderInput.value));
  const view = { result, unfinished, showRecent };
  const go = el('button', { class: 'button main' }, 'Compare');
  const form = el('form', { class: 'card padded', hidden: true, submit, input: withdraw },
    field({ name: 'since', label: 'Since', value: '10m', required: true,
      hint: 'A duration such as 10m, a time such as 14:05 or 2026-03-01 14:05, or a revision. '
        + "Revisions of etcd's API are higher by one than the console's; write them as etcd:4712." }),
    field({ name: 'keep', label: 'Keys that were created since', type: 'select', change: withdraw,
      choices: [['false', 'Revert them too'], ['true', 'Keep them']],
      hint: 'These include keys that were deleted and then created anew.' }),
    el('div', { class: 'actions' }, go));

  let comparing = new AbortController();

  const opener = button('Go back to an earlier time…', () => showForm(form.hidden), { 'aria-expanded': 'false' });

  function showForm(isShown) {
    form.hidden = !isShown;
    opener.setAttribute('aria-expanded', String(isShown));
  }

  function compareWith(folder, before) {
    folderInput.value = toField(folder);
    form.elements.since.value = before;
    showForm(true);
    form.requestSubmit();
    result.focus();
  }

  /** A plan must do what the form shows, so any input ends it. */
  function withdraw() {
    comparing.abort();
    go.disabled = false;
    refill(result);
  }

  function undo(folder, change) {
    showForm(false);
    result.focus();
    preview((wanted) => planUndo(folder, change, wanted));
  }

  function submit(event) {
    event.preventDefault();
    const given = valuesOf(form);
    preview(async (wanted) => {
      const past = pastOf(given.since.trim(), Date.parse((await json('GET', 'time')).time));
      const query = { prefix: fromField(folderInput.value), keep_created: given.keep, ...past };
      const when = pastText(query);
      return { ...await compare(query, wanted), when, heading: `Revert to ${when}`, question: `Revert to ${when}?`,
        message: `revert to ${query.since ?? query.revision}`,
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

  refill(main, prefix !== '' && trail(prefix), el('div', { class: 'head' }, el('h1', {}, 'Changes'), opener),
    el('div', { class: 'tools filters' }, folderField, recent.filter), unfinished, form, result, recent.node);
  showRecent();
  if (may('write')) {
    showUnfinished(view);
  }
  if (parameters.has('change')) {
    undo(prefix, { id: parameters.get('change') });
  }
  return 'Changes';
}

/** Makes the plan that undoes a row of the list, of which only the id is needed. */
async function planUndo(prefix, { id }, signal) {
  const rowOf = async (folder) => (await json('GET', 'changes', { query: { prefix: folder, by: 'change', change: id }, signal })).changes[0];
  const row = await rowOf(prefix);
  if (row === undefined) {
    throw new Error('The history has no such change. It may have written nothing, or it is too old.');
  }
  const keysOf = ({ written, deleted }) => written + deleted;
  const outside = prefix === '' ? 0 : keysOf(await rowOf('') ?? row) - keysOf(row);
  const plan = await compare({ prefix, change: id }, signal);
  const warnings = [
    plan.isIncomplete && 'The history may have dropped the first writes of this change. They cannot be undone.',
    outside > 0 && `The change has also written ${many(outside, 'key')} outside of this folder, which this undo leaves.`,
    row.change === undefined && (keysOf(row) > 1 || id.includes(':'))
      && 'This write has no change id. If it was one step of a larger command, the other steps have rows of their own.',
  ];
  return { ...plan, warnings, when: `before the change of ${zonedTime(row.time)}`, message: `undo ${id}`,
    heading: `Undo the change of ${zonedTime(row.time)}`, question: 'Undo this change?', verb: 'Undo…', others: 'Later changes are kept.' };
}

/** Reads a whole diff. Its pages are null if the user cannot revert it here. */
async function compare(query, signal) {
  const plan = { prefix: query.prefix, pages: may('write') ? [] : null, removed: [], conflicts: [], rest: [], warnings: [],
    deleted: 0, changed: 0, created: 0 };
  plan.owner = plan.pages && await planOwner();
  let chars = 0;
  let cursor = '';
  do {
    const wantsDiffs = plan.rest.length < DIFFS_MAX || plan.removed.length < DIFFS_MAX;
    const values = plan.pages !== null || wantsDiffs;
    const page = await json('GET', 'diff', { query: { ...query, cursor, values, new_values: wantsDiffs }, signal });
    page.changes.forEach((change) => note(plan, change));
    const changes = page.changes.map((change) => ({ ...change, new: undefined }));
    chars += JSON.stringify(changes).length;
    plan.pages = chars > PLAN_CHARS_MAX ? null : plan.pages;
    plan.pages?.push(changes);
    plan.isIncomplete ||= page.incomplete;
    cursor = page.next_cursor;
  } while (cursor);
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
  const summary = `${count(plan.deleted)} to restore, ${count(plan.changed)} to reset, ${count(plan.created)} to remove`;
  const ask = () => confirm({
    title: plan.question,
    text: [plan.prefix === '' ? 'All keys' : keyText(plan.prefix), `: ${summary}. ${plan.others}`,
      plan.removed.length > 0 && ' The created keys will be deleted.',
      ' Keys that have changed since the comparison are left alone.'],
    yes: 'Write the old values',
    danger: true,
    stoppable: true,
    act: async (_, work) => {
      const pages = plan.pages.filter((page) => page.length > 0);
      saved ??= await savePlan(plan.owner, plan.prefix, plan.when, pages, await beginChange(plan.message));
      await revert(view, saved, work);
    },
  });
  refill(view.result, el('div', { class: 'preview' },
    el('div', { class: 'head' }, el('h2', {}, `Preview: ${plan.heading}`),
      button('Close', () => refill(view.result)),
      total > 0 && plan.pages !== null && button(plan.verb, ask, { look: 'danger' })),
    el('p', {}, `${summary}. `, total > 0 ? 'Nothing is written yet.' : 'The keys have their old values already.'),
    plan.warnings.map((warning) => warning && el('p', { class: 'note' }, warning)),
    plan.pages === null && may('write')
      && el('p', { class: 'note' }, 'The old values are too large for the console. Use kvcli revert or kvcli undo.'),
    changedKeys([...plan.removed, ...plan.conflicts, ...plan.rest], total, true)));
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
    stoppable: true,
    act: (_, work) => revert(view, plan, work),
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

/** Sends the pages that a saved plan still has, until the signal aborts. */
async function revert(view, plan, { signal, report }) {
  const skipped = [];
  let reverted = 0;
  if (await planOwner() !== plan.owner) {
    throw new Error('The store or the user has changed since the comparison. Compare again.');
  }
  const { change, keys } = await describePlan(plan);
  report(0, keys);
  await sendPages(plan, signal, async (changes) => {
    const done = await json('POST', 'revert', { body: { changes }, patient: true, change });
    reverted += done.reverted;
    skipped.push(...done.skipped);
    report(reverted + skipped.length, keys);
    return !done.skipped.some(({ obstacle }) => REMOVABLE.includes(obstacle));
  }).finally(() => showUnfinished(view));
  view.showRecent();
  const stopped = reverted + skipped.length < keys && signal.aborted ? ', and stopped' : '';
  refill(view.result,
    el('div', { class: 'head' }, el('h2', {}, `Reverted ${many(reverted, 'key')}, skipped ${count(skipped.length)}${stopped}`),
      reverted > 0 && undoLink(change)),
    changedKeys(skipped.slice(0, ROWS_MAX), skipped.length, true));
}
