package io.raftkv.bootstrap.core;

import dagger.Module;
import dagger.Provides;
import io.raftkv.application.access.ApiKeyUsage;
import io.raftkv.application.access.OptionalAuth;
import io.raftkv.application.access.SingleKeyAuth;
import io.raftkv.application.access.StoreProvider;
import io.raftkv.application.access.UserAuth;
import io.raftkv.application.account.AccountService;
import io.raftkv.application.account.AdminBootstrap;
import io.raftkv.application.account.AuthStore;
import io.raftkv.application.account.RoleService;
import io.raftkv.application.account.SessionService;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.LocalOnly;
import io.raftkv.application.admission.SecurityGate;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.api.auth.Sessions;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.group.Group;
import io.raftkv.application.load.LoadAccount;
import io.raftkv.application.node.AuthMaintenance;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.port.auth.AttemptLimiter;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.application.port.auth.AuthObserver;
import io.raftkv.application.port.auth.Passwords;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.application.port.auth.Tokens;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.routing.AuthStatePropagator;
import io.raftkv.application.shard.routing.ShardSpan;
import io.raftkv.application.standby.StandbyAuth;
import io.raftkv.application.watch.PermittedWatches;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The wiring of admission and access control. Callers need credentials if the options say so, or
 * the replicated auth state.
 */
@Module
public interface AccessModule {
  @Provides
  @Singleton
  static Fairness fairness(NodeOptions options, ReplicaHost host, LoadAccount account) {
    return new Fairness(
        options.fairness(),
        range -> ShardSpan.estimateKeys(range, host),
        options.first().commit().turns()::isBusy,
        host.environment().scheduler(),
        account);
  }

  @Provides
  @Singleton
  static AdmissionControl admission(
      AccessControl access,
      RateLimiter limiter,
      Environment environment,
      SecurityGate gate,
      LocalOnly localOnly,
      Fairness fairness) {
    return new AdmissionControl(
        access, limiter, environment.scheduler(), gate, localOnly, fairness);
  }

  @Provides
  @Singleton
  static ApiKeyUsage keyUsage(ClusterState cluster, Group first) {
    return new ApiKeyUsage(cluster::auth, first.commit());
  }

  @Provides
  @Singleton
  static AccessControl access(
      AccessOptions options,
      Tokens tokens,
      StandbyAuth standby,
      StoreProvider stores,
      ReplicaHost host,
      ApiKeyUsage keyUsage,
      PermittedWatches watches,
      AuditLog audit,
      AuthObserver observer,
      Environment environment) {
    if (options.soleKey().isPresent()) {
      return new SingleKeyAuth(
          options.soleKey().get(), stores, watches, audit, environment.scheduler());
    }
    ClusterState cluster = host.cluster();
    Function<BooleanSupplier, AccessControl> userAuth =
        always ->
            new UserAuth(
                always,
                cluster::auth,
                tokens,
                keyUsage,
                stores,
                host.tenants(),
                cluster.readGate(),
                watches,
                audit,
                observer,
                environment);
    return options.allowsAnonymous()
        ? new OptionalAuth(
            userAuth.apply(() -> true), userAuth.apply(() -> false), cluster::auth, observer)
        : userAuth.apply(
            () -> standby.requiresCredentials() || options.wasEnabled().getAsBoolean());
  }

  @Provides
  @Singleton
  static AuthStore authStore(
      AccessOptions options, Group first, ReplicaHost host, AuditLog audit, StoreClock clock) {
    return new AuthStore(
        options.isEnabled(),
        host.cluster()::auth,
        first.commit(),
        first.readGate(),
        new AuthStatePropagator(host)::propagateToAll,
        audit,
        clock,
        clock::givesCredentials);
  }

  @Provides
  @Singleton
  static Sessions sessions(
      AccessOptions options,
      AuthStore store,
      Passwords passwords,
      Tokens tokens,
      AttemptLimiter attempts,
      AuthObserver observer,
      Environment environment) {
    return new SessionService(
        store, passwords, tokens, attempts, observer, options.tokenLife(), environment);
  }

  @Provides
  @Singleton
  static Accounts accounts(
      AuthStore store,
      Passwords passwords,
      ApiKeyUsage keyUsage,
      StoreProvider stores,
      ReplicaHost host) {
    return new AccountService(
        store, passwords, keyUsage, host.tenants(), stores, host.environment());
  }

  @Provides
  @Singleton
  static Roles roles(AuthStore store, Environment environment) {
    return new RoleService(store, environment);
  }

  @Provides
  static AuthMaintenance maintenance(
      AccessOptions options,
      Group first,
      ClusterState cluster,
      Passwords passwords,
      ApiKeyUsage keyUsage,
      Standby standby,
      ServerLog log) {
    Optional<AdminBootstrap> firstAdmin =
        options.isEnabled()
            ? Optional.of(
                new AdminBootstrap(
                    cluster::auth,
                    first.readGate(),
                    first.commit(),
                    passwords,
                    options.firstAdmin(),
                    () -> cluster.leadership().isLeader(),
                    first.environment()))
            : Optional.empty();
    return new AuthMaintenance(firstAdmin, keyUsage, standby, log);
  }
}
