package io.raftkv.bootstrap.node;

import io.raftkv.application.api.admin.NodeCondition;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The node's condition when it was last evaluated. {@link AlarmMonitor} sets it twice a second; the
 * node's responses to operators and its reports to other nodes carry it. Thread-safe.
 */
@Singleton
final class LatestCondition {
  private volatile @Nullable NodeCondition latest;
  private @Nullable CompletableFuture<Void> disarm; // guarded by this

  @Inject
  LatestCondition() {}

  void set(NodeCondition condition) {
    latest = condition;
  }

  /** Returns the condition; null until the node was first evaluated. */
  @Nullable NodeCondition latest() {
    return latest;
  }

  /** Asks the next evaluation to end the alarm about a full store, and completes after it. */
  synchronized CompletableFuture<Void> requestDisarm() {
    if (disarm == null) {
      disarm = new CompletableFuture<>();
    }
    return disarm;
  }

  /** Returns the request that the caller must complete; null if there is none. */
  synchronized @Nullable CompletableFuture<Void> takeDisarm() {
    CompletableFuture<Void> taken = disarm;
    disarm = null;
    return taken;
  }
}
