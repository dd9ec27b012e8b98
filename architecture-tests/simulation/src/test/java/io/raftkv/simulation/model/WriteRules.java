package io.raftkv.simulation.model;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Strict serializability of writes and transactions. Each acknowledged one is exactly one step of
 * the timeline between its first attempt and its reply, or changes nothing in a state of that time.
 * Each step has its own request. So no write is lost, made up, or applied twice.
 */
final class WriteRules {
  private final Simulator simulator;
  private final Timeline timeline;
  private final LeaseRules leases;
  private final RightsRules rights;
  private final long clockErrorMillis;
  private final List<Operation> operations = new ArrayList<>();
  private final List<Runnable> withoutResults = new ArrayList<>();

  WriteRules(
      Simulator simulator,
      Timeline timeline,
      LeaseRules leases,
      RightsRules rights,
      long clockErrorMillis) {
    this.simulator = simulator;
    this.timeline = timeline;
    this.leases = leases;
    this.rights = rights;
    this.clockErrorMillis = clockErrorMillis;
  }

  void add(Operation operation) {
    operations.add(operation);
  }

  <R> void replied(Operation operation, KvRequest.Write<R> request, R reply, long sentNanos) {
    operation.lastReply = timeline.now();
    Observation observation = Observation.of(operation.user, reply);
    if (observation == null) {
      noteFailure(operation, request, request.failure(reply));
      return;
    }
    boolean isFirst = !operation.isDecided();
    operation.decided = isFirst ? timeline.now() : operation.decided;
    KeyRange range = rangeInSteps(operation);
    if (range != null) {
      checkDeleted(operation, range);
    } else if (observation.results() == null) {
      simulator.count(RareEvent.RESULTS_UNREAD);
      withoutResults.add(() -> check(operation, observation)); // it could take another's step now
    } else {
      check(operation, observation);
      simulator.countIf(
          operation.step != null && operation.step.nanos < sentNanos, RareEvent.RETRY_RECOGNIZED);
    }
  }

  private void noteFailure(
      Operation operation, KvRequest.Write<?> request, @Nullable WriteReply why) {
    operation.attemptsInDoubt -= why instanceof WriteReply.Unknown ? 0 : 1;
    if (why instanceof WriteReply.Applied(Outcome.RequestIdReused _)) {
      simulator.count(RareEvent.REUSED_ID_REFUSED);
      simulator.check(
          operation.step == null && sharesId(operation),
          () -> operation + " is a true retry, and is refused");
    } else if (why instanceof WriteReply.Applied(Outcome outcome)) {
      simulator.check(
          outcome instanceof Outcome.TooManyClients
              || (outcome instanceof Outcome.LeaseNotFound
                  && request
                      .leases()
                      .anyMatch(id -> leases.wasMissing(id, operation.invokedNanos))),
          () -> operation + " has no reason to fail with " + outcome);
    } else if (why instanceof WriteReply.Refused(Refusal refusal)) {
      simulator.countIf(refusal == Refusal.STORE_FULL, RareEvent.STORE_FULL);
      simulator.countIf(refusal == Refusal.DISK_FULL, RareEvent.LOW_DISK_REFUSED_WRITE);
      simulator.countIf(refusal == Refusal.OVER_QUOTA, RareEvent.QUOTA_USED_UP);
      simulator.countIf(refusal == Refusal.TOO_LARGE, RareEvent.TOO_LARGE);
    } else if (why instanceof WriteReply.Denied) {
      simulator.count(RareEvent.REVOKED_RIGHT_DENIED);
      simulator.check(operation.user == SimulatedUser.GUEST, () -> operation + " is denied");
    }
  }

  /** Returns whether another request has had the same id. */
  private boolean sharesId(Operation operation) {
    RequestId own = Objects.requireNonNull(operation.id());
    return operations.stream()
        .map(Operation::id)
        .anyMatch(
            id ->
                id != null && !id.equals(own) && id.withFingerprint(own.fingerprint()).equals(own));
  }

  private void check(Operation operation, Observation observation) {
    Timeline.Step own = operation.step;
    for (int number = operation.invoked + 1; number <= operation.decided; number++) {
      Timeline.Step step = timeline.step(number);
      if (step.revision == observation.revision()
          && (own == null ? !step.isExplained : step.equals(own))
          && explains(operation, step, observation)) {
        step.isExplained = true;
        operation.step = step;
        return;
      }
    }
    for (int state = operation.decided; own == null && state >= operation.invoked; state--) {
      Evaluation expected = new Evaluation(timeline, operation, state, state);
      if (expected.writes.isEmpty() && observation.fits(expected)) {
        checkRights(operation);
        return;
      }
    }
    Evaluation atFirst = new Evaluation(timeline, operation, operation.invoked, operation.invoked);
    simulator.fail(
        new AssertionError(
            "no state between %d and %d explains %s with the reply %s; the first gives %s and writes %s"
                .formatted(
                    operation.invoked,
                    operation.decided,
                    operation,
                    Descriptions.of(observation),
                    Descriptions.of(atFirst.results),
                    atFirst.writes.values())));
  }

