// Computes from the states of the members what the cluster can do now.

/**
 * The obstacles of a member that takes no new clients, but stores entries. A member with any
 * other obstacle has left Raft.
 */
const STORING = ['recovering', 'shutting_down'];

/** Returns the members that count for a majority. */
export function voters(nodes) {
  return nodes.filter((node) => node.suffrage === 'Voter');
}

/** Returns how many of so many voters are a majority. */
export function majority(number) {
  return Math.floor(number / 2) + 1;
}

export function answers(node) {
  return node.state !== 'unreachable';
}

function serves(node) {
  return answers(node) && !node.obstacle;
}

/** Returns the voters that can store writes now. */
export function storing(nodes) {
  return voters(nodes).filter((node) => serves(node) || (answers(node) && STORING.includes(node.obstacle)));
}

/** Returns whether the cluster can store writes: it has a leader, and a majority stores. */
export function isWritable({ nodes, leadership }) {
  return leadership.leader_id !== '' && storing(nodes).length >= majority(voters(nodes).length);
}

/** Returns whether the leadership can be transferred to the member. */
export function canLead(node, now) {
  return isWritable(now) && node.suffrage === 'Voter' && node.state !== 'leader' && serves(node);
}

/** Returns whether the member can be removed. The others must be a majority without it. */
export function canLeave(node, now) {
  const others = voters(now.nodes).filter((other) => other.id !== node.id);
  return isWritable(now) && others.length > 0 && others.filter(serves).length >= majority(others.length);
}
