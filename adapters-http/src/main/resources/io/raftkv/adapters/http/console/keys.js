// The page that finds keys: in folders, as one list, or by a search.

import { isLeft } from './api.js';
import { asText } from './bytes.js';
import { beginChange, tellWritten } from './change.js';
import { attempt, busy, confirm, tell } from './dialogs.js';
import { button, el, icon, keyText, linkTo, refill } from './dom.js';
import { exportFolder, exportYaml } from './export.js';
import { bytes as size, many } from './format.js';
import { Folders, Search } from './listing.js';
import { may } from './session.js';
import { countFolder, read, removeFolder } from './store.js';

const TYPING_MILLIS = 200;
const NAMES_ONLY = 'The search looks at names only, not at values.';

/**
 * The number of rows to add at a time. The next rows are added when the user scrolls to the end.
 */
const ROWS = 200;

/**
 * The smallest result after which the search continues by itself. Otherwise it might read the whole
 * store for nothing.
 */
const FEW = 10;

/** The most characters of a value that a row shows. */
const VALUE_CHARS_MAX = 120;

/** Fills the page and returns its title. */
export function keysPage(main, parameters, signal) {
  const prefix = parameters.get('prefix') ?? '';
  const flat = parameters.has('flat');
  const list = new List(signal);
  const search = el('input', {
    type: 'search', value: parameters.get('search') ?? '', placeholder: 'Search names, not values', input: typed,
    'aria-label': prefix === '' ? 'Search the names of all keys' : `Search the names of keys below ${prefix.toWellFormed()}`,
    autocomplete: 'off', spellcheck: 'false',
  });
  const exporting = button('Export', () => busy(exporting, () => exportFolder(prefix)));
  const asYaml = button('Export as YAML', () => busy(asYaml, () => exportYaml(prefix)));
  let timer = 0;
  signal.addEventListener('abort', () => clearTimeout(timer));

  function typed() {
    clearTimeout(timer);
    timer = setTimeout(() => {
      const shown = { prefix, ...(flat && { flat }), ...(search.value && { search: search.value }) };
      history.replaceState(null, '', linkTo('keys', shown));
      begin();
    }, TYPING_MILLIS);
  }

  function begin() {
    const plain = search.value === '' && !flat;
    list.begin(plain ? new Folders(prefix) : new Search(prefix, search.value), prefix, search.value);
  }

  refill(main,
    prefix !== '' && trail(parent(prefix)),
    el('div', { class: 'head' }, el('h1', {}, prefix === '' ? 'Keys' : keyText(lastStep(prefix))),
      exporting, asYaml,
      el('a', { class: 'button', href: linkTo('usage', { prefix }) }, 'Sizes…'),
      el('a', { class: 'button', href: linkTo('undo', { prefix }) }, 'Changes…'),
      may('write') && el('a', { class: 'button', href: linkTo('import', { prefix }) }, 'Import…'),
      prefix.endsWith('/') && may('write')
        && button('Delete folder…', () => attempt(() => askDelete(prefix, signal)), { look: 'danger' }),
      may('write') && el('a', { class: 'button main', href: linkTo('new-key', { prefix }) }, icon('plus'), 'New key')),
    el('div', { class: 'tools' },
      el('div', { class: 'search' }, icon('search'), search, el('kbd', { title: 'The key / leads here' }, '/')),
      el('a', { class: 'button', href: linkTo('keys', flat ? { prefix } : { prefix, flat }) },
        flat ? 'As folders' : 'As one list')),
    list.node);
  begin();
  if (parameters.has('search')) {
    search.focus();
  }
  return prefix === '' ? 'Keys' : prefix;
}

/** Returns the folder that contains a key or folder, or an empty text. */
export function parent(path) {
  return path.replace(/[^/]*\/?$/, '');
}

/** Counts the keys of a folder, then asks whether to delete them. */
async function askDelete(folder, signal) {
  const keys = await countFolder(folder);
  if (signal.aborted) {
    return;
  }
  if (keys === 0) {
    tell('There is nothing to delete: this folder has no keys that you may see.');
    return;
  }
  confirm({
    title: `Delete this folder with ${many(keys, 'key')}?`,
    text: keyText(folder),
    yes: 'Delete',
    danger: true,
    act: async () => {
      const change = await beginChange();
      tellWritten(`Deleted ${many(await removeFolder(folder, change), 'key')}.`, change);
      if (!signal.aborted) { // the user may have gone elsewhere during a long deletion
        location.hash = linkTo('keys', { prefix: parent(folder) });
      }
    },
  });
}

/** Returns the last part of a key or prefix, including a slash at the end. */
export function lastStep(path) {
  return path.slice(path.slice(0, -1).lastIndexOf('/') + 1);
}

