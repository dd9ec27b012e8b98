// The members of the cluster, and the actions of admins on them.

import { json } from './api.js';
import { confirm, tell } from './dialogs.js';
import { button, el, named, refill } from './dom.js';
import { count, remaining } from './format.js';
import { canLead, canLeave } from './quorum.js';
import { may } from './session.js';

const PATIENT = { patient: true };
const COLUMNS = ['Node', 'Role', 'Clients reach it at', 'Applied', 'Behind'];
const NUMBERS = ['Applied', 'Behind'];

/**
 * The table of nodes. Rows stay in place when their numbers change, so nobody clicks a wrong
 * button.
 */
export class Nodes {
  #rows = new Map();
  #body = el('tbody', {});
  node = el('section', { 'aria-labelledby': 'nodes' },
    el('h2', { id: 'nodes' }, 'Nodes'),
    el('div', { class: 'card wide' },
      el('table', {},
        el('thead', {}, el('tr', {},
          COLUMNS.map((words) => el('th', { scope: 'col', class: NUMBERS.includes(words) && 'number' }, words)),
          may('admin') && el('th', { scope: 'col' }, el('span', { class: 'unseen-words' }, 'Actions')))),
        this.#body)));

  show(now) {
    const { nodes } = now;
    if (nodes.map((node) => node.id).join() !== [...this.#rows.keys()].join()) {
      this.#rows = new Map(nodes.map((node) => [node.id, new Row(node.id)]));
      refill(this.#body, [...this.#rows.values()].map((row) => row.node));
    }
    for (const node of nodes) {
      this.#rows.get(node.id).show(node, now);
    }
  }
}

class Row {
  #own = el('small', {}, 'this node');
  #running = el('small', { class: 'running' });
  #role = el('td', {});
  #address = el('td', { class: 'long' });
  #applied = el('td', { class: 'number' });
  #behind = el('td', { class: 'number' });
  #lead;
  #remove;
  node;

  constructor(id) {
    this.#lead = button('Make leader', () => makeLeader(id), { look: 'small' });
    this.#remove = button('Remove…', () => removeNode(id), { look: 'small' });
    this.node = named(el('tr', {},
      el('th', { scope: 'row' }, id, this.#own, this.#running),
      this.#role, this.#address, this.#applied, this.#behind,
      may('admin') && el('td', { class: 'actions' }, this.#lead, this.#remove)), COLUMNS);
  }

  show(node, now) {
    const alone = node.state === 'standalone';
    const look = node.state === 'unreachable' ? 'bad' : node.obstacle ? 'warned' : node.state;
    this.#own.hidden = node.id !== now.leadership.node_id || alone;
    refill(this.#running, running(node));
    refill(this.#role, el('span', { class: `badge ${look}` }, node.state),
      node.obstacle && look !== 'bad' && el('small', {}, node.obstacle.replaceAll('_', ' ')));
    refill(this.#address, node.http_addr || '–');
    refill(this.#applied, count(node.applied_index));
    refill(this.#behind, count(node.lag));
    this.#lead.hidden = alone || !canLead(node, now);
    this.#remove.hidden = alone || !canLeave(node, now);
  }
}

/** Returns the member's version and commit, and how long it runs, as far as they are known. */
function running({ version, commit, uptime_seconds: seconds }) {
  return [version && `version ${version}`, commit && `commit ${commit}`, seconds !== undefined && `up ${remaining(seconds * 1000)}`]
    .filter(Boolean).join(', ');
}

function makeLeader(id) {
  return confirm({
    title: `Let ${id} lead?`,
    text: 'Writes wait for a moment while the leadership moves. None is lost.',
    yes: 'Make leader',
    async act() {
      await json('POST', 'cluster/leadership/transfer', { body: { target_node_id: id }, ...PATIENT });
      tell(`${id} leads.`);
    },
  });
}

function removeNode(id) {
  return confirm({
    title: `Remove ${id} from the cluster?`,
    text: 'It stops serving, and the others no longer wait for it. To come back it must join anew, with an empty data folder.',
    yes: `Remove ${id}`,
    danger: true,
    async act() {
      await json('POST', 'cluster/remove', { body: { node_id: id }, ...PATIENT });
      tell(`${id} is no longer a member.`);
    },
  });
}
