package io.raftkv.application.api.admin;

import io.raftkv.application.api.Refusal;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.lease.Lease;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reports the state of this node. Thread-safe; does not block. */
public interface NodeStatusProvider {
  /** Returns the node's role, and whether the node may serve. */
  NodeStatus status();

  /**
   * Returns a problem that an operator should fix although the node serves; null if there is none.
   */
  default @Nullable String warning() {
    return null;
  }

  /** Returns the node's condition, with its alarms; null until the node has first evaluated it. */
  default @Nullable NodeCondition condition() {
    return null;
  }

  /** Returns the current revision of the store, which costs less than all statistics. */
  default long revision() {
    return statistics().revision();
  }

  /**
   * Returns a future that completes once {@link #revision} is no lower than it was before the
   * node's last start. Its result is null then, or the reason why the node cannot know that yet.
   */
  default CompletableFuture<@Nullable Refusal> whenCaughtUp() {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Returns a future that completes once the state has all that the node has shown or acknowledged,
   * as for a stale read. Its result is false if the node has given up waiting for that.
   */
  default CompletableFuture<Boolean> whenReadable() {
    return CompletableFuture.completedFuture(true);
  }

  /**
   * Returns a future that completes once {@link #revision} includes every write that any node has
   * acknowledged before the call. Its result is null then, or the reason why the node cannot know.
   */
  default CompletableFuture<@Nullable Refusal> whenCurrent() {
    return CompletableFuture.completedFuture(null);
  }

  /** Returns the revision of the first group's last compaction; -1 if there was none. */
  default long compactedRevision() {
    return -1;
  }

  /**
   * Ends this node's alarm about a full store, until the node refuses another write. The future
   * completes once {@link #condition} shows that.
   */
  default CompletableFuture<Void> disarmStoreFull() {
    return CompletableFuture.completedFuture(null);
  }

  /** Returns whether the node has caught up since its start. Its revision only rises from then. */
  default boolean hasCaughtUp() {
    return true;
  }

  /** Returns the node's counters and sizes. */
  StoreStatistics statistics();

  /** Returns how far back the groups on this node reach. */
  default HistoryReach historyReach() {
    return HistoryReach.UNKNOWN;
  }

  /** Works as {@link #historyReach}, but waits for the first measurement after a start. */
  default CompletableFuture<HistoryReach> awaitHistoryReach() {
    return CompletableFuture.completedFuture(historyReach());
  }

  /** The leases and the auth state as a node has applied them. The auth state keeps changing. */
  record LocalState(List<Lease> leases, AuthState auth) {}

  /** Returns what this node has applied, without asking a quorum; null if the node cannot tell. */
  default @Nullable LocalState localState() {
    return null;
  }
}
