package io.raftkv.bootstrap.node;

import dagger.Module;
import dagger.Provides;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.access.AccessService;
import io.raftkv.application.access.AccountService;
import io.raftkv.application.access.AnonymousAccess;
import io.raftkv.application.access.Directory;
import io.raftkv.application.access.FirstAdmin;
import io.raftkv.application.access.KeyUse;
import io.raftkv.application.access.OpenAccess;
import io.raftkv.application.access.RoleService;
import io.raftkv.application.access.SessionService;
import io.raftkv.application.access.SoleKeyAccess;
import io.raftkv.application.access.Stores;
import io.raftkv.application.api.AccessControl;
import io.raftkv.application.api.Accounts;
import io.raftkv.application.api.Cluster;
import io.raftkv.application.api.Credentials;
import io.raftkv.application.api.Roles;
import io.raftkv.application.api.Sessions;
import io.raftkv.application.port.AuditLog;
import io.raftkv.application.port.AuthObserver;
import io.raftkv.application.port.Tokens;
import io.raftkv.application.service.GroupCommit;
import io.raftkv.application.service.ReadGate;
import io.raftkv.application.shard.DirectorySpread;
import io.raftkv.application.watch.PermittedWatches;
import io.raftkv.bootstrap.access.AttemptBuckets;
import io.raftkv.bootstrap.access.DirectoryTokens;
import io.raftkv.bootstrap.access.JwtTokens;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TransitionSettings;
import io.raftkv.bootstrap.metrics.AuthMeters;
import io.raftkv.bootstrap.metrics.MeteredStore;
import io.raftkv.domain.state.StateMachine;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The wiring of access control. Callers need credentials if the configuration says so, or the
 * replicated directory.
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
  static KeyUse keyUse(StateMachine stateMachine, GroupCommit groupCommit) {
    return new KeyUse(stateMachine::directory, groupCommit);
  }

  /** Provides the tokens of the configured secrets, or else of the secret in the directory. */
  @Provides
  @Singleton
  static Tokens tokens(
      Configuration configuration, StateMachine stateMachine, InstantSource clock) {
    List<String> secrets = configuration.value(Settings.JWT_SECRET);
    Duration life = configuration.value(Settings.TOKEN_EXPIRY);
    return secrets.isEmpty()
        ? new DirectoryTokens(stateMachine::directory, life, clock)
        : new JwtTokens(secrets, life, clock);
  }

  @Provides
  @Singleton
  static AccessControl access(
      Optional<Credentials.ApiKey> soleKey,
      Configuration configuration,
      Tokens tokens,
      StateMachine stateMachine,
      Stores groups,
      ShardHost shards,
      MeteredStore metered,
      KeyUse keyUse,
      ReadGate readGate,
      PermittedWatches watches,
      AuditLog audit,
      AuthObserver observer,
      InstantSource clock) {
    Stores stores = caller -> metered.around(groups.forCaller(caller));
    if (soleKey.isPresent()) {
      return new SoleKeyAccess(soleKey.get(), new OpenAccess(stores, watches, audit));
    }
    Function<Boolean, AccessControl> demanding =
        always ->
            new AccessService(
                always,
                stateMachine::directory,
                tokens,
                keyUse,
                stores.in(() -> stateMachine.territory().map()),
                shards.tenants(),
                readGate,
                watches,
                audit,
                observer,
                clock);
    return TransitionSettings.allowsAnonymous(configuration)
        ? new AnonymousAccess(
            demanding.apply(true), demanding.apply(false), stateMachine::directory, observer)
        : demanding.apply(configuration.value(Settings.AUTH_ENABLED));
  }

  @Provides
  @Singleton
  static Directory directory(
      Configuration configuration,
      StateMachine stateMachine,
      GroupCommit groupCommit,
      ReadGate readGate,
      ShardHost shards,
      AuditLog audit,
      InstantSource clock) {
    return new Directory(
        configuration.value(Settings.AUTH_ENABLED),
        stateMachine::directory,
        groupCommit,
        readGate,
        new DirectorySpread(shards)::tellAll,
        audit,
        clock);
  }

  @Provides
  @Singleton
  static Sessions sessions(
      Tokens tokens,
      Configuration configuration,
      Directory directory,
      LatePasswords passwords,
      AuthObserver observer,
      InstantSource clock) {
    return new SessionService(
        directory,
        passwords,
        tokens,
        new AttemptBuckets(System::nanoTime),
        observer,
        configuration.value(Settings.TOKEN_EXPIRY),
        clock);
  }

  @Provides
  @Singleton
  static Accounts accounts(
      Directory directory,
      LatePasswords passwords,
      KeyUse keyUse,
      ShardHost shards,
      InstantSource clock) {
    return new AccountService(directory, passwords, keyUse, shards.tenants(), clock);
  }

  @Provides
  @Singleton
  static Roles roles(Directory directory, InstantSource clock) {
    return new RoleService(directory, clock);
  }

  /** Provides the creator of the first admin; empty if authentication is disabled. */
  @Provides
  @Singleton
  static Optional<FirstAdmin> firstAdmin(
      Configuration configuration,
      StateMachine stateMachine,
      ReadGate readGate,
      GroupCommit groupCommit,
      LatePasswords passwords,
      Cluster cluster,
      InstantSource clock) {
    return configuration.value(Settings.AUTH_ENABLED)
        ? Optional.of(
            new FirstAdmin(
                stateMachine::directory,
                readGate,
                groupCommit,
                passwords,
                new FirstAdmin.Secrets(
                    given(configuration.value(Settings.ADMIN_PASSWORD)),
                    given(configuration.value(Settings.ADMIN_KEY)),
                    configuration.value(Settings.RESET_ADMIN)),
                () -> cluster.leadership().isLeader(),
                clock))
        : Optional.empty();
  }

  private static @Nullable String given(String text) {
    return text.isEmpty() ? null : text;
  }
}
