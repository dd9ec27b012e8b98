// The page that imports a file: it checks the file, shows the effect, and asks.

import { isLeft } from './api.js';
import { beginChange, undoLink } from './change.js';
import { isExport, parseConfiguration } from './configuration.js';
import { field, tell } from './dialogs.js';
import { difference } from './diff.js';
import { button, el, icon, keyText, linkTo, refill } from './dom.js';
import { bytes as size, count, many } from './format.js';
import { compare, plan, send } from './import-plan.js';
import { trail } from './keys.js';
import { BadLine, bytesOf, parse } from './records.js';
import { keep } from './unsaved.js';

/** The most keys in each list of the preview, and the most characters of a key in a message. */
const LISTED_MAX = 100;
const KEY_CHARS_MAX = 300;

/** Fills the page and returns its title. */
export function importPage(main, parameters, signal) {
  const prefix = parameters.get('prefix') ?? '';
  const outcome = el('div', { role: 'status' });
  const preview = el('div', {});
  const chooser = field({
    name: 'file', label: 'File', type: 'file', change: check,
    hint: 'The keys of .properties, .env, YAML, JSON or Consul\'s export go into this folder. '
      + 'Those of a file from Export keep their whole names, and times to live start again.',
  });
  const input = chooser.querySelector('input');

  async function check() {
    const [file] = input.files;
    if (file === undefined) {
      return;
    }
    input.disabled = true;
    refill(preview);
    refill(outcome, el('p', { class: 'quiet' }, 'Checking the file…'));
    try {
      const wasExported = await isExport(file);
      const { records, losses = [] } = wasExported ? { records: await parse(file) } : await parseConfiguration(file, prefix, signal);
      if (records.length === 0) {
        throw new Error('The file has no keys.');
      }
      const planned = await plan(records, prefix, signal);
      if (!wasExported) {
        await compare(records, signal);
      }
      refill(outcome, el('p', {}, keyText(file.name), ' is sound. Nothing is written yet.'),
        losses.map((loss) => el('p', { class: 'note' }, loss)));
      new Import(planned, file.name, prefix, signal, { input, outcome, preview }).ask();
    } catch (fault) {
      if (!isLeft(fault)) {
        refill(outcome, el('p', { class: 'verdict bad' }, 'Nothing was written. ',
          fault instanceof BadLine && ['The fault is in ', placeOf(fault), '. '], fault.message));
      }
      input.value = ''; // otherwise the browser would not report the corrected file as a change
    } finally {
      input.disabled = false;
    }
  }

  refill(main,
    trail(prefix), el('div', { class: 'head' }, el('h1', {}, 'Import')),
    el('div', { class: 'card padded' }, chooser), outcome, preview);
  return 'Import';
}

function placeOf({ line, key }) {
  const shown = key?.length > KEY_CHARS_MAX ? `${key.slice(0, KEY_CHARS_MAX)}…` : key;
  return el('span', {}, `line ${count(line)}`, key !== null && [', key ', keyText(shown)]);
}

/** Lists the first keys of one kind. */
function list(title, records) {
  const more = records.length - LISTED_MAX;
  return records.length > 0 && el('section', { 'aria-label': title }, el('h2', {}, title),
    el('div', { class: 'card' },
      el('ul', { class: 'rows short', tabindex: 0, 'aria-label': title }, records.slice(0, LISTED_MAX).map(({ key, valueBytes, old, expires, fields }) =>
        el('li', {}, el('div', {}, icon('key'), keyText(key), el('small', {}, size(valueBytes), expires && '; it will no longer expire')),
          old !== undefined && difference(old, bytesOf(fields, 'value'))))),
      more > 0 && el('p', { class: 'end' }, `and ${count(more)} more`)));
}

/** The import of a checked file. */
class Import {
  #records;
  #requests;
  #unchanged;
  #name;
  #change;
  #isStopped = false;
  #folder;
  #signal;
  #page;
  #sent = 0;
  #created = 0;
  #overwritten = 0;

