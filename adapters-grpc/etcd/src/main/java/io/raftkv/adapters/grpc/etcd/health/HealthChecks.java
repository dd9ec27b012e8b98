package io.raftkv.adapters.grpc.etcd.health;

import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.NodeStatus;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The results of etcd's checks at one moment. They come from the node's status and not from a read,
 * so a probe gets its response while a disk hangs.
 */
public final class HealthChecks {
  /** The reasons for which a node that has once caught up should get no serializable reads. */
  private static final Set<String> UNREADABLE =
      Set.of(
          "recovering",
          "joining",
          "draining",
          "removed",
          "diverged",
          "outdated",
          "setting_missing");

  private static final Set<String> FULL = Set.of("store_full", "disk_full");

  private final UseCases useCases;
  private final @Nullable String fatal;
  private final @Nullable String notReady;
  private final String code; // of the reason why the node is not ready

  /**
   * The result of one check.
   *
   * @param failure null if the check has passed
   */
  public record Check(String name, @Nullable String failure) {}

  /** Reads the node's status. Does not block. */
  public HealthChecks(UseCases useCases) {
    this.useCases = useCases;
    NodeStatus status = useCases.node().status();
    fatal = status.fatalCondition() == null ? null : status.fatalCondition().message();
    notReady = status.notReady() == null ? null : status.notReady().message();
    code = status.notReady() == null ? "" : status.notReady().code();
  }

  /** Returns the checks of {@code /livez}, which fail only if a restart would help. */
  public List<Check> liveness() {
    return List.of(new Check("serializable_read", fatal));
  }

  /** Returns the checks of {@code /readyz}. */
  public List<Check> readiness() {
    return List.of(
        new Check("data_corruption", isCorrupt() ? "alarm activated: CORRUPT" : null),
        new Check("serializable_read", unreadableReason()),
        new Check("linearizable_read", notReady),
        new Check(
            "non_learner", useCases.cluster().isLearner() ? "the member is a learner" : null));
  }

  /**
   * Returns why {@code /health} fails; null if it does not.
   *
   * @param isSerializable whether the cluster does not count. Liveness probes ask for that
   */
  public @Nullable String unhealthyReason(boolean isSerializable, List<String> excludedAlarms) {
    if (isFull() && !excludedAlarms.contains("NOSPACE")) {
      return "ALARM NOSPACE";
    }
    if (isCorrupt() && !excludedAlarms.contains("CORRUPT")) {
      return "ALARM CORRUPT";
    }
    if (isSerializable) {
      return fatal;
    }
    return code.equals("no_leader") ? "RAFT NO LEADER" : notReady;
  }

  /** Returns why the node should get no serializable reads; null if it may. */
  @Nullable String unreadableReason() {
    return UNREADABLE.contains(code) || !useCases.node().hasCaughtUp() ? notReady : fatal;
  }

  /** Returns whether the node refuses writes because its store or its disk is full. */
  public boolean isFull() {
    NodeCondition condition = useCases.node().condition();
    return FULL.contains(code)
        || (condition != null
            && condition.alarms().stream().anyMatch(alarm -> FULL.contains(alarm.code())));
  }

  private boolean isCorrupt() {
    return code.equals("diverged");
  }
}
