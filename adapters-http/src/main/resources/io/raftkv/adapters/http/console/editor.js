// Edits a value without damage to its bytes, and without overwriting changes that others made in
// the meantime.

import { asHex, asJson, asText, brokenJson, fromHex, fromText, lineBreak } from './bytes.js';
import { beginChange, tellWritten } from './change.js';
import { difference } from './diff.js';
import { confirm, field } from './dialogs.js';
import { button, el, refill } from './dom.js';
import { lifeOf } from './format.js';
import { idempotencyKey, isInDoubt } from './retry.js';
import { leftUntil, read, write } from './store.js';
import { keep } from './unsaved.js';

/** The largest text that a text area can edit without becoming slow. */
const EDITED_MAX = 2_000_000;

const FOREVER = 'forever';
const KEPT = 'kept';
const SET = 'set';

/**
 * The tolerance when deadlines are compared: the server reports remaining times in whole seconds.
 */
const ROUNDED_MILLIS = 2_000;

/** Edits bytes as text if that preserves them, as hexadecimal digits, or by choosing a file. */
class Content {
  #break = '\n';
  #lines = el('textarea', { class: 'value', rows: 14, spellcheck: 'false', autocomplete: 'off', autocapitalize: 'off' });
  #file = el('input', { type: 'file', 'aria-label': 'File' });
  #fault = el('p', { class: 'fault', role: 'alert' });
  #choices;
  #place = el('div', {});
  #way = '';
  #kept = null;
  #layOut = button('Lay out JSON', () => this.#spread(), { look: 'small' });
  node;

