// Lists any number of keys, grouped into folders or filtered by a search.

import { json } from './api.js';
import { countFolder } from './store.js';

const PAGE = 1_000;
const SEARCH_PAGE = 10_000;

/** The number of results to collect before they are shown. */
const ENOUGH = 100;

/** The number of requests after which the results so far are shown. */
const REQUESTS_MAX = 12;

/**
 * Requests a page of keys. If the request fails after earlier results were found, returns null:
 * those are shown first, and the next round meets the fault again.
 */
async function page(query, signal, found) {
  try {
    return await json('GET', 'keys', { query, signal });
  } catch (fault) {
    if (found.length === 0 || signal.aborted) {
      throw fault;
    }
    return null;
  }
}

/**
 * Lists the keys below a prefix, and groups the keys behind the next slash into folders. Of a large
 * folder only the first page is read. The next request then starts with the character after the
 * slash, behind the folder.
 */
export class Folders {
  #prefix;
  #next = {};
  done = false;

  constructor(prefix) {
    this.#prefix = prefix;
  }

  /**
   * Returns more results: {key}, or {folder, keys} with the number of keys in the folder, which is
   * null if the server failed to count them.
   */
  async more(signal) {
    const found = [];
    for (let i = 0; i < REQUESTS_MAX && found.length < ENOUGH && !this.done; i++) {
      const query = { prefix: this.#prefix, limit: PAGE, ...this.#next };
      const got = await page(query, signal, found);
      if (got === null) {
        break;
      }
      for (const key of got.keys) {
        this.#add(found, key);
      }
      const last = found.at(-1);
      if (!got.has_more) {
        this.done = true;
      } else if (last.folder !== undefined) {
        last.keys = await countFolder(last.folder, signal).catch(() => null);
        signal.throwIfAborted();
        this.#next = { start: `${last.folder.slice(0, -1)}0` };
      } else {
        this.#next = { cursor: got.next_cursor };
      }
    }
    return found;
  }

  #add(found, key) {
    const slash = key.indexOf('/', this.#prefix.length);
    if (slash < 0) {
      found.push({ key });
      return;
    }
    const folder = key.slice(0, slash + 1);
    const last = found.at(-1);
    if (last?.folder === folder) {
      last.keys += 1;
    } else {
      found.push({ folder, keys: 1 });
    }
  }
}

/**
 * Searches the keys below a prefix for a text. Keys that continue with the text come first, then
 * keys that contain it anywhere. An empty text finds all keys.
 */
export class Search {
  #prefix;
  #text;
  #lower;
  #cursor = null;
  #direct = true;
  done = false;
  /** The number of keys examined so far. */
  seen = 0;

  constructor(prefix, text) {
    this.#prefix = prefix;
    this.#text = text;
    this.#lower = text.toLowerCase();
  }

  /** Returns more results, as {key}. */
  async more(signal) {
    const found = [];
    for (let i = 0; i < REQUESTS_MAX && found.length < ENOUGH && !this.done; i++) {
      const query = this.#direct
        ? { prefix: this.#prefix + this.#text, limit: ENOUGH }
        : { prefix: this.#prefix, limit: SEARCH_PAGE };
      if (this.#cursor !== null) {
        query.cursor = this.#cursor;
      }
      const got = await page(query, signal, found);
      if (got === null) {
        break;
      }
      found.push(...got.keys.filter((key) => this.#isNew(key)).map((key) => ({ key })));
      this.seen += this.#direct ? 0 : got.count;
      this.#cursor = got.next_cursor ?? null;
      if (!got.has_more) {
        this.done = !this.#direct || this.#text === '';
        this.#direct = false;
      }
    }
    return found;
  }

  #isNew(key) {
    return this.#direct
      || (!key.startsWith(this.#prefix + this.#text)
        && key.slice(this.#prefix.length).toLowerCase().includes(this.#lower));
  }
}
