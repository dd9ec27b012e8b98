package io.raftkv.operator.control;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.raftkv.operator.api.ClusterSpec;
import io.raftkv.operator.api.ClusterStatus;
import io.raftkv.operator.plan.NodeSet;
import io.raftkv.operator.plan.OperatorState;
import io.raftkv.operator.plan.Planner;
import io.raftkv.operator.plan.PlannerInput;
import io.raftkv.operator.plan.PodFingerprint;
import io.raftkv.operator.plan.Problem;
import io.raftkv.operator.plan.Step;
import io.raftkv.operator.plan.TlsSwitch;
import io.raftkv.operator.shape.ObjectNames;
import io.raftkv.operator.shape.Pods;
import io.raftkv.operator.store.StoreException;
import io.raftkv.operator.tls.Renewal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/** One reconciliation of a cluster: it observes, takes at most one step, and builds the status. */
final class Reconciliation {
  private static final Logger LOG = LogManager.getLogger(Reconciliation.class);
  private static final Duration AFTER_STEP = Duration.ofMillis(50);
  private static final Duration WAITING = Duration.ofSeconds(1);
  private static final Duration RESTING = Duration.ofSeconds(10);

  /** The time for which steps may fail before that is reported. Most failures are lost races. */
  private static final Duration FAILING = Duration.ofSeconds(10);

  private final ReconcileContext scope;
  private final ReconcileCache memory;
  private final StoreClients clients;
  private final Secrets secrets;
  private final ResourceSync upkeep;
  private final BackupMonitor backups;
  private final List<Problem> problems = new ArrayList<>();

  /** The status to write, and the time until the next reconciliation. */
  record Result(ClusterStatus status, Duration pause) {}

  Reconciliation(ReconcileContext scope, ReconcileCache memory, StoreClients clients) {
    this.scope = scope;
    this.memory = memory;
    this.clients = clients;
    secrets = new Secrets(scope);
    upkeep = new ResourceSync(scope);
    backups = new BackupMonitor(scope, memory);
  }

  Result run(Conditions conditions) {
    StateConfigMap file = new StateConfigMap(scope);
    Inventory inventory = Inventory.read(scope.kube(), scope.names());
    OperatorState read = file.read(inventory);
    upkeep.surround(read, memory);
    secrets.provide(read);
    ClusterObserver observer =
        new ClusterObserver(
            scope, inventory, secrets.client(clients, read, inventory.pods().values()));
    Map<Integer, Observation> sightings = observe(observer, inventory, read);
    Observation serving =
        sightings.getOrDefault(
            read.serving() == null ? 0 : read.serving().number(), Observation.NONE);
    OperatorState ledger = backups.look(read, serving);
    if (!ledger.equals(read)) {
      file.write(ledger);
    }
    Map<Integer, NodeSet> timelines = new HashMap<>();
    sightings.forEach((number, sighting) -> timelines.put(number, sighting.nodes()));
    ClusterSpec next = TlsSwitch.nextSpec(scope.spec(), ledger, timelines);
    Pods pods = new Pods(scope.names(), next);
    PodFingerprint shape = pods.shape(secrets.fingerprint());
    Supplier<String> checkRevision = () -> pods.checkRevision(shape, secrets.restoreFingerprint());
    boolean restores =
        ledger.serving() == null
            || !ledger.serving().request().equals(scope.spec().restore().request());
    PlannerInput situation =
        new PlannerInput(
            next,
            shape,
            secrets.obstacle(restores && !scope.spec().restore().from().isEmpty()),
            ledger,
            timelines,
            observer.check(checkRevision),
            scope.now());
    Step step = Planner.next(situation);
    boolean acted =
        attempt(
            step, new StepExecutor(scope, situation, inventory, sightings, file, checkRevision));
    if (!acted) {
      upkeep.tendClaims(inventory, ledger);
    }
    tendUsers(inventory, serving, file);
    Step shown = step.action() instanceof Step.Idle ? unfinished(step, ledger) : step;
    problems.addAll(upkeep.problems());
    Stream.ofNullable(backups.problem()).forEach(problems::add);
    problems.addAll(serving.alarms());
    ClusterStatus status =
        new StatusBuilder(situation, shown, serving.serves(), problems)
            .status(
                scope.names(),
                conditions,
                name -> version(inventory, name),
                backups.last(ledger),
                secrets.certificateEnd());
    // The leader needs a moment until it reports the moves that a drain has begun.
    return new Result(
        status,
        acted && !(step.action() instanceof Step.Drain) ? AFTER_STEP : pause(status, conditions));
  }

