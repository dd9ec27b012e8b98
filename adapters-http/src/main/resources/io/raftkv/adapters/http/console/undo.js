// The page that lists the changes of a folder, undoes one of them, and reverts the folder to its past.

import { json } from './api.js';
import { beginChange, undoLink } from './change.js';
import { changedKeys, UNDONE } from './changed-keys.js';
import { confirm, field, valuesOf } from './dialogs.js';
import { button, el, keyText, refill } from './dom.js';
import { count, many } from './format.js';
import { trail } from './keys.js';
import { pastOf, pastText, zonedTime } from './moment.js';
import { fromField, toField } from './names.js';
import { readPlan, verdictOf, writeStep } from './plan.js';
import { deletePlan, describePlan, planOwner, savedPlans, savePlan, sendPages } from './plans.js';
import { recentSection } from './recent.js';
import { may } from './session.js';

/** The longest plan, as JSON. It has the old values, because the history may lose them meanwhile. */
const PLAN_CHARS_MAX = 64 << 20;

/** The obstacles that an admin can remove. The plan keeps the old values of such keys. */
const REMOVABLE = ['forbidden', 'too_large'];

/** Fills the page and returns its title. */
export function undoPage(main, parameters, signal) {
  const prefix = folderOf(parameters.get('prefix') ?? '');
  const result = el('section', { 'aria-label': 'Result', 'aria-live': 'polite', tabindex: -1 });
  const unfinished = el('div', {});
  const recent = recentSection(compareWith, undo, signal);
  const folderField = field({ name: 'prefix', label: 'Folder', value: toField(prefix), placeholder: 'All keys',
    input: withdraw, change: () => showRecent() });
  const folderInput = folderField.querySelector('input');
  const chosenFolder = () => {
    folderInput.value = folderOf(folderInput.value);
    return fromField(folderInput.value);
  };
  const showRecent = () => recent.show(chosenFolder());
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
    preview((options, wanted) => planUndo(folder, change, options, wanted));
  }

  function submit(event) {
    event.preventDefault();
    const given = valuesOf(form);
    preview(async (options, wanted) => {
      const past = pastOf(given.since.trim(), Date.parse((await json('GET', 'time')).time));
      const query = { prefix: chosenFolder(), keep_created: given.keep === 'true', ...past, ...options };
      const when = pastText(query);
      return { ...await compare(query, wanted), when, heading: `Revert to ${when}`, question: `Revert to ${when}?`,
        message: `revert to ${query.since ?? query.revision}`,
        verb: 'Revert…', others: `Keys that were created since are ${given.keep === 'true' ? 'kept' : 'reverted too'}.` };
    });
  }

  async function preview(makePlan, options = {}) {
    comparing.abort();
    comparing = new AbortController();
    const wanted = AbortSignal.any([signal, comparing.signal]);
    go.disabled = true;
    refill(result, el('p', {}, 'Comparing…'));
    try {
      const plan = await makePlan(options, wanted);
      wanted.throwIfAborted();
      showPlan(view, plan, (more) => preview(makePlan, { ...options, ...more }));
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

/** Returns a folder's name with its slash, as kvcli does. Otherwise r would also take rx/out. */
function folderOf(text) {
  return /[\p{L}\p{N}]$/u.test(text) ? `${text}/` : text;
}

/** Makes the plan that undoes a row of the list, of which only the id is needed. */
async function planUndo(prefix, { id }, options, signal) {
  const [row] = (await json('GET', 'changes', { query: { prefix, by: 'change', change: id }, signal })).changes;
  if (row === undefined) {
    throw new Error('The history has no such change. It may have written nothing, or it is too old.');
  }
  const within = await compare({ prefix, change: id, ...options }, signal);
  const isHalf = within.last.refusal?.code === 'half_of_rename';
  const plan = isHalf ? await compare({ prefix: '', change: id, ...options }, signal) : within;
  const { incomplete, keys_outside: outside, may_be_step: mayBeStep } = plan.first;
  const warnings = [
    isHalf && 'The change has also deleted keys outside of this folder, as a rename does. So this undo takes all its keys.',
    incomplete && 'The history may have dropped the first writes of this change. They cannot be undone.',
    outside > 0 && `The change has also written ${many(outside, 'key')} outside of this folder, which this undo leaves.`,
    mayBeStep && 'This write has no change id. If it was one step of a larger command, the other steps have rows of their own.',
  ];
  return { ...plan, warnings, when: `before the change of ${zonedTime(row.time)}`, message: `undo ${id}`,
    heading: `Undo the change of ${zonedTime(row.time)}`, question: 'Undo this change?', verb: 'Undo…', others: 'Later changes are kept.' };
}

/** Reads a whole plan. It has no owner if the user cannot write it. */
async function compare(target, signal) {
  const owner = may('write') && await planOwner();
  return { ...await readPlan({ ...target, compare_only: !owner }, PLAN_CHARS_MAX, signal), prefix: target.prefix, owner, warnings: [] };
}

function showPlan(view, plan, again) {
  let saved = null;
  const { create, change, delete: removed, skip, left_out: leftOut } = plan.last.totals;
  const writes = create + change + removed;
  const summary = `${count(create)} to restore, ${count(change)} to reset, ${count(removed)} to remove, ${count(skip)} to skip`;
  const ask = () => confirm({
    title: plan.question,
    text: [plan.prefix === '' ? 'All keys' : keyText(plan.prefix), `: ${summary}. ${plan.others}`,
      removed > 0 && ' The created keys will be deleted.',
      ' Keys that have changed since the comparison are left alone.'],
    yes: 'Write the old values',
    danger: true,
    stoppable: true,
    act: async (_, work) => {
      saved ??= await savePlan(plan.owner, plan.prefix, plan.when, plan.steps, await beginChange(plan.message));
      await revert(view, saved, work, plan.keys.filter(({ action }) => action === 'skip'));
    },
  });
  const rank = ({ action }) => ['skip', 'delete'].indexOf(action);
  refill(view.result, el('div', { class: 'preview' },
    el('div', { class: 'head' }, el('h2', {}, `Preview: ${plan.heading}`),
      button('Close', () => refill(view.result)),
      writes > 0 && plan.owner && plan.steps !== null && !plan.last.refusal && button(plan.verb, ask, { look: 'danger' })),
    el('p', {}, `${summary}. `, writes + skip > 0 || plan.last.refusal ? 'Nothing is written yet.' : 'The keys have their old values already.'),
    plan.warnings.map((warning) => warning && el('p', { class: 'note' }, warning)),
    verdictOf(plan, again),
    plan.steps === null && el('p', { class: 'note' }, 'The old values are too large for the console. Use kvcli revert or kvcli undo.'),
    changedKeys(plan.keys.toSorted((one, other) => rank(other) - rank(one)), writes + skip + leftOut, UNDONE)));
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
    act: (_, work) => revert(view, plan, work, []),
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

/** Sends the steps that a saved plan still has, until the signal aborts. The preview has skipped some keys already. */
async function revert(view, plan, { signal, report }, previewed) {
  const skipped = [...previewed];
  let reverted = 0;
  if (await planOwner() !== plan.owner) {
    throw new Error('The store or the user has changed since the comparison. Compare again.');
  }
  const { change, keys } = await describePlan(plan);
  const sent = () => reverted + skipped.length - previewed.length;
  report(0, keys);
  await sendPages(plan, signal, async (step) => {
    const done = await writeStep(step, change, signal);
    if (step.atomic && done.skipped.length > 0) {
      const isUntouched = reverted === 0 && step.changes[0].step === 1;
      if (isUntouched) {
        await deletePlan(plan);
      }
      const [{ key, reason }] = done.skipped;
      throw new Error(`The key ${key} cannot be written: ${reason}. ${isUntouched ? 'Nothing was written, so' : 'Give up this undo, and then'} undo the change anew.`);
    }
    reverted += done.reverted;
    skipped.push(...done.skipped);
    report(sent(), keys);
    return !done.skipped.some(({ obstacle }) => REMOVABLE.includes(obstacle));
  }).finally(() => showUnfinished(view));
  view.showRecent();
  const stopped = sent() < keys && signal.aborted ? ', and stopped' : '';
  refill(view.result,
    el('div', { class: 'head' }, el('h2', {}, `Reverted ${many(reverted, 'key')}, skipped ${count(skipped.length)}${stopped}`),
      reverted > 0 && undoLink(change)),
    changedKeys(skipped, skipped.length, UNDONE));
}
