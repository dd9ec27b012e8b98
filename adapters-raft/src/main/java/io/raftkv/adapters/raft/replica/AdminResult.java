package io.raftkv.adapters.raft.replica;

/**
 * The result of a change of the members or of the leader, which only the leader's replica can make.
 */
public sealed interface AdminResult {
  /** The change was made. */
  record Done() implements AdminResult {}

  /** This node does not lead. Nothing was changed. */
  record NotLeader() implements AdminResult {}

  /** The change failed, or did not finish in time. */
  record Failed(String reason) implements AdminResult {}
}