  private void tendUsers(Inventory inventory, Observation serving, StateConfigMap file) {
    upkeep.listUsers();
    String leader = serving.nodes().leader();
    Pod pod = leader == null ? null : inventory.pods().get(leader);
    if (pod != null && Pods.hasAuth(pod)) {
      upkeep.deleteWithdrawnUsers(serving.requireLeader(), file.clusterUids(), memory);
    }
  }

  private static @Nullable String version(Inventory inventory, String node) {
    Pod pod = inventory.pods().get(node);
    return pod == null ? null : pod.getMetadata().getAnnotations().get(ObjectNames.VERSION);
  }

  private static Map<Integer, Observation> observe(
      ClusterObserver observer, Inventory inventory, OperatorState ledger) {
    Map<Integer, Observation> sightings = new HashMap<>();
    for (OperatorState.Retired retired : ledger.retired()) {
      sightings.put(
          retired.number(),
          observer.look(
              retired.number(), inventory.sizes().getOrDefault(retired.number(), 0), false, true));
    }
    OperatorState.Timeline next = ledger.next();
    if (next != null) {
      sightings.put(
          next.number(),
          observer.look(
              next.number(), next.size(), next.stage() != OperatorState.Stage.ABANDONED, false));
    }
    OperatorState.Timeline serving = ledger.serving();
    if (serving != null) {
      sightings.put(serving.number(), observer.look(serving.number(), serving.size(), true, true));
    }
    return sightings;
  }

  /** Carries out the step, and returns whether that changed something. */
  private boolean attempt(Step step, StepExecutor execution) {
    try {
      execution.run(step.action());
    } catch (KubernetesClientException fault) {
      return failed(step, Kube.describe(fault));
    } catch (StoreException fault) {
      return failed(step, String.valueOf(fault.getMessage()));
    }
    memory.failingSince = null;
    if (step.acts() && !step.message().equals(memory.told)) {
      memory.told = step.message();
      scope.kube().tell(scope.cluster(), false, step.reason(), step.message());
    }
    return step.acts();
  }

  private boolean failed(Step step, String why) {
    String message = step.message() + " failed: " + why;
    if (memory.failingSince == null) {
      memory.failingSince = scope.now();
      LOG.info(
          "{}/{}: {}; trying again", scope.names().namespace(), scope.names().cluster(), message);
    } else if (memory.failingSince.plus(FAILING).isBefore(scope.now())) {
      problems.add(Problem.Kind.STEP.because(message));
    }
    return false;
  }

  private Step unfinished(Step rest, OperatorState ledger) {
    Step pending = upkeep.pending();
    if (pending != null) {
      return pending;
    }
    return backups.isDue(ledger)
        ? new Step(
            new Step.Wait(), "BackingUp", "taking a backup to " + scope.spec().backup().place())
        : rest;
  }

  /**
   * Returns the time until the next reconciliation. A cluster that has been stuck for minutes is
   * polled less often.
   */
  private Duration pause(ClusterStatus status, Conditions conditions) {
    Condition degraded = Conditions.find(status.conditions(), "Degraded");
    boolean stuck =
        degraded != null
            && Conditions.holds(degraded)
            && Instant.parse(degraded.getLastTransitionTime())
                .plus(Duration.ofMinutes(5))
                .isBefore(conditions.now());
    if (Conditions.holds(Conditions.find(status.conditions(), "Progressing")) && !stuck) {
      return WAITING;
    }
    ClusterSpec.Tls tls = scope.spec().tls();
    Duration renewal = tls.usesOwnAuthority() ? Renewal.of(tls, List.of()).period() : RESTING;
    return Duration.ofMillis(
        Math.clamp(renewal.toMillis(), WAITING.toMillis(), RESTING.toMillis()));
  }
}
