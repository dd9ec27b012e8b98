// The page with an overview of the cluster.

import { ask, json, sentence } from './api.js';
import { busy, tell } from './dialogs.js';
import { button, el, refill } from './dom.js';
import { bytes, count, many } from './format.js';
import { gauges } from './gauges.js';
import { zonedTime } from './moment.js';
import { Nodes } from './nodes.js';
import { every } from './poll.js';
import { save } from './save.js';
import { may } from './session.js';
import { shardSection } from './shards.js';

const PAUSE_MILLIS = 2_000;
const LOOKS = { healthy: 'good', degraded: 'warned', failing: 'bad' };

/** Fills the page and returns its title. */
export function overviewPage(main, _, signal) {
  const verdict = el('div', { class: 'verdict', role: 'status' }, el('p', {}, 'Asking…'));
  const facts = new Facts();
  const nodes = new Nodes();
  const shards = shardSection(signal);
  refill(main,
    el('div', { class: 'head' }, el('h1', {}, 'Overview'), may('admin') && copies()),
    verdict, facts.node, nodes.node, shards, gauges(signal));
  let said = '';

  function say({ look, lines }) {
    if (said !== lines.join()) { // otherwise a screen reader would read it aloud each time
      said = lines.join();
      verdict.className = `verdict ${look}`;
      refill(verdict, lines.map((line) => el('p', {}, line)));
    }
  }

  every(PAUSE_MILLIS, signal, async () => {
    const now = await look(signal).catch((fault) => {
      say({ look: 'bad', lines: [fault.message] });
      throw fault;
    });
    say({ look: LOOKS[now.health], lines: describe(now) });
    facts.show(now);
    nodes.show(now);
  });
  return 'Overview';
}

async function look(signal) {
  const [{ nodes, health, problems }, leadership, stats] = await Promise.all([
    json('GET', 'cluster/nodes', { signal }),
    json('GET', 'cluster/leadership', { signal }),
    json('GET', 'stats', { signal }),
  ]);
  return { nodes, health, problems, leadership, stats };
}

/** Returns the server's own words for its problems, or else says who serves. */
function describe({ nodes, problems, leadership }) {
  if (problems.length > 0) {
    return problems.map(({ message }) => sentence(message));
  }
  return [leadership.state === 'standalone'
    ? 'This server stands alone, and serves.'
    : `${leadership.leader_id} leads, and all ${many(nodes.length, 'node')} serve.`];
}

/** The main numbers of the store and the cluster. */
class Facts {
  #numbers = {};
  node = el('dl', { class: 'facts' });

  constructor() {
    const names = {
      keys: 'Keys', memory: 'Size of the store', revision: 'Revision', history: 'History since',
      leader: 'Leader', term: 'Term', changes: 'Changes of leader',
    };
    for (const [name, words] of Object.entries(names)) {
      this.#numbers[name] = el('dd', {}, '–');
      this.node.append(el('div', {}, el('dt', {}, words), this.#numbers[name]));
    }
  }

  show({ nodes, stats, leadership }) {
    const own = nodes.find((node) => node.id === leadership.node_id);
    const alone = leadership.state === 'standalone';
    this.#numbers.leader.parentElement.hidden = alone;
    this.#numbers.term.parentElement.hidden = alone;
    this.#numbers.changes.parentElement.hidden = alone;
    refill(this.#numbers.keys, count(stats.key_count));
    this.#numbers.memory.parentElement.hidden = !own?.quota_bytes;
    if (own?.quota_bytes) { // a user with a root gets 0
      refill(this.#numbers.memory, `${bytes(own.size_bytes)} of ${bytes(own.limit_bytes)}`);
    }
    refill(this.#numbers.revision, stats.revision === null ? 'unknown' : count(stats.revision));
    this.#numbers.history.parentElement.hidden = !stats.history_since;
    refill(this.#numbers.history, stats.history_since && zonedTime(stats.history_since));
    refill(this.#numbers.leader, leadership.leader_id || 'none');
    refill(this.#numbers.term, count(leadership.term));
    refill(this.#numbers.changes, count(leadership.leadership_changes));
  }
}

/** Returns the admins' buttons for snapshots, backups and bug reports. */
function copies() {
  const snapshot = button('Take a snapshot', () => busy(snapshot, async () => {
    const taken = await json('POST', 'admin/snapshot', { patient: true });
    tell(`${taken.snapshot} lies on this server's disk.`);
  }));
  const backup = button('Download a backup', () => busy(backup, async () => {
    const response = await ask('GET', 'admin/backup', { patient: true });
    const [, name] = /filename="([^"]+)"/.exec(response.headers.get('Content-Disposition'));
    save(name, await response.blob());
  }));
  const debug = button('Download a debug archive', () => busy(debug, async () => {
    tell('The nodes record for five seconds. In the archive, report.json names those that are missing.');
    const response = await ask('POST', 'admin/debug', { patient: true });
    save('raftkv-debug.zip', await response.blob());
  }));
  return el('div', { class: 'actions' }, snapshot, backup, debug);
}
