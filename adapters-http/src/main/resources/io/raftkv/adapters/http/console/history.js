// Shows the changes of a key with their times and authors, as far back as the server keeps them.

import { json } from './api.js';
import { beginChange, tellWritten } from './change.js';
import { difference } from './diff.js';
import { confirm } from './dialogs.js';
import { button, el, refill } from './dom.js';
import { bytes as size, count, lifeOf } from './format.js';
import { zonedTime } from './moment.js';
import { leftUntil, readAt, write } from './store.js';

/** The number of changes to load at a time. */
const AT_ONCE = 20;

const KINDS = { delete: 'Deleted', expire: 'Expired', ttl: 'Time to live changed' };

/** Stands for a key that does not exist. */
const ABSENT = { bytes: new Uint8Array(), version: 0, revision: 0, deadline: null, lease: null };

/** The section with the history of a key. It stays unchanged while the user compares a version. */
export class Past {
  #key;
  #mayWrite;
  #signal;
  #now = null;
  /** The key at the time when its history was read, or null before that. */
  #entry = null;
  #before = 0;
  #isInUse = false;
  #note = el('div', { role: 'status' });
  #list = el('ol', { class: 'past' });
  #end = el('div', { class: 'end', role: 'status' });
  node = el('section', { 'aria-labelledby': 'past' },
    el('div', { class: 'head' }, el('h2', { id: 'past' }, 'History')), this.#note,
    el('div', { class: 'card' }, this.#list, this.#end));

  /** Creates the section. Users who may write the key can restore old values. */
  constructor(key, mayWrite, signal) {
    this.#key = key;
    this.#mayWrite = mayWrite;
    this.#signal = signal;
  }

  /** Updates the section for the current state of the key, which is null if it is absent. */
  show(entry) {
    const now = entry ?? ABSENT;
    this.#now = now;
    if (this.#entry?.revision === now.revision) {
      return;
    }
    if (!this.#isInUse) {
      this.#open();
    } else if (!this.#note.hasChildNodes()) {
      refill(this.#note, el('p', { class: 'note' }, 'The key has changed since you opened this. ',
        button('Show its newest history', () => this.#open(), { look: 'small' })));
    }
  }

  #open() {
    this.#entry = { ...this.#now };
    this.#isInUse = false;
    this.#before = 0;
    refill(this.#note);
    refill(this.#list);
    return this.#more();
  }

  async #more() {
    const entry = this.#entry;
    this.#isInUse ||= this.#before > 0;
    refill(this.#end, 'Reading…');
    try {
      const page = await json('GET', 'history/{key}',
        { key: this.#key, query: { limit: AT_ONCE, ...(this.#before && { before: this.#before }) }, signal: this.#signal });
      if (entry !== this.#entry) {
        return; // the history was opened again in the meantime
      }
      this.#list.append(...page.events.map((event) => this.#item(event, page.oldest_revision, entry)));
      const last = page.events.at(-1);
      this.#before = last?.revision;
      if (page.has_more) {
        refill(this.#end, button('Show earlier ones', () => this.#more(), { look: 'small' }));
      } else if (last?.version === 1 && last.kind === 'put') {
        refill(this.#end, `It was made as revision ${count(last.revision)}.`);
      } else {
        refill(this.#end, 'No earlier change is kept.');
      }
    } catch (fault) {
      refill(this.#end, fault.message);
    }
  }

  #item(event, oldestRevision, entry) {
    const facts = [`revision ${count(event.revision)}`, event.version && size(event.size),
      event.time && zonedTime(event.time), event.author && `by ${event.author}`, event.api_key && `with the API key ${event.api_key}`];
    const words = [`${KINDS[event.kind] ?? `Version ${count(event.version)}`} `,
      el('small', {}, facts.filter(Boolean).join(', '))];
    if (!event.version || event.revision === entry.revision) {
      return el('li', {}, el('p', {}, words));
    }
    const body = el('div', {});
    // The oldest value may have been written before the oldest revision that can be read.
    const toggle = () => details.open && this.#compare(body, Math.max(event.revision, oldestRevision), entry);
    const details = el('details', { toggle }, el('summary', {}, words), body);
    return el('li', {}, details);
  }

  async #compare(body, revision, entry) {
    this.#isInUse = true;
    try {
      const earlier = await readAt(this.#key, revision, this.#signal);
      refill(body, el('p', {}, 'What has changed since:'), difference(earlier.bytes, entry.bytes),
        this.#mayWrite && el('div', { class: 'actions' },
          button('Bring this value back…', () => this.#askBack(earlier, entry))));
    } catch (fault) {
      refill(body, fault.status === 410 ? 'This value is no longer kept.' : fault.message);
    }
  }

  #askBack(earlier, entry) {
    confirm({
      title: `Bring back version ${earlier.version}?`,
      text: ['It is written as a new version. The present value stays in the history. ',
        `Its old time to live does not come back: the key lives ${lifeOf(entry)}.`],
      yes: 'Bring it back',
      act: async () => {
        const life = { ttl: leftUntil(entry.deadline), lease: entry.lease };
        const change = await beginChange(`bring back version ${earlier.version}`);
        await write(this.#key, earlier.bytes, entry.revision, life, change).catch((fault) => {
          throw fault.status === 412
            ? new Error('Somebody has changed the key meanwhile. Close this, look at its newest history, then decide.')
            : fault;
        });
        tellWritten(`Version ${earlier.version} is back.`, change);
        this.#isInUse = false;
        this.show(this.#now);
      },
    });
  }
}
