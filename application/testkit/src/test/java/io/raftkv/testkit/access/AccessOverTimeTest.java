package io.raftkv.testkit.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.account.AdminBootstrap;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.auth.Sessions;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.application.store.ReplicatedStore;
import io.raftkv.application.store.StoreOptions;
import io.raftkv.application.watch.WatchHub;
import io.raftkv.application.watch.WatchObserver;
import io.raftkv.application.watch.WatchReads;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.InMemoryReplicatedLog;
import io.raftkv.testkit.time.RealTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes that a node applies between a request and its reply, while it follows other nodes. */
final class AccessOverTimeTest {
  private static final Origin ELSEWHERE = Origin.of("192.0.2.1", false, "r1");
  private static final Origin HERE = Origin.of("127.0.0.1", true, "r2");
  private static final ReadConsistency FRESH = ReadConsistency.LINEARIZABLE;

  private final AtomicLong millis = new AtomicLong(1_000_000);
  private final InstantSource clock = () -> Instant.ofEpochMilli(millis.get());
  private final StateMachine machine =
      new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
  private final HeldBarrier barrier = new HeldBarrier();
  private final InMemoryReplicatedLog log = new InMemoryReplicatedLog(new ArrayList<>());
  private @Nullable AccessUseCases made;

  /** Lets reads through at once, or holds them until the test releases them. */
  private static final class HeldBarrier implements ReadBarrier {
    private final CompletableFuture<Reached> held = new CompletableFuture<>();
    private boolean holds;
    private @Nullable Refusal refusal;

    @Override
    public CompletableFuture<Reached> reach() {
      return holds ? held : CompletableFuture.completedFuture(new Reached(refusal));
    }
  }

  private static final class NoCache implements PointReadCache {
    @Override
    public @Nullable VersionedValue get(Key key, Function<Key, @Nullable VersionedValue> load) {
      return load.apply(key);
    }

    @Override
    public void changed(Key key, VersionedValue newest) {}

    @Override
    public StoreStatistics.Cache statistics() {
      return new StoreStatistics.Cache(0, 0, 0, 0);
    }
  }

  private final ScheduledExecutorService watches =
      Executors.newSingleThreadScheduledExecutor(
          task -> Thread.ofPlatform().name("watches").daemon().unstarted(task));

  private AccessUseCases useCases() {
    assertNotNull(made);
    return made;
  }

  @AfterEach
  void stop() {
    watches.shutdownNow();
  }

  @BeforeEach
  void start() {
    log.start(ReplicatedState.of(machine));
    GroupCommit groupCommit =
        new GroupCommit(
            log,
            new CommitOptions(
                true, 100, 1 << 20, Duration.ZERO, 100, 1 << 20, Duration.ofSeconds(5)),
            clock,
            System::nanoTime);
    ReplicatedStore store =
        new ReplicatedStore(
            groupCommit,
            new ReadGate(barrier),
            machine,
            new NoCache(),
            RealTime.environment(clock),
            LeaseRenewer.NONE,
            new StoreOptions(Long.MAX_VALUE, ValueLog.NONE));
    store.open();
    WatchHub hub =
        new WatchHub(
            machine,
            new ReadGate(barrier),
            store::isOpen,
            watches,
            new WatchReads(watches),
            WatchObserver.NONE,
            System::nanoTime);
    made = new AccessUseCases(true, machine, groupCommit, store, new ReadGate(barrier), hub, clock);
    made.createFirstAdmin();
  }

  private Caller.Known caller(Credentials credentials) {
    AuthReply reply = useCases().access().authenticate(credentials, ELSEWHERE);
    return assertInstanceOf(
        Caller.Known.class, assertInstanceOf(AuthReply.Admitted.class, reply).caller());
  }

  private Caller.Known admin() {
    return caller(new Credentials.ApiKey(AccessUseCases.ADMIN_KEY));
  }

