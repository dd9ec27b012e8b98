package io.raftkv.bootstrap.wiring;

import dagger.Module;
import dagger.Provides;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.access.ApiKeyUsage;
import io.raftkv.application.access.NoAuth;
import io.raftkv.application.access.OptionalAuth;
import io.raftkv.application.access.SingleKeyAuth;
import io.raftkv.application.access.StoreProvider;
import io.raftkv.application.access.UserAuth;
import io.raftkv.application.account.AccountService;
import io.raftkv.application.account.AdminBootstrap;
import io.raftkv.application.account.AuthStore;
import io.raftkv.application.account.RoleService;
import io.raftkv.application.account.SessionService;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.api.auth.Sessions;
import io.raftkv.application.group.Group;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.application.port.auth.AuthObserver;
import io.raftkv.application.port.auth.Tokens;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.routing.AuthStatePropagator;
import io.raftkv.application.standby.StandbyAuth;
import io.raftkv.application.watch.PermittedWatches;
import io.raftkv.bootstrap.access.AttemptBuckets;
import io.raftkv.bootstrap.access.AuthStateTokens;
import io.raftkv.bootstrap.access.ExternalTokens;
import io.raftkv.bootstrap.access.JwtTokens;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TransitionSettings;
import io.raftkv.bootstrap.metrics.AuthMeters;
import io.raftkv.bootstrap.metrics.MeteredStore;
import io.raftkv.bootstrap.node.LazyPasswordHasher;
import io.raftkv.bootstrap.node.SecurityGuard;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.trust.TlsException;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The wiring of access control. Callers need credentials if the configuration says so, or the
 * replicated auth state.
 */
@Module
final class AccessModule {
  private AccessModule() {}

  @Provides
  @Singleton
  static AuthObserver observer(MeterRegistry registry) {
    return new AuthMeters(registry);
  }

  @Provides
  @Singleton
  static ApiKeyUsage keyUsage(Group first) {
    return new ApiKeyUsage(first.stateMachine()::authState, first.commit());
  }

  /** Provides the tokens of the configured secrets, or else of the secret in the auth state. */
  @Provides
  @Singleton
  static Tokens tokens(
      Configuration configuration, StateMachine stateMachine, InstantSource clock) {
    List<String> secrets = configuration.value(Settings.JWT_SECRET);
    Duration life = configuration.value(Settings.TOKEN_EXPIRY);
    Tokens own =
        secrets.isEmpty()
            ? new AuthStateTokens(stateMachine::authState, life, clock)
            : new JwtTokens(secrets, life, clock);
    Path file = configuration.value(EtcdSettings.TOKEN_KEY_FILE).orElse(null);
    if (file == null) {
      return own;
    }
    String method = configuration.value(EtcdSettings.TOKEN_ALGORITHM);
    try {
      return new ExternalTokens(
          own, Files.readString(file, StandardCharsets.ISO_8859_1), method, clock);
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsException(
          EtcdSettings.TOKEN_KEY_FILE.name(),
          file.toString(),
          e instanceof IOException
              ? "it is missing or cannot be read"
              : "no key for " + method + ": " + e.getMessage());
    }
  }

  @Provides
  @Singleton
  static AccessControl access(
      Optional<Credentials.ApiKey> soleKey,
      Configuration configuration,
      Tokens tokens,
      StandbyAuth standby,
      SecurityGuard guard,
      StateMachine stateMachine,
      StoreProvider groups,
      ReplicaHost shards,
      MeteredStore metered,
      ApiKeyUsage keyUsage,
      ReadGate readGate,
      PermittedWatches watches,
      AuditLog audit,
      AuthObserver observer,
      Environment environment) {
    StoreProvider stores = caller -> metered.around(groups.forCaller(caller));
    if (soleKey.isPresent()) {
      return new SingleKeyAuth(
          soleKey.get(), new NoAuth(stores, watches, audit, environment.scheduler()));
    }
    Function<BooleanSupplier, AccessControl> userAuth =
        always ->
            new UserAuth(
                always,
                stateMachine::authState,
                tokens,
                keyUsage,
                stores.in(() -> stateMachine.ownership().map()),
                shards.tenants(),
                readGate,
                watches,
                audit,
                observer,
                environment);
    return TransitionSettings.allowsAnonymous(configuration)
        ? new OptionalAuth(
            userAuth.apply(() -> true),
            userAuth.apply(() -> false),
            stateMachine::authState,
            observer)
        : userAuth.apply(() -> standby.requiresCredentials() || guard.requiresCredentials());
  }

  @Provides
  @Singleton
  static AuthStore authStore(
      Configuration configuration,
      Group first,
      ReplicaHost shards,
      AuditLog audit,
      InstantSource clock) {
    return new AuthStore(
        configuration.value(Settings.AUTH_ENABLED),
        first.stateMachine()::authState,
        first.commit(),
        first.readGate(),
        new AuthStatePropagator(shards)::propagateToAll,
        audit,
        clock,
        first::givesCredentials);
  }

  @Provides
  @Singleton
  static Sessions sessions(
      Tokens tokens,
      Configuration configuration,
      AuthStore authStore,
      LazyPasswordHasher passwords,
      AuthObserver observer,
      Environment environment) {
    return new SessionService(
        authStore,
        passwords,
        tokens,
        new AttemptBuckets(System::nanoTime),
        observer,
        configuration.value(Settings.TOKEN_EXPIRY),
        environment);
  }

  @Provides
  @Singleton
  static Accounts accounts(
      AuthStore authStore,
      LazyPasswordHasher passwords,
      ApiKeyUsage keyUsage,
      ReplicaHost shards,
      Environment environment) {
    return new AccountService(authStore, passwords, keyUsage, shards.tenants(), environment);
  }

  @Provides
  @Singleton
  static Roles roles(AuthStore authStore, Environment environment) {
    return new RoleService(authStore, environment);
  }

  /** Provides the creator of the first admin; empty if authentication is disabled. */
  @Provides
  @Singleton
  static Optional<AdminBootstrap> firstAdmin(
      Configuration configuration,
      Group first,
      LazyPasswordHasher passwords,
      Cluster cluster,
      Environment environment) {
    return configuration.value(Settings.AUTH_ENABLED)
        ? Optional.of(
            new AdminBootstrap(
                first.stateMachine()::authState,
                first.readGate(),
                first.commit(),
                passwords,
                new AdminBootstrap.Secrets(
                    given(configuration.value(Settings.ADMIN_PASSWORD)),
                    given(configuration.value(Settings.ADMIN_KEY)),
                    configuration.value(Settings.RESET_ADMIN)),
                () -> cluster.leadership().isLeader(),
                environment))
        : Optional.empty();
  }

  private static @Nullable String given(String text) {
    return text.isEmpty() ? null : text;
  }
}
