package io.raftkv.adapters.raft.replica;

import io.raftkv.application.port.log.SyncObserver;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.StoredValue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Receives the events of a replica. Called on threads of Ratis; must not block or throw. */
public interface ReplicaEvents extends SyncObserver {
  /** Called when the replica has seen a leader. */
  void leaderChanged(String leaderId);

  /** Called when an entry of this many commands was applied: on the apply thread, in order. */
  void applied(AppliedState view, int commands);

  /**
   * Called when the log of this node can no longer be written.
   *
   * @param error the reason; null if Ratis gives none
   */
  void logFailed(@Nullable Throwable error);

  /** Called when an entry cannot be applied: this version does not know it, or fails on it. */
  void cannotApply(long index, Throwable error);

  /** Called when an entry was not applied because too many values wait for their files. */
  void cannotWriteValues(Throwable error);

  /** Called when an entry was not applied because it needs a value that cannot be read. */
  void cannotReadValue(long index, StoredValue value, Throwable error);

  /** Called when the replica cannot take back entries that its leader lacks. */
  void diverged();

  /** Called when the replica has broken a rule of Raft. The text says which. */
  void ruleBroken(String violation);

  /**
   * Called when the leader's log may not reach back to the entries that this node needs.
   *
   * @param leaderAddress the address of the leader
   * @param firstIndex the first entry in the leader's log
   * @return completes with the state of a snapshot that is now this node's newest; with null if the
   *     leader's log has all that is needed
   */
  CompletableFuture<@Nullable AppliedState> fetchSnapshot(String leaderAddress, long firstIndex);
}