  private static <T> T done(AccountReply<T> reply) {
    if (reply instanceof AccountReply.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(reply);
  }

  private User addUser(String name, Role role, Scope scope) {
    return done(
        useCases()
            .accounts()
            .addUser(admin(), new Accounts.NewUser(name, "password-of-" + name, role, scope))
            .join());
  }

  private Caller.Known login(String name) {
    return caller(tokenOf(name));
  }

  private void put(String key) {
    useCases()
        .access()
        .store(admin())
        .put(Key.of(key), Value.of("v"), null, Precondition.NONE, null)
        .join();
  }

  @Test
  void noCredentialGetsAnExpiryBeforeTheNodeHasTheStoresTime() {
    addUser("ann", Role.READ, Scope.ALL);
    Caller.Known ann = login("ann");
    var brief = new Accounts.NewKey("brief", Role.READ, Scope.ALL, Duration.ofHours(1));
    var refusal = new AccountReply.Unavailable<>(Refusal.RECOVERING);

    useCases().knowsTime = false;

    Sessions sessions = useCases().sessions();
    assertEquals(refusal, sessions.login(ELSEWHERE, "ann", "password-of-ann", false).join());
    assertEquals(refusal, sessions.refresh(ann).join());
    assertEquals(refusal, useCases().accounts().addKey(admin(), brief).join());
    useCases().knowsTime = true;
    done(useCases().accounts().addKey(admin(), brief).join());
  }

  /** The barrier waits for a revocation that was acknowledged elsewhere before the read. */
  @Test
  void aReadObeysChangesAppliedWhileItWaited() {
    User ann = addUser("ann", Role.READ, Scope.ALL);
    put("k");
    Caller.Known caller = login("ann");
    barrier.holds = true;
    CompletableFuture<ReadReply> read = useCases().access().store(caller).get(Key.of("k"), FRESH);
    assertFalse(read.isDone());
    barrier.holds = false;
    done(useCases().accounts().setDisabled(admin(), ann.id(), true).join());
    barrier.held.complete(new ReadBarrier.Reached(null));
    assertEquals(new ReadFailure.Denied(Denial.USER_DISABLED), read.join());
  }

  /** An action of an admin that bypasses the log is not authorized again when it takes effect. */
  @Test
  void adminsAreAuthorizedByEverythingAcknowledged() {
    User other = addUser("other", Role.ADMIN, Scope.ALL);
    Credentials token = tokenOf("other");
    barrier.holds = true;
    AuthReply.Later later =
        assertInstanceOf(
            AuthReply.Later.class, useCases().access().authenticateFresh(token, ELSEWHERE));
    barrier.holds = false;
    done(useCases().accounts().setDisabled(admin(), other.id(), true).join());
    barrier.held.complete(new ReadBarrier.Reached(null));
    assertInstanceOf(AuthReply.Rejected.class, later.reply().join());
    barrier.refusal = Refusal.NO_LEADER;
    assertEquals(
        new AuthReply.Unavailable(Refusal.NO_LEADER),
        useCases()
            .access()
            .authenticateFresh(new Credentials.ApiKey(AccessUseCases.ADMIN_KEY), ELSEWHERE));
  }

  @Test
  void aRefusedApiKeyIsNotRecordedAsUsed() {
    Accounts.IssuedKey brief =
        done(
            useCases()
                .accounts()
                .addKey(
                    admin(),
                    new Accounts.NewKey("brief", Role.READ, Scope.ALL, Duration.ofMillis(10)))
                .join());
    useCases().keyUsage().report();
    millis.addAndGet(60_000);
    assertInstanceOf(
        AuthReply.Rejected.class,
        useCases().access().authenticate(new Credentials.ApiKey(brief.text()), ELSEWHERE));
    long applied = machine.view().appliedIndex();
    useCases().keyUsage().report();
    assertEquals(applied, machine.view().appliedIndex());
  }

  @Test
  void changesOfOtherUsersDoNotAffectARead() {
    addUser("ann", Role.READ, Scope.ALL);
    put("k");
    Caller.Known caller = login("ann");
    barrier.holds = true;
    CompletableFuture<ReadReply> read = useCases().access().store(caller).get(Key.of("k"), FRESH);
    barrier.holds = false;
    addUser("bob", Role.READ, Scope.ALL);
    barrier.held.complete(new ReadBarrier.Reached(null));
    assertInstanceOf(ReadReply.Found.class, read.join());
  }

  @Test
  void aListIsLimitedToTheLatestScope() {
    User ann = addUser("ann", Role.READ, Scope.ALL);
    put("app/1");
    put("zoo");
    Caller.Known caller = login("ann");
    barrier.holds = true;
    CompletableFuture<PageReply> list =
        useCases()
            .access()
            .store(caller)
            .scan(new PageQuery(KeyRange.ALL, false, 10, Long.MAX_VALUE, FRESH));
    barrier.holds = false;
    done(
        useCases()
            .accounts()
            .setScope(admin(), ann.id(), Scope.of(List.of(Key.of("app/"))))
            .join());
    barrier.held.complete(new ReadBarrier.Reached(null));
    PageReply.Page page = assertInstanceOf(PageReply.Page.class, list.join());
    assertEquals(
        List.of("app/1"), page.entries().stream().map(KeyEntry::key).map(Key::utf8).toList());
  }

  /** The leader has made the change already, but the reply waits until this node has applied it. */
  @Test
  void aChangeIsDoneOnceThisNodeHasAppliedIt() {
    User ann = addUser("ann", Role.READ, Scope.ALL);
    Caller.Known admin = admin();
    barrier.holds = true;
    CompletableFuture<AccountReply<User>> disabled =
        useCases().accounts().setDisabled(admin, ann.id(), true);
    assertFalse(disabled.isDone());
    barrier.held.complete(new ReadBarrier.Reached(null));
    assertTrue(done(disabled.join()).disabled());
    barrier.holds = false;
    barrier.refusal = Refusal.NO_LEADER;
    assertInstanceOf(
        AccountReply.Unknown.class,
        useCases().accounts().setDisabled(admin, ann.id(), false).join());
    assertInstanceOf(AccountReply.Unavailable.class, useCases().accounts().users(admin).join());
  }

  @Test
  void usesOfApiKeysAreReportedAtIntervals() {
    ApiKey key = done(useCases().accounts().keys(admin()).join()).getFirst();
    long applied = machine.view().appliedIndex();
    for (int i = 0; i < 100; i++) {
      admin();
    }
    assertEquals(applied, machine.view().appliedIndex());
    assertEquals(
        millis.get(), done(useCases().accounts().key(admin(), key.id()).join()).lastUsedMillis());
    useCases().keyUsage().report();
    assertEquals(applied + 1, machine.view().appliedIndex());
    ApiKey delivered = machine.authState().key(key.id());
    assertNotNull(delivered);
    assertEquals(millis.get(), delivered.lastUsedMillis());
    millis.addAndGet(59_999);
    admin();
    useCases().keyUsage().report();
    assertEquals(applied + 1, machine.view().appliedIndex(), "a minute has not passed");
    millis.addAndGet(1);
    admin();
    useCases().keyUsage().report();
    assertEquals(applied + 2, machine.view().appliedIndex());
  }

  @Test
  void createsTheFirstUserOnlyOnce() {
    long revision = machine.authState().revision();
    useCases()
        .createFirstAdmin(
            new AdminBootstrap.Secrets("another-password", "another-key-of-admin", false));
    assertEquals(revision, machine.authState().revision());
    assertInstanceOf(
        AccountReply.NotKnown.class,
        useCases().sessions().login(HERE, "admin", "another-password").join());
  }

  @Test
  void anOperatorCanResetTheAdminPassword() {
    useCases().createFirstAdmin(new AdminBootstrap.Secrets("another-password", null, true));
    assertInstanceOf(
        AccountReply.Done.class,
        useCases().sessions().login(HERE, "admin", "another-password").join());
    assertEquals(1, machine.authState().users().size());
    assertNotNull(admin(), "its API keys stay");
  }

  @Test
  void aDeletedUserGetsNoTokenAndNoApiKey() {
    User ann = addUser("ann", Role.READ, Scope.ALL);
    Caller.Known caller = login("ann");
    done(useCases().accounts().deleteUser(admin(), ann.id()).join());
    assertInstanceOf(AccountReply.Denied.class, useCases().sessions().refresh(caller).join());
    assertInstanceOf(AccountReply.Denied.class, useCases().sessions().me(caller));
    assertInstanceOf(
        AccountReply.Denied.class,
        useCases()
            .accounts()
            .addKey(caller, new Accounts.NewKey("k", Role.READ, Scope.ALL, null))
            .join());
  }

  private AuthReply authenticate(Credentials credentials) {
    return useCases().access().authenticate(credentials, ELSEWHERE);
  }

  private Credentials tokenOf(String name) {
    return new Credentials.Bearer(
        done(useCases().sessions().login(ELSEWHERE, name, "password-of-" + name).join()).token());
  }

  /** Another node has enabled the user again, and has acknowledged that. */
  @Test
  void waitsBeforeRejectingCredentialsThatOthersMayAccept() {
    User ann = addUser("ann", Role.READ, Scope.ALL);
    Credentials token = tokenOf("ann");
    done(useCases().accounts().setDisabled(admin(), ann.id(), true).join());
    int written = useCases().audit().events().size();
    barrier.holds = true;
    AuthReply.Later later = assertInstanceOf(AuthReply.Later.class, authenticate(token));
    assertFalse(later.reply().isDone());
    barrier.holds = false;
    assertEquals(written, useCases().audit().events().size(), "nobody was turned away");
    done(useCases().accounts().setDisabled(admin(), ann.id(), false).join());
    barrier.held.complete(new ReadBarrier.Reached(null));
    assertInstanceOf(AuthReply.Admitted.class, later.reply().join());
  }

  @Test
  void rejectsCertainlyInvalidCredentialsAtOnce() {
    addUser("ann", Role.READ, Scope.ALL);
    Credentials revoked = tokenOf("ann");
    done(useCases().sessions().logout(caller(revoked)).join());
    barrier.holds = true;
    for (Credentials bad : List.of(Credentials.NONE, new Credentials.Bearer("forged"), revoked)) {
      assertInstanceOf(AuthReply.Rejected.class, authenticate(bad));
    }
    Credentials unknown = new Credentials.ApiKey("a-key-of-nobody");
    AuthReply.Later later = assertInstanceOf(AuthReply.Later.class, authenticate(unknown));
    barrier.held.complete(new ReadBarrier.Reached(null));
    assertInstanceOf(AuthReply.Rejected.class, later.reply().join());
    barrier.holds = false;
    barrier.refusal = Refusal.NO_LEADER;
    assertEquals(new AuthReply.Unavailable(Refusal.NO_LEADER), authenticate(unknown));
  }
}
