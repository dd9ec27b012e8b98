package io.raftkv.operator.control;

import io.raftkv.operator.api.ClusterStatus;
import io.raftkv.operator.plan.OperatorState;
import io.raftkv.operator.plan.Problem;
import io.raftkv.operator.store.Reply;
import io.raftkv.operator.store.StoreClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Requests the backup that {@code backup.trigger} calls for, and polls the leader for the state of
 * a cluster's backups.
 */
final class BackupMonitor {
  private static final String PATH = "/admin/backups";
  private static final Duration QUESTION = Duration.ofSeconds(4);
  private static final Duration LONGEST = Duration.ofHours(2);
  private static final Duration CALM = Duration.ofMinutes(1);
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final ReconcileContext scope;
  private final ReconcileCache memory;
  private ClusterStatus.@Nullable LastBackup last;
  private @Nullable String failure;

  /**
   * A request for a backup. A restarted operator sends the request again, so a trigger may get two
   * backups.
   */
  record Attempt(List<Object> purpose, Instant began, CompletableFuture<Reply> answer) {}

  /** The leader's response about its backups, and the time until which it is cached. */
  record Result(String circumstances, Instant until, Reply state) {}

  BackupMonitor(ReconcileContext scope, ReconcileCache memory) {
    this.scope = scope;
    this.memory = memory;
  }

  /** Returns the operator's state, with the trigger if its backup has been stored. */
  OperatorState look(OperatorState ledger, Observation serving) {
    ClusterStatus before = scope.cluster().getStatus();
    int timeline = ledger.serving() == null ? 0 : ledger.serving().number();
    last =
        before != null && Objects.equals(before.timeline(), timeline) ? before.lastBackup() : null;
    StoreClient.Endpoint leader = serving.leader();
    if (leader == null || scope.spec().backup().place().isEmpty()) {
      return ledger;
    }
    Reply state =
        state(
            leader, serving.nodes().leader() + " " + scope.cluster().getMetadata().getGeneration());
    note(state);
    if (!state.text("failure").isEmpty()) {
      failure = "the backup to " + state.text("place") + " failed: " + state.text("failure");
    }
    String trigger = scope.spec().backup().trigger();
    List<Object> purpose = List.of(trigger, timeline, scope.spec().backup().place());
    Attempt attempt = memory.backup;
    if (attempt != null && !attempt.purpose().equals(purpose)) {
      attempt = null;
      memory.backup = null;
      memory.backupFailure = null;
    }
    if (!isDue(ledger)) {
      return ledger;
    }
    Reply answer = attempt == null ? null : attempt.answer().getNow(null);
    if (answer != null && answer.ok()) {
      note(answer);
      failure = null;
      memory.backupState = null;
      memory.backupFailure = null;
      scope
          .kube()
          .tell(
              scope.cluster(),
              false,
              "BackedUp",
              "the backup " + answer.text("newest") + " is stored in " + answer.text("place"));
      return ledger.withBackupTrigger(trigger);
    }
    if (answer != null) {
      memory.backupFailure = answer.error();
    }
    // Nodes that do not have the current backup target yet would store the backup in the old one.
    boolean hasPlace =
        ledger.proven() == null
            || ledger.proven().spec().backup().place().equals(scope.spec().backup().place());
    if (hasPlace
        && (attempt == null
            || (answer != null && scope.now().isAfter(attempt.began().plus(RETRY))))) {
      memory.backup = new Attempt(purpose, scope.now(), leader.call("POST", PATH, null, LONGEST));
    }
    failure = memory.backupFailure != null ? memory.backupFailure : failure;
    return ledger;
  }

  /**
   * Returns the leader's cached response, or sends a new request. Each request adds a line in the
   * node's audit log.
   */
  private Reply state(StoreClient.Endpoint leader, String circumstances) {
    Result known = memory.backupState;
    if (known != null
        && known.circumstances().equals(circumstances)
        && scope.now().isBefore(known.until())) {
      return known.state();
    }
    Reply state = leader.call("GET", PATH, null, QUESTION).join();
    boolean calm =
        state.status() == 404
            || (!state.text("newest").isEmpty() && state.text("failure").isEmpty());
    memory.backupState = new Result(circumstances, scope.now().plus(calm ? CALM : QUESTION), state);
    return state;
  }

  private void note(Reply state) {
    String name = state.text("newest");
    String takenAt = state.text("taken_at");
    if (!name.isEmpty() && (last == null || takenAt.compareTo(last.takenAt()) >= 0)) {
      last =
          new ClusterStatus.LastBackup(
              name, state.text("place").replaceFirst("/*$", "/") + name, takenAt, null);
    }
  }

  /** Returns whether the trigger still waits for its backup. */
  boolean isDue(OperatorState ledger) {
    String trigger = scope.spec().backup().trigger();
    return !trigger.isEmpty() && !trigger.equals(ledger.backupTrigger());
  }

  ClusterStatus.@Nullable LastBackup last(OperatorState ledger) {
    return last == null
        ? null
        : new ClusterStatus.LastBackup(
            last.name(),
            last.location(),
            last.takenAt(),
            ledger.backupTrigger().isEmpty() ? null : ledger.backupTrigger());
  }

  @Nullable Problem problem() {
    return failure == null ? null : Problem.Kind.BACKUP.because(failure);
  }
}
