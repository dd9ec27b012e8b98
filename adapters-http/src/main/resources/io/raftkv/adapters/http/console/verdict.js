// Describes the state of the cluster and its problems in words.

import { sentence } from './api.js';
import { many } from './format.js';
import { answers, isWritable, majority, storing, voters } from './quorum.js';

/** The number of missing entries above which a node is reported. */
const LAG_MAX = 1_000;

/** The reasons why a member does not serve. */
const OBSTACLES = {
  disk_full: 'has a full disk. Make room there, and it comes back by itself',
  disk_stalled: 'has a disk that hangs. Look after that, and it comes back by itself',
  log_failed: 'cannot write its log. See its own log for the reason, then restart it',
  log_stalled: 'gets no new file for its log. See its own log for the reason',
  recovering: 'is catching up with the others',
  diverged: 'has a state that differs from the others, and serves nobody. Remove it, and join it anew with empty folders',
  removed: 'was removed from the cluster',
  outdated: 'is of an older version than the others. Install theirs, and it goes on',
  shutting_down: 'is stopping',
  no_leader: 'sees no leader',
};

/** The alarms during which no client can write. */
const STOPS_WRITES = ['store_full'];

/**
 * Describes the state of the cluster in lines of text. The look is good, warned if something needs
 * care, or bad if nobody can write.
 */
export function judge(now) {
  const { nodes, leadership, obstacle } = now;
  const alone = leadership.state === 'standalone';
  const troubles = alone ? [obstacle].filter(Boolean) : clusterTroubles(now);
  const alarms = alarmsOf(now).map(({ ids, message }) => (alone ? '' : `${ids.join(', ')}: `) + sentence(message));
  const stopped = alone ? obstacle !== null : !isWritable(now);
  const full = nodes.some((node) => node.alarms?.some(({ code }) => STOPS_WRITES.includes(code)));
  if (stopped || full) {
    return { look: 'bad', lines: [...troubles, ...alarms] };
  }
  if (troubles.length + alarms.length > 0) {
    return { look: 'warned', lines: [...troubles, ...alarms] };
  }
  return {
    look: 'good',
    lines: [alone
      ? 'This server stands alone, and serves.'
      : `${leadership.leader_id} leads, and all ${many(nodes.length, 'node')} serve.`],
  };
}

function clusterTroubles(now) {
  const { nodes, leadership, obstacle } = now;
  const all = voters(nodes).length;
  const stored = storing(nodes).length;
  const quorum = majority(all);
  const troubles = nodes.map((node) => trouble(node)).filter(Boolean);
  if (leadership.leader_id === '') {
    return [`Nobody leads. Writes wait until ${quorum} of ${all} nodes see each other.`, ...troubles];
  }
  if (stored < quorum) {
    return [`Writes wait until ${quorum} of ${all} nodes can store them. Now ${stored} can.`, ...troubles];
  }
  if (obstacle !== null) {
    troubles.unshift(`This node, ${leadership.node_id}, takes no traffic: ${obstacle}`);
  }
  if (stored < all) {
    troubles.push(stored > quorum
      ? `Writes go on, and would if ${many(stored - quorum, 'more node')} failed.`
      : 'Writes go on, but not if one more node fails.');
  }
  return troubles;
}

/**
 * Returns the alarms as {ids, message}, with the members that raise them. Alarms that repeat what the
 * states of the members say are left out.
 */
function alarmsOf({ nodes, leadership }) {
  const repeated = [
    leadership.leader_id === '' && 'no_leader',
    !nodes.every(answers) && 'member_silent',
  ];
  const found = new Map();
  for (const { id, alarms = [] } of nodes) {
    for (const { code, message } of alarms.filter((alarm) => !repeated.includes(alarm.code))) {
      found.set(message, { ids: [...(found.get(message)?.ids ?? []), id], message });
    }
  }
  return [...found.values()];
}

/** Returns the problem of a member, or null if there is none. */
function trouble(node) {
  if (!answers(node)) {
    return `${node.id} ${node.obstacle === 'other_cluster' ? 'belongs to another cluster' : 'does not answer'}.`;
  }
  if (node.obstacle) {
    return `${node.id} ${OBSTACLES[node.obstacle] ?? `does not serve (${node.obstacle})`}.`;
  }
  return node.lag > LAG_MAX ? `${node.id} is ${many(node.lag, 'entry', 'entries')} behind.` : null;
}
