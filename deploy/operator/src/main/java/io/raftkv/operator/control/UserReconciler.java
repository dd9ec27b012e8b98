package io.raftkv.operator.control;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.raftkv.operator.api.ClusterStatus;
import io.raftkv.operator.api.RaftKVCluster;
import io.raftkv.operator.api.RaftKVUser;
import io.raftkv.operator.api.UserStatus;
import io.raftkv.operator.plan.OperatorState;
import io.raftkv.operator.shape.Pods;
import io.raftkv.operator.store.Account;
import io.raftkv.operator.store.Accounts;
import io.raftkv.operator.store.StoreClient;
import io.raftkv.operator.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The controller of {@link RaftKVUser}. The store gets credentials before the Secret does, so
 * clients never read a key that is not valid yet.
 */
public final class UserReconciler implements Reconciler<RaftKVUser>, Cleaner<RaftKVUser> {
  /** The reason of a user whose cluster does not serve. */
  static final String WAITING = "ClusterNotReady";

  private static final Logger LOG = LogManager.getLogger(UserReconciler.class);
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);

  private final StoreClients clients;

  /**
   * The state that each user's store was last given. A comparison with the store costs a login, so
   * it is rare.
   */
  private final Cache<String, List<Object>> ensured =
      Caffeine.newBuilder().expireAfterWrite(Duration.ofMinutes(5)).build();

  private record Outcome(boolean ready, String reason, String message) {}

  public UserReconciler(StoreClients clients) {
    this.clients = clients;
  }

  @Override
  public UpdateControl<RaftKVUser> reconcile(RaftKVUser cached, Context<RaftKVUser> context) {
    Kube kube = new Kube(context.getClient(), cached.getMetadata().getNamespace());
    Duration pause = RETRY;
    try {
      RaftKVUser user = kube.client().resource(cached).get();
      if (user != null && !user.isMarkedForDeletion()) {
        Outcome outcome = provide(kube, user);
        report(kube, user, outcome);
        pause =
            outcome.ready()
                ? IDLE_INTERVAL
                : outcome.reason().equals(WAITING) ? RETRY : IDLE_INTERVAL.dividedBy(2);
      }
    } catch (KubernetesClientException error) {
      LOG.warn(
          "{}/{}: {}; trying again",
          kube.namespace(),
          cached.getMetadata().getName(),
          Kube.describe(error));
      pause = Kube.pauseAfter(error);
    }
    return UpdateControl.<RaftKVUser>noUpdate().rescheduleAfter(pause);
  }

  private Outcome provide(Kube kube, RaftKVUser user) {
    String name = user.getSpec().cluster();
    RaftKVCluster cluster = cluster(kube, user);
    if (cluster == null) {
      return new Outcome(false, "ClusterNotFound", "the namespace has no RaftKVCluster " + name);
    }
    if (!hasAuth(cluster)) {
      return timeline(cluster) == 0 && cluster.getSpec().auth().enabled() == null
          ? new Outcome(false, WAITING, "waiting until the cluster " + name + " serves")
          : new Outcome(
              false,
              "AuthDisabled",
              "the cluster " + name + " has no users; set its spec.auth.enabled to true");
    }
    Secret secret = kube.secret(user.secretName());
    ReconcileContext context = new ReconcileContext(cluster, kube, Instant.now());
    Secrets secrets = new Secrets(context);
    if (secret != null && !UserSecret.belongs(secret, user)) {
      restrict(context, secrets, user);
      return new Outcome(
          false,
          "SecretTaken",
          "the Secret "
              + user.secretName()
              + " exists, and the operator did not make it for this user; delete it, or set another secretName");
    }
    UserSecret credentials = UserSecret.due(secret, user.getSpec(), context.now());
    Account account = credentials.account(user);
    List<Object> state = List.of(account, ReconcileContext.mark(cluster), timeline(cluster));
    if (!state.equals(ensured.getIfPresent(user.getMetadata().getUid()))) {
      RaftKVUser first = holders(kube, user).findFirst().orElse(user);
      if (!first.getMetadata().getUid().equals(user.getMetadata().getUid())) {
        return new Outcome(
            false,
            "UsernameTaken",
            "the RaftKVUser "
                + first.getMetadata().getName()
                + " already has the name "
                + user.username());
      }
      // A change that fails halfway leaves neither the old state nor the new one.
      ensured.invalidate(user.getMetadata().getUid());
      Outcome failure = change(context, secrets, accounts -> accounts.ensure(account));
      if (failure != null) {
        return failure;
      }
      ensured.put(user.getMetadata().getUid(), state);
    }
    List<Pod> pods = servingPods(context);
    String url = context.names().url(new Pods(context.names(), context.spec()).needTls(pods));
    kube.write(
        secret,
        credentials.metadata(user),
        credentials.entries(user.username(), url, secrets.cas(pods)));
    return new Outcome(
        true,
        "CredentialsValid",
        "the store accepts the credentials in the Secret " + user.secretName());
  }

  /**
   * Takes rights from a user who keeps its earlier credentials. The next reconciliation tries
   * again.
   */
  private void restrict(ReconcileContext context, Secrets secrets, RaftKVUser user) {
    if (user.getStatus() != null && user.getStatus().secretName() != null) {
      ensured.invalidate(user.getMetadata().getUid());
      Account account = UserSecret.stored(null).account(user);
      Outcome failure = change(context, secrets, accounts -> accounts.restrict(account));
      if (failure != null) {
        LOG.warn(
            "{}/{}: {}",
            context.kube().namespace(),
            user.getMetadata().getName(),
            failure.message());
      }
    }
  }

  /** Changes the users of the store. Returns why that has failed, or null. */
  private @Nullable Outcome change(
      ReconcileContext context, Secrets secrets, Consumer<Accounts> change) {
    Accounts accounts = accounts(context, secrets);
    if (accounts == null) {
      return new Outcome(
          false, WAITING, "waiting until the cluster " + context.names().cluster() + " serves");
    }
    try {
      change.accept(accounts);
      return null;
    } catch (StoreException error) {
      return new Outcome(
          false, error.isTransient() ? WAITING : "Refused", String.valueOf(error.getMessage()));
    }
  }

  private static @Nullable RaftKVCluster cluster(Kube kube, RaftKVUser user) {
    RaftKVCluster cluster =
        kube.client()
            .resources(RaftKVCluster.class)
            .inNamespace(kube.namespace())
            .withName(user.getSpec().cluster())
            .get();
    return cluster == null || cluster.isMarkedForDeletion() ? null : cluster;
  }

  /** Returns whether the cluster has access control. The status tells what the spec leaves out. */
  private static boolean hasAuth(RaftKVCluster cluster) {
    Boolean enabled = cluster.getSpec().auth().enabled();
    ClusterStatus status = cluster.getStatus();
    return enabled != null ? enabled : status != null && status.adminSecret() != null;
  }

  private static int timeline(RaftKVCluster cluster) {
    ClusterStatus status = cluster.getStatus();
    return status == null || status.timeline() == null ? 0 : status.timeline();
  }

  /** Returns the resources that want the user's name, oldest first. */
  private static Stream<RaftKVUser> holders(Kube kube, RaftKVUser user) {
    return kube.users(user.getSpec().cluster()).stream()
        .filter(other -> !other.isMarkedForDeletion() && other.username().equals(user.username()));
  }

  private static List<Pod> servingPods(ReconcileContext context) {
    return context.kube().pods(context.names().labels(timeline(context.cluster())));
  }

  /** Returns the accounts at a node that serves; null if there is none. */
  private @Nullable Accounts accounts(ReconcileContext context, Secrets secrets) {
    List<Pod> pods = servingPods(context);
    StoreClient client = secrets.client(clients, OperatorState.EMPTY, pods);
    return pods.stream()
        .filter(pod -> Diagnosis.isReady(pod) && Pods.hasAuth(pod))
        .map(pod -> StoreClients.endpoint(client, pod))
        .filter(Objects::nonNull)
        .findFirst()
        .map(node -> new Accounts(node, ReconcileContext.mark(context.cluster())))
        .orElse(null);
  }

  private static void report(Kube kube, RaftKVUser user, Outcome outcome) {
    UserStatus before = user.getStatus();
    String earlierSecret = before == null ? null : before.secretName();
    if (outcome.ready() && earlierSecret != null && !earlierSecret.equals(user.secretName())) {
      Secret left = kube.secret(earlierSecret);
      if (left != null && UserSecret.belongs(left, user)) {
        kube.client().resource(left).delete();
      }
    }
    long generation = user.getMetadata().getGeneration();
    Conditions conditions =
        new Conditions(before == null ? List.of() : before.conditions(), generation, Instant.now());
    UserStatus status =
        new UserStatus(
            generation,
            outcome.ready() ? user.secretName() : earlierSecret,
            List.of(conditions.of("Ready", outcome.ready(), outcome.reason(), outcome.message())));
    if (!status.equals(before)) {
      RaftKVUser patch = new RaftKVUser();
      patch.setStatus(status);
      kube.writeStatus(user, patch);
      if (!outcome.reason().equals(WAITING)) {
        kube.recordEvent(user, !outcome.ready(), outcome.reason(), outcome.message());
      }
    }
  }

  @Override
  public DeleteControl cleanup(RaftKVUser user, Context<RaftKVUser> context) {
    Kube kube = new Kube(context.getClient(), user.getMetadata().getNamespace());
    try {
      String unavailableReason = delete(kube, user);
      if (unavailableReason == null) {
        return DeleteControl.defaultDelete();
      }
      report(
          kube,
          user,
          new Outcome(
              false,
              WAITING,
              "the user cannot be deleted from the store yet: " + unavailableReason));
    } catch (KubernetesClientException error) {
      LOG.warn(
          "{}/{}: {}; trying again",
          kube.namespace(),
          user.getMetadata().getName(),
          Kube.describe(error));
      return DeleteControl.noFinalizerRemoval().rescheduleAfter(Kube.pauseAfter(error));
    }
    return DeleteControl.noFinalizerRemoval().rescheduleAfter(RETRY);
  }

  /** Deletes the user from the store. Returns why that is not possible now, or null. */
  private @Nullable String delete(Kube kube, RaftKVUser user) {
    RaftKVCluster cluster = cluster(kube, user);
    if (cluster == null
        || !hasAuth(cluster)
        || timeline(cluster) == 0
        || holders(kube, user).findAny().isPresent()) {
      return null;
    }
    ReconcileContext context = new ReconcileContext(cluster, kube, Instant.now());
    Accounts accounts = accounts(context, new Secrets(context));
    if (accounts == null) {
      return "the cluster does not serve";
    }
    try {
      accounts.delete(user.username());
      return null;
    } catch (StoreException error) {
      return error.getMessage();
    }
  }
}
