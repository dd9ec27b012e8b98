// The page that imports a file: it reads the file, shows the server's plan, and asks.

import { isLeft } from './api.js';
import { asLatin1 } from './bytes.js';
import { beginChange, undoLink } from './change.js';
import { changedKeys, IMPORTED } from './changed-keys.js';
import { isExport, parseConfiguration } from './configuration.js';
import { field, tell } from './dialogs.js';
import { button, el, keyText, linkTo, refill } from './dom.js';
import { count, many } from './format.js';
import { trail } from './keys.js';
import { fromField, nameBytes, toField } from './names.js';
import { readPlan, verdictOf, writeStep } from './plan.js';
import { BadLine, parse } from './records.js';
import { isInDoubt } from './retry.js';
import { keep } from './unsaved.js';

/** The most characters of a key in a message, and of a plan as JSON. */
const KEY_CHARS_MAX = 300;
const PLAN_CHARS_MAX = 400 << 20;

/** Fills the page and returns its title. */
export function importPage(main, parameters, signal) {
  const prefix = parameters.get('prefix') ?? '';
  const outcome = el('div', { role: 'status' });
  const preview = el('div', {});
  const chooser = field({
    name: 'file', label: 'File', type: 'file', change: read,
    hint: 'The keys of .properties, .env, YAML, JSON or Consul\'s export go into this folder, and so do those of a file '
      + 'from Export. Times to live start again.',
  });
  const others = field({
    name: 'others', label: 'Other keys of this folder', type: 'select', change: () => check(),
    choices: [['keep', 'Keep them'], ['delete', 'Delete them, so that the folder equals the file']],
  });
  const origin = field({
    name: 'origin', label: 'Folder in the file', change: () => check(),
    hint: 'The file is from another folder. This beginning of its keys is replaced by the folder that you import into.',
  });
  const [input, othersInput, originInput] = [chooser, others, origin].map((each) => each.querySelector('[name]'));
  const controls = el('div', { class: 'card padded' }, chooser, prefix !== '' && others);
  let source = null;

  async function guarded(step) {
    controls.inert = true;
    refill(preview);
    refill(outcome, el('p', { class: 'quiet' }, 'Checking the file…'));
    try {
      await step();
    } catch (fault) {
      if (!isLeft(fault)) {
        refill(outcome, el('p', { class: 'verdict bad' }, 'Nothing was written. ',
          fault instanceof BadLine && ['The fault is in ', placeOf(fault), '. '],
          fault.status === 413 ? 'A value is far larger than performance.max_request_size.' : fault.message));
      }
      input.value = ''; // otherwise the browser would not report the corrected file as a change
    } finally {
      controls.inert = false;
    }
  }

  async function read() {
    const [file] = input.files;
    if (file === undefined) {
      return;
    }
    source = null;
    origin.remove();
    await guarded(async () => {
      const wasExported = await isExport(file);
      const { records, losses = [] } = wasExported ? { records: await parse(file) } : await parseConfiguration(file, signal);
      if (records.length === 0) {
        throw new Error('The file has no keys.');
      }
      records.sort((one, other) => (one.id < other.id ? -1 : 1));
      const isOfOther = wasExported && records.some(({ key }) => !key.startsWith(prefix));
      originInput.value = toField(isOfOther ? commonFolder(records[0].key, records.at(-1).key) : wasExported ? prefix : '');
      if (isOfOther) {
        controls.append(origin);
      }
      source = { name: file.name, records, losses };
    });
    await check();
  }

  function check(options = {}) {
    return source && guarded(async () => {
      const target = { prefix, entries: entriesOf(source.records, fromField(originInput.value), prefix),
        delete: othersInput.value === 'delete', ...options };
      const plan = await readPlan(target, PLAN_CHARS_MAX, signal);
      if (plan.steps === null) {
        throw new Error('The old and new values are too large for the console. Use kvcli import.');
      }
      refill(outcome, !plan.last.refusal && el('p', {}, keyText(source.name), ' is sound. Nothing is written yet.'),
        source.losses.map((loss) => el('p', { class: 'note' }, loss)),
        plan.last.partly_readable && el('p', { class: 'note' }, 'Your rights cover only a part of the folder. Keys that you may not read stay.'),
        verdictOf(plan, (more) => check({ ...options, ...more })));
      new Import(target, plan, source.name, signal, { controls, input, outcome, preview, check: () => check(options) }).ask();
    });
  }

  refill(main, trail(prefix), el('div', { class: 'head' }, el('h1', {}, 'Import')), controls, outcome, preview);
  return 'Import';
}

/** Returns the folder that has both keys. */
function commonFolder(first, last) {
  let end = 0;
  while (end < first.length && first[end] === last[end]) {
    end += 1;
  }
  return first.slice(0, end).replace(/[^/]*$/, '');
}

/** Returns the records as the planner takes them, with one folder in the place of another. */
function entriesOf(records, from, to) {
  const [old, wanted] = [from, to].map((folder) => asLatin1(nameBytes(folder)));
  return records.map((record) => {
    if (!record.id.startsWith(old)) {
      throw new BadLine(record, 'The key is outside of the folder in the file.');
    }
    return { ...record.fields, key_base64: btoa(wanted + record.id.slice(old.length)) };
  });
}