  constructor(bytes) {
    this.#choices = ['Text', 'Bytes', 'File'].map((way) => el('button', { type: 'button', click: () => this.#turn(way) }, way));
    this.node = el('div', { class: 'content' },
      el('div', { class: 'head' }, el('h2', {}, 'Value'), this.#layOut,
        el('div', { class: 'choices', role: 'group', 'aria-label': 'Edit as' }, this.#choices)),
      this.#place, this.#fault);
    this.#show(this.#fits(bytes) ? 'Text' : 'Bytes', bytes);
  }

  /** Returns whether a text area would preserve the bytes. */
  #fits(bytes) {
    const text = asText(bytes);
    return text !== null && lineBreak(text) !== null;
  }

  async #turn(way) {
    if (way === this.#way) {
      return;
    }
    try {
      this.#show(way, await this.bytes());
    } catch (fault) {
      refill(this.#fault, fault.message);
    }
  }

  #show(way, bytes) {
    if (way === 'Text' && !this.#fits(bytes)) {
      refill(this.#fault, 'These bytes are no plain text, and would be changed by being edited as such.');
      return;
    }
    refill(this.#fault);
    if (way === 'Text') {
      const text = asText(bytes);
      this.#break = lineBreak(text);
      this.#lines.value = text;
    } else if (way === 'Bytes') {
      this.#lines.value = asHex(bytes);
    } else {
      this.#kept = bytes;
      this.#file.value = '';
    }
    this.#way = way;
    this.#layOut.hidden = way !== 'Text' || asJson(this.#lines.value) === null;
    this.#lines.setAttribute('aria-label', way === 'Text' ? 'Value' : 'Value, two digits for each byte');
    this.#lines.readOnly = this.#lines.value.length > EDITED_MAX;
    refill(this.#place, way === 'File'
      ? [this.#file, el('p', { class: 'hint' }, 'Until you choose one, the value stays as it was here.')]
      : this.#lines);
    for (const choice of this.#choices) {
      choice.setAttribute('aria-pressed', choice.textContent === way);
    }
  }

  #spread() {
    this.#lines.value = asJson(this.#lines.value) ?? this.#lines.value;
    this.#lines.focus();
  }

  /** Returns the current contents as bytes. */
  async bytes() {
    if (this.#way === 'File') {
      const [file] = this.#file.files;
      return file ? new Uint8Array(await file.arrayBuffer()) : this.#kept;
    }
    if (this.#way === 'Text') {
      return fromText(this.#lines.value.replaceAll('\n', this.#break));
    }
    const bytes = fromHex(this.#lines.value);
    if (bytes === null) {
      throw new Error('Bytes are pairs of the digits 0 to 9 and a to f.');
    }
    return bytes;
  }

  focus() {
    this.#place.firstElementChild.focus();
  }
}

/** Edits the time to live. By default, the key keeps its deadline and its lease. */
class Life {
  #deadline = null;
  #lease = null;
  #select;
  #input = field({ name: 'ttl', label: 'For how long', placeholder: '30s, 15m, 1h30m', required: true });
  node;

  constructor(entry) {
    const choice = field({ name: 'life', label: 'Time to live', type: 'select', change: () => this.#turn() });
    this.#select = choice.querySelector('select');
    this.node = el('div', { class: 'side-by-side' }, choice);
    this.follow(entry);
  }

  /**
   * Sets the key's current deadline and lease; null for a new key. Returns the remaining time as
   * text if it has changed, and otherwise null.
   */
  follow(entry) {
    const { deadline, lease } = entry ?? { deadline: null, lease: null };
    const moved = lease !== this.#lease
      || Math.abs((deadline ?? Infinity) - (this.#deadline ?? Infinity)) > ROUNDED_MILLIS;
    this.#deadline = deadline;
    this.#lease = lease;
    const chosen = this.#select.value;
    const left = lifeOf({ deadline, lease });
    const choices = deadline === null && lease === null
      ? [[KEPT, 'For ever'], [SET, 'For a time']]
      : [[KEPT, `As it is: ${left}${deadline === null ? '' : ' left'}`], [FOREVER, 'For ever'], [SET, 'For a time']];
    refill(this.#select, choices.map(([value, words]) => el('option', { value, selected: value === chosen }, words)));
    return moved ? left : null;
  }

  #turn() {
    if (this.#select.value === SET) {
      this.node.append(this.#input);
    } else {
      this.#input.remove();
    }
  }

  /** Returns the chosen {ttl, lease} for the API; each is null for none. */
  get() {
    if (this.#select.value === SET) {
      return { ttl: this.#input.querySelector('input').value.trim(), lease: null };
    }
    try {
      return this.#select.value === FOREVER
        ? { ttl: null, lease: null }
        : { ttl: leftUntil(this.#deadline), lease: this.#lease };
    } catch (over) {
      this.#select.value = SET;
      this.#turn();
      this.#input.querySelector('input').focus();
      throw over;
    }
  }
}

/**
 * Creates a form for the value of a key.
 *
 * @param entry the key as it was read, or null for a new key
 * @param name returns the key when the form is submitted
 * @param saved called after the value was written
 * @param dropped called when the user cancels
 */
export function editor({ entry, name, before = null, saved, dropped }) {
  const content = new Content(entry?.bytes ?? new Uint8Array());
  const fault = el('p', { class: 'fault', role: 'alert' });
  const conflict = el('div', {});
  const life = new Life(entry);
  const go = el('button', { class: 'button main' }, 'Save');
  let base = entry;
  /** The last write if its response was lost, and whether the form has changed since. */
  let unsure = null;

  const form = el('form', { class: 'card padded', submit, keydown, input, change: input },
    before, content.node, life.node, conflict, fault,
    el('div', { class: 'actions' }, button('Cancel', drop), go));

  function input() {
    keep(form);
    unsure &&= { ...unsure, isEdited: true };
  }

  function submit(event) {
    event.preventDefault();
    save();
  }

  /** Writes the value. Only the conflict's own button passes the other client's version to replace. */
  async function save(theirs = null) {
    if (go.disabled) {
      return; // the keyboard can submit the form again before the response arrives
    }
    if (!form.reportValidity()) {
      return;
    }
    go.disabled = true;
    if (theirs?.key === name()) {
      base = theirs.entry;
    }
    refill(fault);
    refill(conflict);
    try {
      const bytes = await content.bytes();
      const broken = base && brokenJson(base.bytes, bytes);
      if (broken && !await confirm({
        title: 'Replace valid JSON with broken JSON?',
        text: `Programs that read this key may fail. ${broken}`,
        yes: 'Save anyway',
        danger: true,
      })) {
        content.focus();
        return;
      }
      try {
        const { revision, change } = await writeAfterLost(bytes);
        keep(null);
        tellWritten(`${base ? 'Saved' : 'Created'}, as revision ${revision}.`, change);
        saved();
      } catch (refused) {
        if (refused.status !== 412) {
          throw refused;
        }
        await showBoth(bytes);
      }
    } catch (refused) {
      refill(fault, refused.message);
    } finally {
      go.disabled = false;
      base = entry === null ? null : base; // the next attempt may have another name
    }
  }

  /** Repeats a write whose response was lost, so that it does not count as another client's. */
  async function writeAfterLost(bytes) {
    const lost = unsure?.key === name() ? await send(unsure) : null;
    if (lost !== null && !lost.isEdited) {
      return lost;
    }
    base = lost ?? base;
    return send({ key: name(), bytes, revision: base?.revision ?? 0, lifetime: life.get(), change: await beginChange(), id: idempotencyKey() });
  }

  async function send(request) {
    const { key, bytes, revision, lifetime, change, id } = request;
    unsure = null;
    try {
      return { ...request, revision: await write(key, bytes, revision, lifetime, change, id) };
    } catch (refused) {
      unsure = isInDoubt(refused) || refused.status === 503 ? request : null;
      throw refused;
    }
  }

  function drop() {
    keep(null);
    dropped();
  }

  /**
   * Shows both values if somebody else has changed the key first. The user decides which one to
   * keep.
   */
  async function showBoth(mine) {
    const key = name();
    const theirs = await read(key);
    const livesOn = entry !== null && theirs !== null && life.follow(theirs);
    const giveUp = () => confirm({ title: 'Drop your value?', text: 'It is stored nowhere.', yes: 'Drop it', danger: true, act: drop });
    refill(conflict, el('section', { class: 'conflict', 'aria-labelledby': 'conflict' },
      el('h2', { id: 'conflict', tabindex: -1 }, whatHappened(theirs)),
      theirs !== null && el('p', {}, 'What your value would change in theirs:'),
      theirs !== null && difference(theirs.bytes, mine),
      livesOn && el('p', {}, `Its time to live has changed, too: now it is ${livesOn}.`),
      el('p', {}, 'Nothing is written yet. You may go on editing before you decide.'),
      el('div', { class: 'actions' },
        button(theirs === null ? 'Leave it gone' : 'Keep theirs', giveUp),
        button(theirs === null ? 'Make it again, with mine' : 'Write mine over it', () => save({ key, entry: theirs }), { look: 'danger' }))));
    conflict.querySelector('h2').focus();
  }

  function whatHappened(theirs) {
    if (theirs === null) {
      return 'This key is gone: somebody has deleted it, or its time to live has ended';
    }
    return entry === null
      ? `There is such a key already, of revision ${theirs.revision}`
      : `Somebody has changed this key meanwhile, as revision ${theirs.revision}`;
  }

  function keydown(event) {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      form.requestSubmit();
    }
  }

  queueMicrotask(() => (before === null ? content.focus() : before.querySelector('input').focus()));
  return form;
}
