package io.raftkv.testkit.access;

import io.raftkv.application.access.ApiKeyUsage;
import io.raftkv.application.access.StoreProvider;
import io.raftkv.application.access.TenantQuotas;
import io.raftkv.application.access.UserAuth;
import io.raftkv.application.account.AccountService;
import io.raftkv.application.account.AdminBootstrap;
import io.raftkv.application.account.AuthStore;
import io.raftkv.application.account.RoleService;
import io.raftkv.application.account.SessionService;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.api.auth.Sessions;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.auth.AuthObserver;
import io.raftkv.application.store.ReplicatedStore;
import io.raftkv.application.watch.WatchHub;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.time.RealTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;

/**
 * The real use cases of access control over the store of a test. Fakes replace what is slow or
 * random.
 */
public final class AccessUseCases {
  /** The first admin's password. */
  public static final String ADMIN_PASSWORD = "first-password";

  /** The first admin's API key. */
  public static final String ADMIN_KEY = "first-key-of-admin";

  /** The number of failed attempts that a name may have. */
  public static final int FAILURES_MAX = 5;

  private final PlainPasswords passwords = new PlainPasswords();
  private final RecordedAudit audit = new RecordedAudit();
  private final AccessControl access;
  private final Sessions sessions;
  private final Accounts accounts;
  private final Roles roles;
  private final ApiKeyUsage keyUsage;
  private final StateMachine machine;
  private final GroupCommit groupCommit;
  private final ReadGate readGate;
  private final InstantSource clock;

  /** False while the node that these use cases stand for is learning the store's time. */
  volatile boolean knowsTime = true;

  /**
   * Creates the use cases over an open store.
   *
   * @param always whether callers need credentials even if the auth state does not require them
   */
  public AccessUseCases(
      boolean always,
      StateMachine machine,
      GroupCommit groupCommit,
      ReplicatedStore store,
      ReadGate readGate,
      WatchHub hub,
      InstantSource clock) {
    this.machine = machine;
    this.groupCommit = groupCommit;
    this.readGate = readGate;
    this.clock = clock;
    NumberedTokens tokens = new NumberedTokens();
    keyUsage = new ApiKeyUsage(machine::authState, groupCommit);

    TenantQuotas tenants = new TenantQuotas(machine, _ -> 0);
    access =
        new UserAuth(
            () -> always,
            machine::authState,
            tokens,
            keyUsage,
            storesOf(store, machine),
            tenants,
            readGate,
            hub,
            audit,
            AuthObserver.NONE,
            RealTime.environment(clock));
    AuthStore authStore =
        new AuthStore(
            always,
            machine::authState,
            groupCommit,
            readGate,
            () -> CompletableFuture.completedFuture(true),
            audit,
            clock,
            () -> knowsTime);
    sessions =
        new SessionService(
            authStore,
            passwords,
            tokens,
            new CountedAttempts(FAILURES_MAX),
            AuthObserver.NONE,
            Duration.ofHours(1),
            RealTime.environment(clock));
    accounts =
        new AccountService(
            authStore,
            passwords,
            keyUsage,
            tenants,
            storesOf(store, machine),
            RealTime.environment(clock));
    roles = new RoleService(authStore, RealTime.environment(clock));
  }

  private static StoreProvider storesOf(ReplicatedStore store, StateMachine machine) {
    return new StoreProvider() {
      @Override
      public KeyValueStore forCaller(Caller caller) {
        return store.forCaller(caller);
      }

      @Override
      public ShardMap shards() {
        return machine.ownership().map();
      }
    };
  }

  /** Creates the first admin with {@link #ADMIN_PASSWORD} and {@link #ADMIN_KEY}. */
  public void createFirstAdmin() {
    createFirstAdmin(new AdminBootstrap.Secrets(ADMIN_PASSWORD, ADMIN_KEY, false));
  }

  /** Creates the first admin with these secrets. */
  public void createFirstAdmin(AdminBootstrap.Secrets secrets) {
    new AdminBootstrap(
            machine::authState,
            readGate,
            groupCommit,
            passwords,
            secrets,
            () -> true,
            RealTime.environment(clock))
        .attempt()
        .join();
  }

  public AccessControl access() {
    return access;
  }

  public Sessions sessions() {
    return sessions;
  }

  public Accounts accounts() {
    return accounts;
  }

  public Roles roles() {
    return roles;
  }

  public RecordedAudit audit() {
    return audit;
  }

  public PlainPasswords passwords() {
    return passwords;
  }

  public ApiKeyUsage keyUsage() {
    return keyUsage;
  }
}