/** Returns links to the folders that contain a key. */
export function trail(prefix, page = 'keys') {
  const steps = [el('a', { href: linkTo(page) }, 'All keys')];
  for (let slash = prefix.indexOf('/'); slash >= 0; slash = prefix.indexOf('/', slash + 1)) {
    const from = prefix.lastIndexOf('/', slash - 1) + 1;
    steps.push(el('a', { href: linkTo(page, { prefix: prefix.slice(0, slash + 1) }) },
      keyText(prefix.slice(slash === 0 ? 0 : from, slash + 1))));
  }
  return el('nav', { class: 'trail', 'aria-label': 'Folders' }, steps);
}

/** A list that loads more rows when the user scrolls down. */
class List {
  #signal;
  #stop = new AbortController();
  #source;
  #waiting;
  /** Whether the last round found enough to continue by itself. */
  #many;
  #prefix;
  #text;
  #rows = el('ul', { class: 'rows' });
  #end = el('div', { class: 'end', role: 'status' });
  #near;
  /** Reads the value of each row that comes into view. */
  #visible = new IntersectionObserver((rows) => rows.forEach((row) => row.isIntersecting && this.#showValue(row.target)));
  #keys = new WeakMap();
  node = el('div', { class: 'card' }, this.#rows, this.#end);

  constructor(signal) {
    this.#signal = signal;
    this.#near = new IntersectionObserver(([end]) => end.isIntersecting && this.#more(), { rootMargin: '400px' });
    signal.addEventListener('abort', () => [this.#near, this.#visible].forEach((observer) => observer.disconnect()));
  }

  /** Shows the results of a source from its start. */
  begin(source, prefix, text) {
    this.#stop.abort();
    this.#stop = new AbortController();
    this.#source = source;
    this.#waiting = [];
    this.#prefix = prefix;
    this.#text = text;
    this.#visible.disconnect();
    refill(this.#rows);
    this.#more();
  }

  async #more() {
    this.#near.disconnect();
    const source = this.#source;
    refill(this.#end, 'Looking…');
    try {
      if (this.#waiting.length === 0 && !source.done) {
        const signal = AbortSignal.any([this.#signal, this.#stop.signal]);
        this.#waiting = await source.more(signal);
        this.#many = this.#waiting.length >= FEW;
      }
    } catch (fault) {
      if (!isLeft(fault)) {
        refill(this.#end, `${fault.message} `, button('Try again', () => this.#more(), { look: 'small' }));
      }
      return;
    }
    if (source === this.#source) {
      this.#rows.append(...this.#waiting.splice(0, ROWS).map((found) => this.#row(found)));
      this.#close();
    }
  }

  #row({ key, folder, keys }) {
    if (folder === undefined) {
      const shown = this.#text === '' ? key.slice(this.#prefix.length) || key : key;
      const row = el('li', { class: 'with-value' }, el('a', { href: linkTo('key', { key }) }, icon('key'), keyText(shown)));
      this.#keys.set(row, key);
      this.#visible.observe(row);
      return row;
    }
    return el('li', {}, el('a', { href: linkTo('keys', { prefix: folder }) }, icon('folder'),
      keyText(folder.slice(this.#prefix.length)),
      keys !== null && el('small', {}, many(keys, 'key'))));
  }

  async #showValue(row) {
    this.#visible.unobserve(row);
    const entry = await read(this.#keys.get(row), this.#signal).catch(() => null); // the key's page reports a fault
    if (entry !== null) {
      const text = asText(entry.bytes);
      row.append(el('span', { class: 'brief' },
        text ? keyText(text.slice(0, VALUE_CHARS_MAX).replace(/\s+/g, ' ').toWellFormed()) : size(entry.bytes.length)));
    }
  }

  /** Shows below the last row whether there are more. */
  #close() {
    const shown = this.#rows.childElementCount;
    if (this.#waiting.length > 0 || !this.#source.done) {
      const seen = this.#source.seen ? `${many(this.#source.seen, 'key')} looked at so far. ` : '';
      refill(this.#end, seen, button('Show more', () => this.#more(), { look: 'small' }));
      if (this.#many) {
        this.#near.observe(this.#end);
      }
    } else if (shown > 0) {
      refill(this.#end, many(shown, 'entry', 'entries'), this.#text !== '' && `. ${NAMES_ONLY}`);
    } else if (this.#text !== '') {
      refill(this.#end, 'No key that you may see has ', el('q', {}, keyText(this.#text)), ` in its name. ${NAMES_ONLY}`);
    } else {
      refill(this.#end, 'There are no keys here that you may see.');
    }
  }
}
