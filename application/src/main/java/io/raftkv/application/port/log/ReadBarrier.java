package io.raftkv.application.port.log;

import io.raftkv.application.api.Refusal;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Waits until the local state is fresh enough for a linearizable read.
 *
 * <p>Source of the read index: D. Ongaro, "Consensus: Bridging Theory and Practice" (2014), section
 * 6.4.
 */
@FunctionalInterface
public interface ReadBarrier {
  /**
   * The barrier of a standalone node. Such a node applies a write before it acknowledges the write,
   * so its state is always fresh.
   */
  ReadBarrier ALONE = () -> CompletableFuture.completedFuture(new Reached(null));

  /**
   * Returns a future that completes once this node has applied every write acknowledged before the
   * call.
   */
  CompletableFuture<Reached> reach();

  /**
   * Returns a future that completes once the state has everything that this node has shown or
   * acknowledged before the call, even before its last start. A stale read waits for this. It is
   * complete at once unless the node has just started, or has acknowledged a write before applying
   * it.
   */
  default CompletableFuture<Reached> reachShown() {
    return ALONE.reach();
  }

  /**
   * Returns a future that completes once this node has applied every entry that it knows to be
   * committed. This needs no quorum. After a start, a node otherwise applies no entry before it has
   * a leader.
   */
  default CompletableFuture<Reached> reachCommitted() {
    return ALONE.reach();
  }

  /**
   * Returns why even a stale read of the local state would be wrong, or null if it would not be.
   */
  default @Nullable Refusal unavailableReason() {
    return null;
  }

  /**
   * The result of a barrier. The state is fresh if the refusal is null; otherwise the refusal says
   * why not.
   */
  record Reached(@Nullable Refusal refusal) {}
}
