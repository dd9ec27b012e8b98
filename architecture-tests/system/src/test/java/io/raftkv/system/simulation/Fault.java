package io.raftkv.system.simulation;

/** The kinds of faults. Each affects one node, or the links between that node and the others. */
enum Fault {
  ISOLATE,
  BLOCK_INCOMING,
  BLOCK_OUTGOING,
  /** Blocks both directions between the node and one other node. */
  CUT_LINK,
  DROP_FRAMES,
  REPEAT_FRAMES,
  DELAY_FRAMES,
  RESET_CONNECTIONS,
  HOLD_SYNCS,
  HOLD_APPENDS,
  /** Asks the node to make another one the leader, which then stands for election at once. */
  TRANSFER_LEADERSHIP,
  CUT_POWER,
  CUT_POWER_OF_ALL
}
