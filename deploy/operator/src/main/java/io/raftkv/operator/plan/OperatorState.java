package io.raftkv.operator.plan;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkv.operator.api.ClusterSpec;
import java.util.ArrayList;
import java.util.Collection;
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
 * @param auth whether the cluster has access control if the spec leaves {@code auth.enabled} out;
 *     null if that is not known yet
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record OperatorState(
    @Nullable Timeline serving,
    @Nullable Timeline next,
    List<Retired> retired,
    @Nullable Decommission departure,
    @Nullable Proven proven,
    String backupTrigger,
    @Nullable Boolean auth) {
  /** The state of a new cluster. */
  public static final OperatorState EMPTY =
      new OperatorState(null, null, List.of(), null, null, "", null);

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
  public boolean lacksDataOf(ClusterSpec spec) {
    return serving == null || !spec.restore().isDoneBy(serving.request());
  }

  /**
   * Returns the state that knows what a missing {@code auth.enabled} means. It means true, except
   * for an existing cluster that has never been seen with access control.
   *
   * @param pods the fingerprints of the nodes' pods
   */
  public OperatorState decidingAuth(Collection<PodFingerprint> pods) {
    Boolean decided = auth;
    if (serving == null || (proven != null && proven.shape().hasAuth())) {
      decided = true;
    } else if (auth == null && (proven != null || !pods.isEmpty())) {
      decided = pods.stream().anyMatch(PodFingerprint::hasAuth);
    }
    return new OperatorState(serving, next, retired, departure, proven, backupTrigger, decided);
  }

  /**
   * Returns the spec with the value of {@code auth.enabled} that it leaves out. The field stays
   * missing if the value is unknown, or if the spec has also lost the name of the user's Secret.
   */
  public ClusterSpec complete(ClusterSpec spec) {
    if (auth == null || spec.auth().enabled() != null) {
      return spec;
    }
    return auth && proven != null && !proven.spec().auth().existingSecret().isEmpty()
        ? spec
        : spec.withAuth(auth);
  }

  /**
   * Returns the problem of a {@linkplain #complete completed} spec that leaves out a protection
   * which the data may have; otherwise null. A forgotten field must not open the store, also not in
   * a resource that was created anew.
   */
  public @Nullable Problem omittedProtection(ClusterSpec spec) {
    if (spec.auth().enabled() == null && auth == null) {
      return Problem.Kind.SPEC.because(
          "the operator cannot tell whether the data in the claims had access control; set spec.auth.enabled to true or false");
    }
    List<String> omitted = new ArrayList<>();
    if (spec.auth().enabled() == null) {
      omitted.add("spec.auth.enabled with its existingSecret");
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
    return new OperatorState(timeline, next, retired, departure, proven, backupTrigger, auth);
  }

  OperatorState withNext(@Nullable Timeline timeline) {
    return new OperatorState(serving, timeline, retired, departure, proven, backupTrigger, auth);
  }

  OperatorState withRetired(List<Retired> timelines) {
    return new OperatorState(serving, next, timelines, departure, proven, backupTrigger, auth);
  }

  OperatorState withDeparture(@Nullable Decommission leaving) {
    return new OperatorState(serving, next, retired, leaving, proven, backupTrigger, auth);
  }

  OperatorState withProven(@Nullable Proven working) {
    return new OperatorState(serving, next, retired, departure, working, backupTrigger, auth);
  }

  /** Returns the state after the backup for this trigger was taken. */
  public OperatorState withBackupTrigger(String trigger) {
    return new OperatorState(serving, next, retired, departure, proven, trigger, auth);
  }
}
