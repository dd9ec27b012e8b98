// The page of one key, with its value, time to live and history.

import { isLeft, json } from './api.js';
import { beginChange, tellWritten } from './change.js';
import { attempt, confirm, copier } from './dialogs.js';
import { button, el, keyText, linkTo, refill } from './dom.js';
import { editor } from './editor.js';
import { follow } from './events.js';
import { authorOf, count, lifeOf } from './format.js';
import { Past } from './history.js';
import { lastStep, trail } from './keys.js';
import { zonedTime } from './moment.js';
import { fromField, toField } from './names.js';
import { may, mayWrite, reaches } from './session.js';
import { read, remove, setTimeToLive } from './store.js';
import { ValueView } from './value.js';

const TICK_MILLIS = 500;

/**
 * The delay before a warning about a change: the watch may report the user's own change before the
 * response arrives.
 */
const OWN_MILLIS = 500;

/** The pause between two reads of a key that changes all the time. */
const PAUSE_MILLIS = 250;

/** Fills the page and returns its title. */
export function keyPage(main, parameters, signal) {
  new KeyPage(parameters.get('key') ?? '', signal).begin(main);
  return parameters.get('key') ?? '';
}

function explainConflict(fault) {
  throw fault.status === 412
    ? new Error('Somebody has changed it meanwhile. Close this, look at the new value, then decide.')
    : fault;
}

