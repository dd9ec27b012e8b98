// The page that shows changes as they happen.

import { isLeft } from './api.js';
import { fromBase64 } from './bytes.js';
import { button, el, keyText, linkTo, refill } from './dom.js';
import { follow } from './events.js';
import { bytes as size, count, many, remaining, time } from './format.js';
import { fromField, toField } from './names.js';

const SHOWN_MAX = 500;
const PREVIEW = 160;

/** The operations and their names on the page. */
const OPERATIONS = { put: 'written', delete: 'deleted', expire: 'expired', ttl: 'TTL set' };

/** Fills the page and returns its title. */
export function watchPage(main, parameters, signal) {
  new Tail(parameters.get('prefix') ?? '', signal).begin(main);
  return 'Watch';
}

class Tail {
  #prefix;
  #signal;
  #again = new AbortController();
  #held = null;
  #heldCount = 0;
  #dropped = el('p', { class: 'end', hidden: true }, `Earlier changes are not shown. This page keeps the last ${SHOWN_MAX}.`);
  #rows = el('tbody', {});
  #empty = el('p', { class: 'empty' }, 'Nothing has changed since you came. What does is shown here at once.');
  #state = el('span', { class: 'badge', role: 'status' });
  #pause = button('Pause', () => this.#turn(), { 'aria-pressed': 'false' });
  #input;
  #boxes;

  constructor(prefix, signal) {
    this.#prefix = prefix;
    this.#signal = signal;
    this.#input = el('input', {
      type: 'search', value: toField(prefix), placeholder: 'All keys', 'aria-label': 'Keys that begin with',
      autocomplete: 'off', spellcheck: 'false',
    });
    this.#boxes = Object.entries(OPERATIONS).map(([name, words]) =>
      el('label', { class: 'box' }, el('input', { type: 'checkbox', value: name, checked: true }), words));
  }

  begin(main) {
    refill(main,
      el('div', { class: 'head' }, el('h1', {}, 'Watch'), this.#state,
        el('div', { class: 'actions' }, this.#pause, button('Clear', () => this.#clear()))),
      el('form', { class: 'tools', submit: (event) => this.#choose(event) },
        el('div', { class: 'search' }, this.#input), el('button', { class: 'button' }, 'Follow'),
        el('fieldset', {}, el('legend', { class: 'unseen-words' }, 'Changes to show'), this.#boxes)),
      el('div', { class: 'card wide' },
        el('table', { class: 'tail' },
          el('thead', {}, el('tr', {}, ['Time', 'What', 'Key', 'Value', 'Revision'].map((words) =>
            el('th', { scope: 'col', class: words === 'Revision' && 'number' }, words)))),
          this.#rows),
        this.#empty, this.#dropped));
    this.#follow();
  }

  #choose(event) {
    event.preventDefault();
    this.#prefix = fromField(this.#input.value);
    history.replaceState(null, '', linkTo('watch', this.#prefix === '' ? {} : { prefix: this.#prefix }));
    this.#clear();
    this.#follow();
  }

  async #follow() {
    this.#again.abort();
    this.#again = new AbortController();
    const signal = AbortSignal.any([this.#signal, this.#again.signal]);
    this.#say('connecting', 'warned');
    try {
      await follow({ prefix: this.#prefix }, signal, (event) => this.#hear(event));
    } catch (fault) {
      if (!isLeft(fault)) {
        this.#say('ended', 'bad');
        this.#add(this.#note(fault.message));
      }
    }
  }

  #say(words, look) {
    if (this.#state.textContent !== words) {
      refill(this.#state, words);
      this.#state.className = `badge ${look}`;
    }
  }

  #hear({ live, gap, change }) {
    if (gap !== undefined) {
      this.#add(this.#note(`Some changes were missed: the server no longer keeps those before revision ${count(gap)}.`));
    } else if (change === undefined) {
      this.#say(live ? 'live' : 'cut off, trying again', live ? 'good' : 'bad');
    } else if (this.#isChosen(change.operation)) {
      this.#add(this.#row(change));
    }
  }

  /** The page filters by itself. A new watch with another filter would miss the changes of an outage. */
  #isChosen(operation) {
    return this.#boxes.some(({ firstElementChild: box }) => box.checked && box.value === operation);
  }

  #note(words) {
    return el('tr', { class: 'note' }, el('td', { colspan: 5 }, words));
  }

  #row(change) {
    const { key, operation, revision, timestamp } = change;
    return el('tr', {},
      el('td', {}, time(timestamp * 1000)),
      el('td', {}, el('span', { class: `badge ${operation}` }, OPERATIONS[operation])),
      el('td', { class: 'long' }, el('a', { href: linkTo('key', { key }) }, keyText(key))),
      el('td', { class: 'preview' }, preview(change)),
      el('td', { class: 'number' }, count(revision)));
  }

  #add(row) {
    if (this.#held !== null) {
      this.#held.push(row);
      this.#held.splice(0, this.#held.length - SHOWN_MAX - 1); // one more, so that the page says what it drops
      refill(this.#pause, `Go on (${many(++this.#heldCount, 'change')})`);
      return;
    }
    this.#empty.hidden = true;
    this.#rows.prepend(row);
    while (this.#rows.childElementCount > SHOWN_MAX) {
      this.#rows.lastElementChild.remove();
      this.#dropped.hidden = false;
    }
  }

  #turn() {
    const held = this.#held;
    this.#held = held === null ? [] : null;
    this.#heldCount = 0;
    this.#pause.setAttribute('aria-pressed', held === null);
    refill(this.#pause, held === null ? 'Go on' : 'Pause');
    held?.forEach((row) => this.#add(row));
  }

  #clear() {
    refill(this.#rows);
    this.#empty.hidden = false;
    this.#dropped.hidden = true;
    this.#heldCount = 0;
    if (this.#held !== null) {
      this.#held = [];
      refill(this.#pause, 'Go on');
    }
  }
}

/** Returns the beginning of the value as one line. */
function preview({ value, value_base64: base64, ttl_seconds: seconds }) {
  const life = seconds === undefined ? '' : ` (for ${remaining(seconds * 1000)})`;
  if (base64 !== undefined) {
    return `${size(fromBase64(base64).length)} that are no text${life}`;
  }
  if (value === undefined) {
    return '';
  }
  const start = value.slice(0, PREVIEW);
  return `${start}${value.length > PREVIEW ? '…' : ''}${life}`;
}
