// The shards over the nodes: a row for each group, and a column for each node.

import { json } from './api.js';
import { el, keyText, named, refill } from './dom.js';
import { bytes, count, many } from './format.js';
import { every } from './poll.js';

const PAUSE_MILLIS = 2_000;
const NUMBERS = ['Keys', 'Memory', 'Requests/s'];

/** Returns the section of shards, which is hidden while the cluster has none. */
export function shardSection(signal) {
  const summary = el('p', { class: 'quiet' });
  const table = el('table', {});
  const section = el('section', { 'aria-labelledby': 'shards' },
    el('h2', { id: 'shards' }, 'Shards'), summary,
    el('div', { class: 'card wide shards', tabindex: '0', role: 'group', 'aria-label': 'Shards over nodes' }, table));
  section.hidden = true;
  let shown = '';

  every(PAUSE_MILLIS, signal, async () => {
    const { shards, nodes } = await json('GET', 'cluster/shards', { signal });
    const live = shards.filter((shard) => shard.stage !== 'ended');
    const now = JSON.stringify([live, nodes]);
    section.hidden = live.length < 2;
    if (!section.hidden && now !== shown) { // otherwise selected text would be lost each time
      shown = now;
      refill(summary, summarise(live.filter((shard) => shard.id !== 0), nodes));
      refill(table, head(nodes), el('tbody', {}, live.map((shard) => row(shard, nodes))));
    }
  });
  return section;
}

function summarise(shards, nodes) {
  const leaderless = shards.filter((shard) => !shard.leader_id).length;
  const missing = shards.reduce((sum, shard) => sum + shard.missing_replicas, 0);
  return [
    // A user with a root sees only its own shards, and no nodes.
    many(shards.length, 'shard') + (nodes.length === 0 ? '.' : ` and the first group on ${many(nodes.length, 'node')}.`),
    leaderless > 0 && `${many(leaderless, 'shard has', 'shards have')} no leader.`,
    missing > 0 && `${many(missing, 'replica is', 'replicas are')} missing.`,
  ].filter(Boolean).join(' ');
}

function head(nodes) {
  return el('thead', {}, el('tr', {},
    el('th', { scope: 'col' }, 'Shard'),
    NUMBERS.map((words) => el('th', { scope: 'col', class: 'number' }, words)),
    nodes.map((node) => el('th', { scope: 'col' }, node.id, node.zone !== '' && ` (${node.zone})`,
      el('small', {}, many(node.replicas, 'shard')), el('small', {}, bytes(node.memory_bytes))))));
}

function row(shard, nodes) {
  const stage = { filling: `splits from ${shard.partner}`, returning: `merges into ${shard.partner}` }[shard.stage];
  const memory = bytes(shard.memory_bytes) + (shard.quota_bytes ? ` of ${bytes(shard.quota_bytes)}` : '');
  return named(el('tr', {},
    el('th', { scope: 'row' }, shard.id === 0 ? 'First group' : `Shard ${shard.id}`,
      stage && badge(stage, 'warned'), !shard.leader_id && badge('no leader', 'bad'),
      el('small', { class: 'running' }, ...range(shard))),
    [count(shard.keys), memory, count(shard.requests_per_second)].map((text) => el('td', { class: 'number' }, text)),
    nodes.map((node) => el('td', {}, replica(shard, node)))), ['Shard', ...NUMBERS, ...nodes.map((node) => node.id)]);
}

function range({ id, prefix, from, to }) {
  if (prefix !== undefined) {
    return prefix === '' ? ['all keys'] : ['prefix ', keyText(prefix)];
  }
  if (from === undefined) {
    return [id === 0 ? 'all other keys' : 'hidden range'];
  }
  return [...(from ? ['from ', keyText(from), ' '] : []), ...(to ? ['up to ', keyText(to)] : ['on'])];
}

function replica(shard, node) {
  const wanted = shard.nodes.includes(node.id);
  const votes = shard.members.length === 0 ? wanted : shard.members.includes(node.id);
  if (!wanted && !votes) {
    return null;
  }
  if (!node.answers) {
    return badge('silent', 'bad');
  }
  if (wanted !== votes) {
    return badge(wanted ? 'joining' : 'leaving', 'warned');
  }
  return shard.leader_id === node.id ? badge('leader', 'leader') : badge('follower', '');
}

function badge(words, look) {
  return el('span', { class: `badge ${look}` }, words);
}
