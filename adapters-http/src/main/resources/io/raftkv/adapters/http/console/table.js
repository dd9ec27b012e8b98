// Tables of entries: one that shows a whole list, and one that follows a page of a long list.

import { isLeft } from './api.js';
import { button, el, named, refill } from './dom.js';
import { every } from './poll.js';

/** Returns a table around its body. */
export function frame(columns, hasActions, rows, ...below) {
  return el('div', { class: 'card wide' },
    el('table', {},
      el('thead', {}, el('tr', {}, columns.map((words) => el('th', { scope: 'col' }, words)),
        hasActions && el('th', { scope: 'col' }, el('span', { class: 'unseen-words' }, 'Actions')))),
      rows),
    below);
}

/** A table with a button in its heading that adds an entry. */
export class Table {
  #title;
  #adding;
  #columns;
  #row;
  #rows = el('tbody', {});

  constructor(title, words, ask, columns, row) {
    this.#title = title;
    this.#adding = (load) => button(words, () => ask(load), { symbol: 'plus' });
    this.#columns = columns;
    this.#row = row;
  }

  node(load) {
    const id = this.#title.toLowerCase().replace(' ', '-');
    return el('section', { 'aria-labelledby': id },
      el('div', { class: 'head' }, el('h2', { id }, this.#title), this.#adding(load)),
      frame(this.#columns, true, this.#rows));
  }

  show(all, load) {
    refill(this.#rows, all.length === 0
      ? el('tr', {}, el('td', { class: 'empty', colspan: this.#columns.length + 1 }, 'There are none.'))
      : all.map((one) => named(this.#row(one, load), this.#columns)));
  }
}

/** A table that shows one page of a list, and reads the page again at intervals. */
export class PagedTable {
  #columns;
  #read;
  #reads = 0;
  #rows = el('tbody', {});
  #end = el('div', { class: 'end pages', role: 'status' }, el('span', {}, 'Reading…'));
  node;

  /**
   * @param read resolves to {rows, summary, first, next}. The first cell of a row identifies the row.
   *     first and next are the addresses of other pages of the list, or false
   */
  constructor(columns, hasActions, read) {
    this.#columns = columns;
    this.#read = read;
    this.node = frame(columns, hasActions, this.#rows, this.#end);
    this.node.classList.add('paged');
  }

  /** Reads the page now and after each pause, until the signal aborts. */
  follow(pauseMillis, signal) {
    every(pauseMillis, signal, () => this.refresh());
  }

  async refresh() {
    this.#reads += 1;
    const read = this.#reads;
    try {
      const page = await this.#read();
      if (read === this.#reads) { // a slow answer must not replace a newer one
        this.#show(page);
      }
    } catch (fault) {
      if (!isLeft(fault)) {
        update(this.#end, [el('span', { class: 'fault' }, fault.message)]);
      }
      throw fault;
    }
  }

  #show({ rows, summary, first, next }) {
    const nameOf = (row) => row.cells[0].textContent;
    const names = new Set(rows.map(nameOf));
    [...this.#rows.rows].filter((row) => !names.has(nameOf(row))).forEach((row) => row.remove());
    rows.forEach((row, i) => {
      const shown = this.#rows.rows[i] ?? null;
      named(row, this.#columns);
      if (shown !== null && nameOf(shown) === nameOf(row)) {
        update(shown, [...row.cells]);
      } else {
        this.#rows.insertBefore(row, shown);
      }
    });
    update(this.#end, [
      el('span', {}, summary),
      first && el('a', { class: 'button small', href: first }, 'First page'),
      next && el('a', { class: 'button small', href: next }, 'Next page'),
    ].filter(Boolean));
  }
}

/** Replaces only the children that differ, so that the others keep the focus and the selection. */
function update(node, children) {
  if (node.childElementCount !== children.length) {
    refill(node, children);
    return;
  }
  children.forEach((child, i) => child.isEqualNode(node.children[i]) || node.children[i].replaceWith(child));
}
