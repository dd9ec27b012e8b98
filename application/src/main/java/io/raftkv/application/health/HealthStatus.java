package io.raftkv.application.health;

import io.raftkv.application.api.admin.NodeStatus;
import org.jspecify.annotations.Nullable;

/**
 * The health of a node.
 *
 * @param notReady why the node should get no traffic; null if it should get traffic
 * @param fatalCondition why the node should be restarted; null if a restart would not help
 * @param stalledGroups which groups make no progress here, and why; null if all do
 */
public record HealthStatus(
    NodeStatus.@Nullable NotReady notReady,
    NodeStatus.@Nullable FatalCondition fatalCondition,
    @Nullable String stalledGroups) {
  /** The health of a node without any problem. */
  public static final HealthStatus WELL = new HealthStatus(null, null, null);

  static final String DISK_STALLED = "disk_stalled";
  static final String CUT_OFF = "cut_off";

  /** Returns whether a leader does not reach this node. */
  boolean isCutOff() {
    return notReady != null && notReady.code().equals(CUT_OFF);
  }

  /** Returns whether a disk is stalled. */
  public boolean isDiskStalled() {
    return notReady != null && notReady.code().equals(DISK_STALLED);
  }
}
