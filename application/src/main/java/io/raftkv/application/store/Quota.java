package io.raftkv.application.store;

import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.dedup.DedupRules;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.state.StateMachine;
import org.jspecify.annotations.Nullable;

/** The memory that the keys and the remembered requests of a store may use. Thread-safe. */
final class Quota {
  private final StateMachine state;
  private volatile long bytes;
  private volatile long ofPeers = Long.MAX_VALUE;

  Quota(StateMachine state, long bytes) {
    this.state = state;
    this.bytes = bytes;
  }

  long bytes() {
    return bytes;
  }

  void bytes(long now) {
    bytes = now;
  }

  /** Sets what the store may use on the fullest of the other nodes that have a replica. */
  void ofPeers(long now) {
    ofPeers = now;
  }

  /** Returns what the store may still take on all its nodes; negative if it uses too much. */
  long room() {
    return Math.min(bytes, ofPeers) - used();
  }

  /** Returns what the store uses. */
  long used() {
    return state.bytes() + state.requestBytes();
  }

  /**
   * Returns whether a command fits into the quota. A command that adds nothing always fits, because
   * otherwise nobody could free memory in a full store.
   */
  boolean hasRoomFor(Command command) {
    long room = room();
    return MemoryEstimate.mostAdded(command) <= room
        || MemoryEstimate.added(command, state.keySpace()) <= Math.max(0, room);
  }

  /**
   * Returns whether the store can remember one more request. A root that shares the group with
   * other users must leave room for theirs.
   */
  boolean hasRoomForRequest(@Nullable AuthContext sender, RequestId id) {
    Key root = sender == null ? null : state.authState().rootOf(sender.actor().userId());
    return state.requestBytes() <= bytes / 2
        && (root == null
            || isAlone(root)
            || state.leavesRoomForRequests(root, DedupRules.clientOf(sender, id), bytes / 2));
  }

  /** Returns whether the group serves no keys outside of the root. */
  boolean isAlone(Key root) {
    return state.ownership().ownedRanges().isWithin(Scope.rootedAt(root).ranges());
  }
}