function placeOf({ line, key }) {
  const shown = key?.length > KEY_CHARS_MAX ? `${key.slice(0, KEY_CHARS_MAX)}…` : key;
  return el('span', {}, `line ${count(line)}`, key !== null && [', key ', keyText(shown)]);
}

/** The import of a file that has a plan. */
class Import {
  #target;
  #plan;
  #name;
  #signal;
  #page;
  #folder;
  #change;
  #sent = 0;
  #done = { create: 0, change: 0, delete: 0 };

  constructor(target, plan, name, signal, page) {
    this.#target = target;
    this.#plan = plan;
    this.#name = name;
    this.#signal = signal;
    this.#page = page;
    this.#folder = linkTo('keys', { prefix: target.prefix });
  }

  ask() {
    const { keys, last: { totals, refusal, steps } } = this.#plan;
    const fact = (words, value) => el('div', {}, el('dt', {}, words), el('dd', {}, count(value)));
    const words = `Import ${many(totals.create + totals.change, 'key')}${totals.delete > 0 ? `, delete ${count(totals.delete)}` : ''}`;
    const rank = ({ action }) => ['create', 'change', 'delete', 'skip'].indexOf(action);
    refill(this.#page.preview,
      el('dl', { class: 'facts' },
        fact('To create', totals.create), fact('To overwrite', totals.change), fact('To delete', totals.delete),
        fact('Unchanged', totals.unchanged)),
      steps > 1 && !refusal && el('p', { class: 'note' }, `This is too large for one transaction, so readers can see each of its ${count(steps)} steps.`),
      el('div', { class: 'actions' },
        steps > 0 && !refusal && button(words, () => this.#run(), { look: totals.delete > 0 ? 'danger' : 'main' }),
        el('a', { class: 'button', href: this.#folder }, 'Cancel')),
      changedKeys(keys.toSorted((one, other) => rank(other) - rank(one)), keys.length, IMPORTED));
  }

  async #run() {
    const { controls, input, outcome, preview } = this.#page;
    const progress = el('progress', { max: this.#plan.steps.length, value: this.#sent, 'aria-label': 'Steps written' });
    const stop = new AbortController();
    const stopped = AbortSignal.any([this.#signal, stop.signal]);
    controls.inert = true;
    input.value = '';
    refill(outcome, el('p', {}, 'Importing… The import stops if you leave this page.'));
    refill(preview, progress, el('div', { class: 'actions' }, button('Stop', () => stop.abort())));
    keep(progress);
    let fault = null;
    try {
      if (this.#change === undefined) {
        await this.#requireUnchanged();
        this.#change = await beginChange(`import ${this.#name}`);
      }
      for (; this.#sent < this.#plan.steps.length && !stopped.aborted; progress.value = ++this.#sent) {
        await this.#write(this.#plan.steps[this.#sent], stopped);
      }
    } catch (refused) {
      fault = refused;
    }
    controls.inert = false;
    this.#report(fault);
  }

  /** The steps have conditions for their own keys. This also notices new keys in the folder. */
  async #requireUnchanged() {
    const plan = await readPlan({ ...this.#target, if_state: this.#plan.last.state }, PLAN_CHARS_MAX, this.#signal);
    if (plan.last.refusal) {
      throw new Conflict(plan.last.refusal.code === 'store_changed'
        ? 'Somebody has written to these keys since the preview.' : `The server refuses it now: ${plan.last.refusal.error}.`);
    }
    this.#plan = plan;
  }

  async #write(step, signal) {
    const [skipped] = (await writeStep(step, this.#change, signal)).skipped;
    if (skipped) {
      throw new Conflict(`The key ${skipped.key} cannot be written: ${skipped.reason}.`);
    }
    step.changes.filter(({ action }) => action in this.#done).forEach(({ action }) => (this.#done[action] += 1));
  }

  /** Shows the counts that the server has confirmed. */
  #report(fault) {
    const { create, change, delete: deleted } = this.#done;
    const counts = `${count(create)} created, ${count(change)} overwritten, ${count(deleted)} deleted.`;
    const isDone = fault === null && this.#sent === this.#plan.steps.length;
    const isUnsure = fault !== null && this.#change !== undefined && !(fault instanceof Conflict) && isInDoubt(fault);
    const words = isDone ? [`Imported ${many(create + change, 'key')}: ${counts}`] : [
      `The import has stopped. ${fault?.message ?? (this.#signal.aborted ? 'You have left its page.' : 'You have stopped it.')} `,
      this.#sent === 0 && !isUnsure ? 'Nothing was written.' : `The server has confirmed: ${counts}`,
      isUnsure && ' The next step may have been written, too.',
    ];
    const undo = (this.#sent > 0 || isUnsure) && undoLink(this.#change);
    if (this.#signal.aborted) {
      tell(el('span', {}, words), { fault: !isDone, offer: undo });
      return;
    }
    const show = el('a', { class: 'button', href: this.#folder }, 'Show the keys');
    const next = fault instanceof Conflict
      ? button('Check again', this.#page.check, { look: 'main' }) : button('Continue from there', () => this.#run(), { look: 'main' });
    refill(this.#page.outcome, el('p', { class: isDone ? 'verdict good' : 'verdict bad' }, words));
    refill(this.#page.preview, el('div', { class: 'actions' }, !isDone && next, show, undo));
    keep(isDone ? null : show); // a new sign-in must not replace the report
    show.focus();
  }
}

/** A fault after which only a new plan can go on. */
class Conflict extends Error {}