class KeyPage {
  #key;
  #signal;
  #entry = null;
  #editing = false;
  #reading = null;
  #isStale = false;
  #version = el('dd', {});
  #written = el('dd', {});
  #created = el('dd', {});
  #left = el('dd', {});
  #lease = el('dd', {});
  #facts = el('dl', { class: 'facts' },
    [['Version', this.#version], ['Last written', this.#written], ['Created', this.#created], ['Time to live', this.#left], ['Lease', this.#lease]]
      .map(([name, value]) => el('div', {}, el('dt', {}, name), value)));
  #actions = el('div', { class: 'actions' });
  #changed = el('div', { role: 'status' });
  #content = el('div', {}, el('p', { class: 'empty' }, 'Reading…'));
  #value;
  #past;

  constructor(key, signal) {
    this.#key = key;
    this.#signal = signal;
    this.#value = new ValueView(key);
    this.#past = new Past(key, mayWrite(key), signal);
  }

  begin(main) {
    refill(main,
      trail(this.#key),
      el('div', { class: 'head' },
        el('h1', {}, keyText(lastStep(this.#key))), this.#actions),
      this.#changed, this.#content);
    const ticks = setInterval(() => this.#tick(), TICK_MILLIS);
    this.#signal.addEventListener('abort', () => clearInterval(ticks));
    this.#load();
    this.#follow();
  }

  /** Shows changes by others at once, but never overwrites what the user is editing. */
  async #follow() {
    let followed = false;
    try {
      await follow({ prefix: this.#key }, this.#signal, ({ live, change, gap }) => {
        const begins = live === true && !followed; // the watch does not report earlier changes
        followed ||= begins;
        const news = gap || (change?.key === this.#key && change.revision > (this.#entry?.revision ?? 0));
        if (news && this.#editing) {
          setTimeout(() => this.#warn(), OWN_MILLIS);
        } else if (news || begins) {
          this.#load();
        }
      });
    } catch (fault) {
      if (!isLeft(fault)) {
        refill(this.#changed, el('p', { class: 'note' }, `Changes are not followed: ${fault.message}`));
      }
    }
  }

  #warn() {
    if (this.#editing) {
      refill(this.#changed, el('p', { class: 'note' },
        'Somebody has changed this key meanwhile. If you save, you will see both values first.'));
    }
  }

  /**
   * Reads the key, one request at a time. If the key changed during a read, it is read again after
   * a pause.
   */
  async #load() {
    if (this.#reading !== null) {
      this.#isStale = true;
      await this.#reading;
      return;
    }
    this.#reading = this.#read();
    await this.#reading;
    this.#reading = null;
    if (this.#isStale) {
      this.#isStale = false;
      setTimeout(() => this.#signal.aborted || this.#load(), PAUSE_MILLIS);
    }
  }

  async #read() {
    const before = this.#entry;
    try {
      this.#entry = await read(this.#key, this.#signal);
    } catch (fault) {
      if (!isLeft(fault) && !this.#editing) {
        refill(this.#content, el('p', { class: 'empty' }, `${fault.message} `, button('Try again', () => this.#load())));
      }
      return;
    }
    const isShown = this.#facts.isConnected && before?.revision === this.#entry?.revision;
    if (!this.#editing && !isShown) {
      this.#show();
    }
  }

  /**
   * Shows the key. Unchanged elements stay, because the user may be reading them or have the focus
   * there.
   */
  #show() {
    const entry = this.#entry;
    this.#offer(entry === null
      ? this.#creation()
      : [copier('Copy name', () => this.#key), ...this.#changes()]);
    if (entry === null) {
      refill(this.#content, el('p', { class: 'empty' }, reaches(this.#key)
        ? 'There is no such key. It may have been deleted, or its time may have ended.'
        : 'You may not see this key, if there is one: it is outside of those that you reach.'),
      reaches(this.#key) && this.#past.node);
      this.#past.show(null);
      return;
    }
    refill(this.#version, count(entry.version));
    this.#showWrite(this.#written, entry.revision);
    this.#showWrite(this.#created, entry.created);
    this.#lease.parentElement.hidden = entry.lease === null;
    refill(this.#lease, el('a', { href: linkTo('lease', { id: entry.lease ?? '' }) }, entry.lease));
    this.#value.show(entry.bytes);
    this.#past.show(entry);
    if (!this.#facts.isConnected) {
      refill(this.#content, this.#facts, this.#value.node, this.#past.node);
    }
    this.#tick();
  }

  /** Shows when and by whom a revision was written, as far as the history knows that. */
  async #showWrite(node, revision) {
    if (node.dataset.revision === String(revision)) {
      return;
    }
    node.dataset.revision = revision;
    const numbers = `revision ${count(revision)} (etcd: ${count(revision + 1)})`;
    refill(node, numbers);
    const query = { limit: 1, before: revision + 1 };
    const page = await json('GET', 'history/{key}', { key: this.#key, query, signal: this.#signal }).catch(() => null);
    const event = page?.events[0];
    if (event?.revision === revision && event.time && node.dataset.revision === String(revision)) {
      refill(node, zonedTime(event.time), event.author && ` by ${authorOf(event)}`, el('small', {}, numbers));
    }
  }

  /** Shows the buttons. Unchanged buttons stay, because one of them may have the focus. */
  #offer(actions) {
    const words = (nodes) => Array.from(nodes, (node) => node.textContent).join();
    if (words(this.#actions.children) !== words(actions)) {
      refill(this.#actions, actions);
    }
  }

  #creation() {
    return mayWrite(this.#key)
      ? [el('a', { class: 'button', href: linkTo('new-key', { key: this.#key }) }, 'Make it')]
      : [];
  }

  #changes() {
    const copy = button('Copy to…', () => this.#askName('copy', 'Copy this key', 'Make the copy', 'Copied.'));
    if (!mayWrite(this.#key)) {
      return may('write') ? [copy] : [];
    }
    return [
      copy,
      button('Rename…', () => this.#askName('rename', 'Rename this key', 'Rename', 'Renamed.')),
      button('Time to live…', () => this.#askTime()),
      button('Delete…', () => this.#askDelete(), { look: 'danger' }),
      button('Edit', () => this.#edit(), { look: 'main' }),
    ];
  }

  #tick() {
    const text = lifeOf(this.#entry ?? { deadline: null, lease: null });
    if (this.#left.textContent !== text) {
      refill(this.#left, text);
    }
  }

  #edit() {
    this.#editing = true;
    refill(this.#actions);
    const leave = async () => {
      this.#editing = false;
      refill(this.#changed);
      await this.#load();
      this.#actions.querySelector('.main')?.focus();
    };
    refill(this.#content, editor({
      entry: this.#entry,
      name: () => this.#key,
      saved: leave,
      dropped: leave,
    }));
  }

  #askTime() {
    confirm({
      title: 'How long is this key to live?',
      fields: [{
        name: 'ttl', label: 'Time to live', placeholder: '30s, 15m, 1h30m',
        hint: this.#entry.lease === null
          ? 'From now on. Leave it empty for ever.'
          : 'From now on. The key also ends with its lease, even if you leave this empty.',
      }],
      yes: 'Set',
      act: async ({ ttl }) => {
        const change = await beginChange();
        await setTimeToLive(this.#key, ttl.trim() || '0s', change);
        tellWritten('The time to live is set.', change);
        attempt(() => this.#load());
      },
    });
  }

  #askName(route, title, yes, done) {
    const { revision } = this.#entry;
    confirm({
      title,
      fields: [{
        name: 'name', label: 'New name', value: toField(this.#key), required: true,
        hint: 'The new key gets the value, the time to live and the lease. The history stays with the old name.',
      }],
      yes,
      act: async ({ name }) => {
        const to = fromField(name);
        const change = await beginChange();
        await json('POST', route, { body: { key: this.#key, to, mod_revision: revision }, change }).catch(explainConflict);
        tellWritten(done, change);
        location.hash = linkTo('key', { key: to });
      },
    });
  }

  #askDelete() {
    const { revision } = this.#entry;
    confirm({
      title: 'Delete this key?',
      text: keyText(this.#key),
      yes: 'Delete',
      danger: true,
      act: async () => {
        const change = await beginChange();
        await remove(this.#key, revision, change).catch(explainConflict);
        tellWritten('Deleted.', change);
        location.hash = linkTo('keys', { prefix: this.#key.slice(0, this.#key.lastIndexOf('/') + 1) });
      },
    });
  }
}
