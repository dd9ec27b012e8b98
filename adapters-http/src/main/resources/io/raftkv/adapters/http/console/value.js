// Shows a value as text, as formatted JSON or as bytes.

import { asJson, asText, equal, hexDump } from './bytes.js';
import { copier } from './dialogs.js';
import { button, el, refill } from './dom.js';
import { bytes as size } from './format.js';
import { fileName, save } from './save.js';

/** The largest parts of text and of bytes to show at once. More would slow the browser down. */
const SHOWN_MAX = 100_000;
const DUMPED_MAX = 16_384;

/** The section with the value of a key. */
export class ValueView {
  #bytes = null;
  #text = null;
  #ways = new Map();
  #chosen = '';
  #size = el('small', {});
  #choices = el('div', { class: 'choices', role: 'group', 'aria-label': 'Show as' });
  #copy = copier('Copy', () => this.#text);
  #content = el('div', { class: 'card' });
  node;

  constructor(key) {
    this.node = el('section', { 'aria-labelledby': 'value' },
      el('div', { class: 'head' }, el('h2', { id: 'value' }, 'Value', this.#size),
        el('div', { class: 'actions' }, this.#choices, this.#copy,
          button('Download', () => save(fileName(key), new Blob([this.#bytes]))))),
      this.#content);
  }

  /** Shows the bytes, in the same form as the previous value if possible. */
  show(bytes) {
    if (this.#bytes !== null && equal(this.#bytes, bytes)) {
      return;
    }
    this.#bytes = bytes;
    this.#text = asText(bytes);
    const json = this.#text === null ? null : asJson(this.#text);
    this.#ways = new Map([
      json !== null && ['JSON', () => this.#fill(json, SHOWN_MAX)],
      this.#text !== null && ['Text', () => this.#fill(this.#text, SHOWN_MAX)],
      ['Bytes', () => this.#fill(null, DUMPED_MAX)],
    ].filter(Boolean));
    refill(this.#size, size(bytes.length));
    this.#copy.hidden = this.#text === null;
    if (this.#choices.childElementCount !== this.#ways.size) {
      refill(this.#choices, [...this.#ways.keys()].map((way) =>
        el('button', { type: 'button', click: () => this.#choose(way) }, way)));
    }
    this.#turn(this.#ways.has(this.#chosen) ? this.#chosen : this.#ways.keys().next().value);
  }

  #choose(way) {
    this.#chosen = way;
    this.#turn(way);
  }

  #turn(way) {
    for (const choice of this.#choices.children) {
      choice.setAttribute('aria-pressed', choice.textContent === way);
    }
    this.#ways.get(way)();
  }

  /** Shows the beginning of the text, or of the bytes if the text is null. */
  #fill(text, most) {
    const bytes = this.#bytes;
    const length = text === null ? bytes.length : text.length;
    const shown = text === null ? hexDump(bytes.subarray(0, most)) : text.slice(0, most);
    refill(this.#content,
      bytes.length === 0
        ? el('p', { class: 'empty' }, 'The value is empty.')
        : el('pre', { class: 'value', tabindex: 0, 'aria-label': 'Value' }, shown),
      length > most && el('p', { class: 'end' }, 'This is the beginning. ',
        button('Show all', () => this.#fill(text, Infinity), { look: 'small' })));
  }
}