  constructor({ records, divide }, name, prefix, signal, page) {
    this.#records = records.filter((record) => !record.isUnchanged);
    this.#unchanged = records.length - this.#records.length;
    this.#requests = divide(this.#records);
    this.#name = name;
    this.#folder = linkTo('keys', { prefix });
    this.#signal = signal;
    this.#page = page;
  }

  ask() {
    const [existing, fresh, hidden] = [true, false, null].map((exists) => this.#records.filter((record) => record.exists === exists));
    const fact = (words, value) => el('div', {}, el('dt', {}, words), el('dd', {}, value));
    refill(this.#page.preview,
      el('dl', { class: 'facts' },
        fact('To create', count(fresh.length)), fact('To overwrite', count(existing.length)),
        this.#unchanged > 0 && fact('Unchanged', count(this.#unchanged)),
        hidden.length > 0 && fact('To create or overwrite', count(hidden.length)),
        fact('Size of the values', size(this.#records.reduce((sum, record) => sum + record.valueBytes, 0)))),
      el('div', { class: 'actions' },
        this.#records.length > 0 && button(`Import ${many(this.#records.length, 'key')}`, () => this.#run(), { look: 'main' }),
        el('a', { class: 'button', href: this.#folder }, 'Cancel')),
      list('Keys to overwrite', existing), list('Keys to create or overwrite: the console cannot look them up', hidden),
      list('Keys to create', fresh));
  }

  async #run() {
    const { input, outcome, preview } = this.#page;
    const progress = el('progress', { max: this.#records.length, value: this.#written(), 'aria-label': 'Keys written' });
    input.disabled = true;
    input.value = '';
    refill(outcome, el('p', {}, 'Importing… The import stops if you leave this page.'));
    this.#isStopped = false;
    refill(preview, progress, el('div', { class: 'actions' }, button('Stop', () => (this.#isStopped = true))));
    keep(progress);
    let fault = null;
    try {
      this.#change ??= await beginChange(`import ${this.#name}`);
      for (; this.#sent < this.#requests.length && !this.#signal.aborted && !this.#isStopped; this.#sent++) {
        const versions = await send(this.#requests[this.#sent], this.#change);
        this.#created += versions.filter((version) => version === 1).length;
        this.#overwritten += versions.filter((version) => version !== 1).length;
        progress.value = this.#written();
      }
    } catch (refused) {
      fault = refused;
    }
    input.disabled = false;
    this.#report(fault);
  }

  #written() {
    return this.#created + this.#overwritten;
  }

  /** Shows the counts that the server has confirmed. */
  #report(fault) {
    const counts = `${count(this.#created)} created, ${count(this.#overwritten)} overwritten.`;
    const rest = this.#requests[this.#sent]?.records;
    const words = rest === undefined ? [`Imported ${many(this.#written(), 'key')}: ${counts}`] : [
      'The import stopped at ', placeOf(rest[0]), `. ${fault?.message ?? (this.#isStopped ? 'You have stopped it.' : 'You have left its page.')} `,
      `The server has confirmed ${count(this.#written())} of ${many(this.#records.length, 'key')}: ${counts}`,
      fault !== null && isInDoubt(fault) && ` The next ${many(rest.length, 'key')} may have been written, too.`,
    ];
    if (this.#signal.aborted) {
      tell(el('span', {}, words), { fault: rest !== undefined, offer: this.#written() > 0 && undoLink(this.#change) });
      return;
    }
    const show = el('a', { class: 'button', href: this.#folder }, 'Show the keys');
    refill(this.#page.outcome, el('p', { class: rest === undefined ? 'verdict good' : 'verdict bad' }, words));
    refill(this.#page.preview, el('div', { class: 'actions' },
      rest !== undefined && button('Continue from there', () => this.#run(), { look: 'main' }), show,
      this.#written() > 0 && undoLink(this.#change)));
    keep(rest === undefined ? null : show); // a new sign-in must not replace the report
    show.focus();
  }
}

/** Returns whether the server may have made a write in spite of its fault. */
function isInDoubt({ status, code }) {
  return !(status >= 400) || (status >= 500 && ['', 'internal', 'outcome_unknown'].includes(code));
}
