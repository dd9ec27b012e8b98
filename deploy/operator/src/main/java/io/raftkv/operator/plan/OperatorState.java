package io.raftkv.operator.plan;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkv.operator.api.ClusterSpec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The operator's decisions about one cluster that must outlive its process, stored as JSON in a
 * ConfigMap. Everything else is observed anew.
 *
 * @param serving the timeline that the Service selects; null before the first one is formed
 * @param next the timeline that is being formed; null if there is none
 * @param retired the timelines that served before, and whose pods or claims still exist
 * @param departure the serving node whose data are being given up; null if there is none
 * @param proven the last spec with which all serving nodes were healthy
 * @param backupTrigger the last value of {@code backup.trigger} that has got its backup
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record OperatorState(
    @Nullable Timeline serving,
    @Nullable Timeline next,
    List<Retired> retired,
    @Nullable Decommission departure,
    @Nullable Proven proven,
    String backupTrigger) {
  /** The state of a new cluster. */
  public static final OperatorState EMPTY =
      new OperatorState(null, null, List.of(), null, null, "");

  /**
   * One Raft cluster with its own history. A restore begins the next timeline.
   *
   * @param size the number of nodes, whose ordinals begin with 0
   * @param request the restore that was requested; empty if the timeline began without data
   * @param backup the one backup or moment that all nodes restore; empty until it is verified
   */
  public record Timeline(int number, int size, String request, String backup, Stage stage) {
    Timeline withSize(int newSize) {
      return new Timeline(number, newSize, request, backup, stage);
    }

    Timeline withBackup(String newBackup) {
      return new Timeline(number, size, request, newBackup, stage);
    }

    Timeline withStage(Stage newStage) {
      return new Timeline(number, size, request, backup, newStage);
    }
  }

  /** The stage of a timeline. Only one that has never served can leave the first stage. */
  public enum Stage {
    NORMAL,
    RESETTING_ADMIN,
    ABANDONED
  }

  /** A timeline that has stopped serving, and when it did so. */
  public record Retired(int number, long sinceMillis) {}

  /** A node that gives up its data. */
  public record Decommission(int ordinal, Cause cause) {}

  /** The cause of a decommission. */
  public enum Cause {
    /** The cluster shrinks, and the node does not come back. */
    SURPLUS,
    /** A user asked for a new volume. */
    REQUESTED,
    /** The node's data or machine are lost. */
    LOST
  }

  /**
   * A spec, and the fingerprint of its pods. A field that is new in the spec is null in a state
   * that an older operator stored.
   */
  public record Proven(PodFingerprint shape, ClusterSpec spec) {}

  /** Returns whether the spec asks for other data than those that are served. */
  boolean lacksDataOf(ClusterSpec spec) {
    String request = spec.restore().request();
    return serving == null || (!request.isEmpty() && !request.equals(serving.request()));
  }

  /**
   * Returns the problem of a spec that leaves out a protection which the data have; otherwise null.
   * A forgotten field must not open the store, also not in a resource that was created anew.
   */
  public @Nullable Problem omittedProtection(ClusterSpec spec) {
    List<String> omitted = new ArrayList<>();
    if (proven != null && proven.spec().auth().applies() && spec.auth().enabled() == null) {
      omitted.add("spec.auth.enabled");
    }
    if (proven != null && proven.spec().tls().applies() && spec.tls().enabled() == null) {
      omitted.add("spec.tls.enabled");
    }
    return omitted.isEmpty()
        ? null
        : Problem.Kind.SPEC.because(
            "the spec leaves out "
                + String.join(" and ", omitted)
                + ", which the nodes have; give true to keep the protection, or false to give it up");
  }

  OperatorState withServing(Timeline timeline) {
    return new OperatorState(timeline, next, retired, departure, proven, backupTrigger);
  }

  OperatorState withNext(@Nullable Timeline timeline) {
    return new OperatorState(serving, timeline, retired, departure, proven, backupTrigger);
  }

  OperatorState withRetired(List<Retired> timelines) {
    return new OperatorState(serving, next, timelines, departure, proven, backupTrigger);
  }

  OperatorState withDeparture(@Nullable Decommission leaving) {
    return new OperatorState(serving, next, retired, leaving, proven, backupTrigger);
  }

  OperatorState withProven(@Nullable Proven working) {
    return new OperatorState(serving, next, retired, departure, working, backupTrigger);
  }

  /** Returns the state after the backup for this trigger was taken. */
  public OperatorState withBackupTrigger(String trigger) {
    return new OperatorState(serving, next, retired, departure, proven, trigger);
  }
}
