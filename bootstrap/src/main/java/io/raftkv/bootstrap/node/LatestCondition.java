package io.raftkv.bootstrap.node;

import io.raftkv.application.api.admin.NodeCondition;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/**
 * The node's condition when it was last evaluated. {@link AlarmMonitor} sets it twice a second; the
 * node's responses to operators and its reports to other nodes carry it. Thread-safe.
 */
@Singleton
final class LatestCondition {
  private volatile @Nullable NodeCondition latest;

  @Inject
  LatestCondition() {}

  void set(NodeCondition condition) {
    latest = condition;
  }

  /** Returns the condition; null until the node was first evaluated. */
  @Nullable NodeCondition latest() {
    return latest;
  }
}
