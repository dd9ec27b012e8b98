package io.raftkv.operator.control;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.raftkv.operator.api.ClusterStatus;
import io.raftkv.operator.api.RaftKVCluster;
import io.raftkv.operator.plan.Problem;
import io.raftkv.operator.shape.ObjectNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The controller of {@link RaftKVCluster}. Changes of pods and claims wake it, and it polls the
 * nodes at intervals.
 */
public final class ClusterReconciler implements Reconciler<RaftKVCluster> {
  private static final Logger LOG = LogManager.getLogger(ClusterReconciler.class);
  private static final Duration BLOCKED = Duration.ofSeconds(5);

  private final StoreClients clients;
  private final Cache<String, ReconcileCache> caches =
      Caffeine.newBuilder().expireAfterAccess(Duration.ofMinutes(10)).build();

  public ClusterReconciler(StoreClients clients) {
    this.clients = clients;
  }

  @Override
  public List<EventSource<?, RaftKVCluster>> prepareEventSources(
      EventSourceContext<RaftKVCluster> context) {
    return List.of(watch(Pod.class, context), watch(PersistentVolumeClaim.class, context));
  }

  private static <T extends HasMetadata> EventSource<T, RaftKVCluster> watch(
      Class<T> type, EventSourceContext<RaftKVCluster> context) {
    return new InformerEventSource<>(
        InformerEventSourceConfiguration.from(type, RaftKVCluster.class)
            .withNamespacesInheritedFromController()
            .withLabelSelector(
                ObjectNames.MANAGED_BY + "=" + ObjectNames.OPERATOR + "," + ObjectNames.INSTANCE)
            .withSecondaryToPrimaryMapper(
                object ->
                    Set.of(
                        new ResourceID(
                            object.getMetadata().getLabels().get(ObjectNames.INSTANCE),
                            object.getMetadata().getNamespace())))
            .build(),
        context);
  }

  @Override
  public UpdateControl<RaftKVCluster> reconcile(
      RaftKVCluster cached, Context<RaftKVCluster> context) {
    Kube kube = new Kube(context.getClient(), cached.getMetadata().getNamespace());
    try {
      // After an outage of the API server, the cache may have a spec that was replaced long ago.
      RaftKVCluster cluster = kube.client().resource(cached).get();
      if (cluster == null || cluster.isMarkedForDeletion()) {
        return UpdateControl.noUpdate();
      }
      return UpdateControl.<RaftKVCluster>noUpdate()
          .rescheduleAfter(reconcile(new ReconcileContext(cluster, kube, Instant.now())));
    } catch (KubernetesClientException error) {
      LOG.log(
          error.getCode() == 409 ? Level.DEBUG : Level.WARN,
          "{}/{}: {}; trying again",
          kube.namespace(),
          cached.getMetadata().getName(),
          Kube.describe(error));
      return UpdateControl.<RaftKVCluster>noUpdate().rescheduleAfter(Kube.pauseAfter(error));
    }
  }

  private Duration reconcile(ReconcileContext context) {
    RaftKVCluster cluster = context.cluster();
    ClusterStatus before = cluster.getStatus();
    Conditions conditions =
        new Conditions(
            before == null ? List.of() : before.conditions(),
            cluster.getMetadata().getGeneration(),
            context.now());
    Reconciliation.Result result;
    try {
      result =
          new Reconciliation(
                  context,
                  caches.get(cluster.getMetadata().getUid(), _ -> new ReconcileCache()),
                  clients)
              .run(conditions);
    } catch (BlockedException blocked) {
      result = blocked(before, conditions, blocked.problem());
    } catch (KubernetesClientException error) {
      if (error.getCode() != 403 && error.getCode() != 422) {
        throw error;
      }
      result = blocked(before, conditions, Problem.Kind.STEP.because(Kube.describe(error)));
    }
    if (!result.status().equals(before)) {
      RaftKVCluster patch = new RaftKVCluster();
      patch.setStatus(result.status());
      context.kube().writeStatus(cluster, patch);
      announce(context, conditions.before(), result.status().conditions());
      String secret = result.status().adminSecret();
      if (secret != null && (before == null || before.adminSecret() == null)) {
        context.kube().recordEvent(cluster, false, "AccessControl", loginAdvice(context, secret));
      }
    }
    return result.pause();
  }

  private static String loginAdvice(ReconcileContext context, String secret) {
    return "clients need credentials; log in as admin, whose password this prints: kubectl -n %s get secret %s -o jsonpath={.data.admin_password} | base64 -d"
        .formatted(context.names().namespace(), secret);
  }

  /** Returns the last status with the reason why the operator cannot go on. */
  private static Reconciliation.Result blocked(
      @Nullable ClusterStatus before, Conditions conditions, Problem problem) {
    Condition ready = Conditions.find(conditions.before(), "Ready");
    List<Condition> now =
        List.of(
            ready != null ? ready : conditions.of("Ready", false, "NotFormed", problem.message()),
            conditions.of("Progressing", true, "Blocked", problem.message()),
            conditions.of("Degraded", true, problem.kind().reason(), problem.message()));
    return new Reconciliation.Result(
        before == null
            ? new ClusterStatus(
                conditions.generation(),
                0,
                0,
                null,
                null,
                null,
                null,
                List.of(),
                null,
                null,
                null,
                null,
                now)
            : new ClusterStatus(
                conditions.generation(),
                before.replicas(),
                before.readyReplicas(),
                before.selector(),
                before.leader(),
                before.version(),
                before.timeline(),
                before.members(),
                before.lastBackup(),
                before.restoredFrom(),
                before.certificateExpiresAt(),
                before.adminSecret(),
                now),
        BLOCKED);
  }

  private static void announce(
      ReconcileContext context, List<Condition> before, List<Condition> after) {
    for (Condition condition : after) {
      Condition earlier = Conditions.find(before, condition.getType());
      boolean changed = earlier == null || !earlier.getReason().equals(condition.getReason());
      boolean bad = condition.getType().equals("Degraded") && Conditions.holds(condition);
      boolean done = condition.getType().equals("Progressing") && !Conditions.holds(condition);
      if (changed && (bad || done)) {
        context
            .kube()
            .recordEvent(context.cluster(), bad, condition.getReason(), condition.getMessage());
      }
    }
  }
}
