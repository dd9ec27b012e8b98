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
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration LONGEST = Duration.ofHours(2);
  private static final Duration CALM = Duration.ofMinutes(1);
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final ReconcileContext context;
  private final ReconcileCache cache;
  private ClusterStatus.@Nullable LastBackup last;
  private @Nullable String failure;

  /**
   * A request for a backup. A restarted operator sends the request again, so a trigger may get two
   * backups.
   */
  record Attempt(List<Object> purpose, Instant began, CompletableFuture<Reply> response) {}

  /** The leader's response about its backups, and the time until which it is cached. */
  record Result(String cacheKey, Instant until, Reply backups) {}

  BackupMonitor(ReconcileContext context, ReconcileCache cache) {
    this.context = context;
    this.cache = cache;
  }

  /** Returns the operator's state, with the trigger if its backup has been stored. */
  OperatorState poll(OperatorState state, Observation serving) {
    ClusterStatus before = context.cluster().getStatus();
    int timeline = state.serving() == null ? 0 : state.serving().number();
    last =
        before != null && Objects.equals(before.timeline(), timeline) ? before.lastBackup() : null;
    StoreClient.Endpoint leader = serving.leader();
    if (leader == null || context.spec().backup().target().isEmpty()) {
      return state;
    }
    Reply backupState =
        backupState(
            leader,
            serving.nodes().leader() + " " + context.cluster().getMetadata().getGeneration());
    note(backupState);
    if (!backupState.text("failure").isEmpty()) {
      failure =
          "the backup to " + backupState.text("place") + " failed: " + backupState.text("failure");
    }
    String trigger = context.spec().backup().trigger();
    List<Object> purpose = List.of(trigger, timeline, context.spec().backup().target());
    Attempt attempt = cache.backup;
    if (attempt != null && !attempt.purpose().equals(purpose)) {
      attempt = null;
      cache.backup = null;
      cache.backupFailure = null;
    }
    if (!isDue(state)) {
      return state;
    }
    Reply reply = attempt == null ? null : attempt.response().getNow(null);
    if (reply != null && reply.ok()) {
      note(reply);
      failure = null;
      cache.backupState = null;
      cache.backupFailure = null;
      context
          .kube()
          .recordEvent(
              context.cluster(),
              false,
              "BackedUp",
              "the backup " + reply.text("newest") + " is stored in " + reply.text("place"));
      return state.withBackupTrigger(trigger);
    }
    if (reply != null) {
      cache.backupFailure = reply.error();
    }
    // Nodes that do not have the current backup target yet would store the backup in the old one.
    boolean hasTarget =
        state.proven() == null
            || state.proven().spec().backup().target().equals(context.spec().backup().target());
    if (hasTarget
        && (attempt == null
            || (reply != null && context.now().isAfter(attempt.began().plus(RETRY))))) {
      cache.backup =
          new Attempt(purpose, context.now(), leader.call("POST", pathAfter(reply), null, LONGEST));
    }
    failure = cache.backupFailure != null ? cache.backupFailure : failure;
    return state;
  }

  /** Returns the path of the next attempt. The trigger of a standby asks for its own state. */
  private static String pathAfter(@Nullable Reply earlier) {
    return earlier != null && earlier.text("code").equals("standby")
        ? PATH + "?consistency=stale"
        : PATH;
  }

  /**
   * Returns the leader's cached response, or sends a new request. Each request adds a line in the
   * node's audit log.
   */
  private Reply backupState(StoreClient.Endpoint leader, String cacheKey) {
    Result known = cache.backupState;
    if (known != null
        && known.cacheKey().equals(cacheKey)
        && context.now().isBefore(known.until())) {
      return known.backups();
    }
    Reply reply = leader.call("GET", PATH, null, REQUEST_TIMEOUT).join();
    boolean calm =
        reply.status() == 404
            || (!reply.text("newest").isEmpty() && reply.text("failure").isEmpty());
    cache.backupState =
        new Result(cacheKey, context.now().plus(calm ? CALM : REQUEST_TIMEOUT), reply);
    return reply;
  }

  private void note(Reply reply) {
    String name = reply.text("newest");
    String takenAt = reply.text("taken_at");
    if (!name.isEmpty() && (last == null || takenAt.compareTo(last.takenAt()) >= 0)) {
      last =
          new ClusterStatus.LastBackup(
              name, reply.text("place").replaceFirst("/*$", "/") + name, takenAt, null);
    }
  }

  /** Returns whether the trigger still waits for its backup. */
  boolean isDue(OperatorState state) {
    String trigger = context.spec().backup().trigger();
    return !trigger.isEmpty() && !trigger.equals(state.backupTrigger());
  }

  ClusterStatus.@Nullable LastBackup last(OperatorState state) {
    return last == null
        ? null
        : new ClusterStatus.LastBackup(
            last.name(),
            last.location(),
            last.takenAt(),
            state.backupTrigger().isEmpty() ? null : state.backupTrigger());
  }

  @Nullable Problem problem() {
    return failure == null ? null : Problem.Kind.BACKUP.because(failure);
  }
}
