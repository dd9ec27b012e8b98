package io.raftkv.adapters.raft.group;

import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.AppliedIndex;

/** The settings, state, calls and threads that all parts of one Raft group share. */
public record GroupContext(
    RaftOptions options,
    LocalIdentity identity,
    JoinState joinState,
    ServingState serving,
    CurrentReplica current,
    AppliedIndex applied,
    PeerCalls peers,
    RaftThreads threads) {
  /** Creates the context of a group that has no replica yet. */
  public GroupContext(
      RaftOptions options, LocalIdentity identity, PeerCalls peers, RaftThreads threads) {
    this(
        options,
        identity,
        new JoinState(options.startMode()),
        new ServingState(options.group()),
        new CurrentReplica(),
        new AppliedIndex(),
        peers,
        threads);
  }
}