  private void checkRights(Operation operation) {
    boolean writes =
        switch (operation.request) {
          case KvRequest.OrderedTxn(var txn, _) -> !txn.onlyReads();
          case KvRequest.Txn(var txn, _) ->
              !txn.command().then().isEmpty() || !txn.command().otherwise().isEmpty();
          default -> true;
        };
    simulator.check(
        !rights.lacks(operation.user, writes, operation.invokedNanos, simulator.nanos()),
        () -> operation + " uses a revoked right");
  }

  /** Returns whether the request makes exactly this step, with these results, and may do so. */
  private boolean explains(Operation operation, Timeline.Step step, Observation observation) {
    Evaluation expected = new Evaluation(timeline, operation, step.number - 1, step.number);
    // A transaction over shards is authorized when it has its intents, which is before its step.
    long authorizedNanos = step.isOverShards ? operation.invokedNanos : step.nanos;
    return expected.writes.keySet().equals(step.versions.keySet())
        && step.versions.values().stream()
            .allMatch(
                made ->
                    isAs(
                        made,
                        Objects.requireNonNull(expected.writes.get(made.key)),
                        operation,
                        step))
        && observation.fits(expected)
        && expected.leases.stream().allMatch(id -> leases.wasAlive(id, operation.invokedNanos))
        && !rights.lacks(operation.user, true, authorizedNanos, step.nanos);
  }

  private boolean isAs(Version made, Version expected, Operation operation, Timeline.Step step) {
    long begin = made.deadlineMillis - operation.timeToLive.toMillis();
    boolean hasDeadline =
        expected.deadlineMillis == Evaluation.NEW_DEADLINE
            ? begin >= operation.invokedMillis - clockErrorMillis
                && begin <= step.millis + clockErrorMillis
            : made.deadlineMillis == expected.deadlineMillis;
    return hasDeadline
        && made.version == expected.version
        && made.lease == expected.lease
        && Objects.equals(made.value, expected.value);
  }

  /** Returns the range of a deletion that may take several steps; null for any other request. */
  private static @Nullable KeyRange rangeInSteps(Operation operation) {
    return operation.request instanceof KvRequest.DeleteRange(var deletion, _)
            && deletion.atOnceKeys() == 0
        ? operation.user.toStore(deletion.ranges().getFirst())
        : null;
  }

  private void checkDeleted(Operation operation, KeyRange range) {
    for (KeyHistory history : timeline.of(range)) {
      simulator.check(
          history.since(operation.invoked).stream().anyMatch(version -> !version.exists()),
          () -> history.key.utf8() + " has outlived " + operation);
    }
  }

  /** Checks that every step has a cause, now that no request is under way. */
  void finish() {
    withoutResults.forEach(Runnable::run);
    List<Operation> inDoubt = new ArrayList<>();
    for (Operation operation : operations) {
      KeyRange range = rangeInSteps(operation);
      if (range != null) {
        explainDeletions(operation, range);
      } else if (!operation.isDecided() && operation.attemptsInDoubt > 0) {
        inDoubt.add(operation);
      }
    }
    for (int number = 1; number <= timeline.now(); number++) {
      Timeline.Step step = timeline.step(number);
      if (!step.isExplained && !LockRules.isLockKey(step.versions.firstKey())) {
        simulator.count(RareEvent.UNKNOWN_WRITE_APPLIED);
        simulator.check(
            assign(step, inDoubt, new HashSet<>()),
            () -> "no request may have made " + step + ", at " + step.nanos / 1e9 + " s");
      }
    }
  }

  private void explainDeletions(Operation operation, KeyRange range) {
    int last = operation.attemptsInDoubt > 0 ? timeline.now() : operation.lastReply;
    int steps = 0;
    for (int number = operation.invoked + 1;
        number <= (operation.isDecided() ? operation.decided : last);
        number++) {
      Timeline.Step step = timeline.step(number);
      if (!step.isExplained
          && step.versions.values().stream()
              .allMatch(one -> !one.exists() && range.contains(one.key))) {
        step.isExplained = true;
        steps++;
      }
    }
    simulator.countIf(steps > 1 && operation.isDecided(), RareEvent.DELETION_IN_STEPS);
  }

  /** Finds a request with an unknown outcome for the step. It may take one from another step. */
  private boolean assign(Timeline.Step step, List<Operation> inDoubt, Set<Operation> tried) {
    for (Operation operation : inDoubt) {
      if (operation.invoked < step.number
          && !tried.contains(operation)
          && explains(operation, step, new Observation(0, null))) {
        tried.add(operation);
        if (operation.step == null || assign(operation.step, inDoubt, tried)) {
          operation.step = step;
          return true;
        }
      }
    }
    return false;
  }
}
