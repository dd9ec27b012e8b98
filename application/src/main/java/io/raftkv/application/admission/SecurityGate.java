package io.raftkv.application.admission;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.problem.Problem;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The check that a node has the security settings of its cluster. Thread-safe; no method blocks.
 */
public interface SecurityGate {
  /** The gate of a node that has nothing to compare. */
  SecurityGate OPEN = new SecurityGate() {};

  /** Returns whether the node has yet to learn the settings of the other members. */
  default boolean isPending() {
    return false;
  }

  /** Waits for those settings. The future has null once they are known, or else the reason. */
  default CompletableFuture<@Nullable Refusal> whenKnown() {
    return CompletableFuture.completedFuture(null);
  }

  /** Returns the problem of a node that lacks a setting; null if none is known to be missing. */
  default @Nullable Problem problem() {
    return null;
  }
}
