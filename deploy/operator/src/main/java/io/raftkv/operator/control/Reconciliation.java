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
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);

  /** The time for which steps may fail before that is reported. Most failures are lost races. */
  private static final Duration FAILING = Duration.ofSeconds(10);

  private final StateConfigMap stateConfigMap;
  private final Inventory inventory;
  private final OperatorState read;
  private final ReconcileContext context;
  private final ReconcileCache cache;
  private final StoreClients clients;
  private final Secrets secrets;
  private final ResourceSync resourceSync;
  private final BackupMonitor backups;
  private final List<Problem> problems = new ArrayList<>();

  /** The status to write, and the time until the next reconciliation. */
  record Result(ClusterStatus status, Duration pause) {}

  /** Reads the cluster's objects and its stored state, which completes the spec. */
  Reconciliation(ReconcileContext given, ReconcileCache cache, StoreClients clients) {
    stateConfigMap = new StateConfigMap(given);
    inventory = Inventory.read(given.kube(), given.names());
    read = stateConfigMap.read(inventory);
    context = given.withSpec(read.complete(given.spec()));
    this.cache = cache;
    this.clients = clients;
    secrets = new Secrets(context);
    resourceSync = new ResourceSync(context);
    backups = new BackupMonitor(context, cache);
  }

  Result run(Conditions conditions) {
    resourceSync.syncServices(read, cache);
    secrets.provide(read, !inventory.fingerprints().isEmpty());
    ClusterObserver observer =
        new ClusterObserver(
            context, inventory, secrets.client(clients, read, inventory.pods().values()));
    Map<Integer, Observation> observations = observe(observer, read);
    int timeline = read.serving() == null ? 0 : read.serving().number();
    Observation serving = observations.getOrDefault(timeline, Observation.NONE);
    OperatorState state = backups.poll(read, serving);
    if (!state.equals(read)) {
      stateConfigMap.write(state);
    }
    Map<Integer, NodeSet> timelines = new HashMap<>();
    observations.forEach((number, observation) -> timelines.put(number, observation.nodes()));
    TlsSwitch.Stage next = TlsSwitch.next(context.spec(), state, timelines);
    Pods pods = new Pods(context.names(), next.spec());
    PodFingerprint fingerprint = pods.podFingerprint(next.transport(), secrets.fingerprint());
    Supplier<String> checkRevision =
        () -> pods.checkRevision(fingerprint, secrets.restoreFingerprint());
    PlannerInput input =
        new PlannerInput(
            next.spec(),
            fingerprint,
            blocker(state),
            state,
            timelines,
            observer.check(checkRevision),
            context.now(),
            cache.timestamps.observe(state.retired(), timelines.values(), System.nanoTime()));
    Step step = Planner.next(input);
    boolean acted =
        attempt(
            step,
            new StepExecutor(
                context, input, inventory, observations, stateConfigMap, checkRevision));
    if (!acted) {
      resourceSync.reconcileClaims(inventory, state);
    }
    reconcileUsers(serving);
    Step shown = step.action() instanceof Step.Idle ? unfinished(step, state) : step;
    collectProblems(serving);
    ClusterStatus status =
        new StatusBuilder(input, shown, serving.serves(), problems)
            .status(
                context.names(),
                conditions,
                this::version,
                backups.last(state),
                secrets.certificateEnd());
    // The leader needs a moment until it reports the moves that a drain has begun.
    return new Result(
        status,
        acted && !(step.action() instanceof Step.Drain) ? AFTER_STEP : pause(status, conditions));
  }

  /** Returns why no pod can be made from the spec; null if nothing prevents it. */
  private @Nullable Problem blocker(OperatorState state) {
    Problem omission = state.omittedProtection(context.spec());
    return omission != null ? omission : secrets.blocker(state);
  }

  private void collectProblems(Observation serving) {
    problems.addAll(resourceSync.problems());
    Stream.ofNullable(backups.problem()).forEach(problems::add);
    problems.addAll(serving.alarms());
  }

  private void reconcileUsers(Observation serving) {
    resourceSync.syncUsers();
    String leader = serving.nodes().leader();
    Pod pod = leader == null ? null : inventory.pods().get(leader);
    if (pod != null && Pods.hasAuth(pod)) {
      resourceSync.deleteWithdrawnUsers(
          serving.requireLeader(), stateConfigMap.clusterUids(), cache);
    }
  }

  private @Nullable String version(String node) {
    Pod pod = inventory.pods().get(node);
    return pod == null ? null : pod.getMetadata().getAnnotations().get(ObjectNames.VERSION);
  }

  private Map<Integer, Observation> observe(ClusterObserver observer, OperatorState state) {
    Map<Integer, Observation> observations = new HashMap<>();
    for (OperatorState.Retired retired : state.retired()) {
      observations.put(
          retired.number(),
          observer.observe(
              retired.number(), inventory.sizes().getOrDefault(retired.number(), 0), false, true));
    }
    OperatorState.Timeline next = state.next();
    if (next != null) {
      observations.put(
          next.number(),
          observer.observe(
              next.number(), next.size(), next.stage() != OperatorState.Stage.ABANDONED, false));
    }
    OperatorState.Timeline serving = state.serving();
    if (serving != null) {
      observations.put(
          serving.number(), observer.observe(serving.number(), serving.size(), true, true));
    }
    return observations;
  }

  /** Carries out the step, and returns whether that changed something. */
  private boolean attempt(Step step, StepExecutor executor) {
    try {
      executor.run(step.action());
    } catch (KubernetesClientException error) {
      return failed(step, Kube.describe(error));
    } catch (StoreException error) {
      return failed(step, String.valueOf(error.getMessage()));
    }
    cache.failingSince = null;
    if (step.acts() && !step.message().equals(cache.lastEvent)) {
      cache.lastEvent = step.message();
      context.kube().recordEvent(context.cluster(), false, step.reason(), step.message());
    }
    return step.acts();
  }

  private boolean failed(Step step, String why) {
    String message = step.message() + " failed: " + why;
    if (cache.failingSince == null) {
      cache.failingSince = context.now();
      LOG.info(
          "{}/{}: {}; trying again",
          context.names().namespace(),
          context.names().cluster(),
          message);
    } else if (cache.failingSince.plus(FAILING).isBefore(context.now())) {
      problems.add(Problem.Kind.STEP.because(message));
    }
    return false;
  }

  private Step unfinished(Step idle, OperatorState state) {
    Step pending = resourceSync.pending();
    if (pending != null) {
      return pending;
    }
    return backups.isDue(state)
        ? new Step(
            new Step.Wait(), "BackingUp", "taking a backup to " + context.spec().backup().target())
        : idle;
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
    ClusterSpec.Tls tls = context.spec().tls();
    Duration renewal = tls.usesOwnCa() ? Renewal.of(tls, List.of()).period() : IDLE_INTERVAL;
    return Duration.ofMillis(
        Math.clamp(renewal.toMillis(), WAITING.toMillis(), IDLE_INTERVAL.toMillis()));
  }
}
