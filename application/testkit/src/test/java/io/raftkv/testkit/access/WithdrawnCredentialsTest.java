package io.raftkv.testkit.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.auth.Sessions;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Credentials that were withdrawn elsewhere, or while a request was under way. */
final class WithdrawnCredentialsTest {
  private static final Origin ELSEWHERE = Origin.of("192.0.2.1", false, "r1");
  private static final Credentials ADMIN = new Credentials.ApiKey(AccessUseCases.ADMIN_KEY);
  private static final CompletableFuture<ReadBarrier.Reached> OPEN = ReadBarrier.ALONE.reach();

  private final AtomicLong millis = new AtomicLong(1_000_000);
  private final InstantSource clock = () -> Instant.ofEpochMilli(millis.get());
  private final TestStore live =
      new TestStore(ScriptedLog::new, new Retention(100, 1 << 20), clock);
  private CompletableFuture<ReadBarrier.Reached> barrier = OPEN;
  private final AccessUseCases node = started();

  /**
   * Creates the use cases of another node, which has the same state but has not passed its barrier
   * yet.
   */
  private AccessUseCases started() {
    return new AccessUseCases(
        true,
        live.machine(),
        live.groupCommit(),
        live.store(),
        new ReadGate(() -> barrier),
        live.watches(),
        clock);
  }

  @BeforeEach
  void createFirstAdmin() {
    live.access().createFirstAdmin();
  }

  @AfterEach
  void close() {
    live.close();
  }

  private static <T> T done(AccountReply<T> reply) {
    if (reply instanceof AccountReply.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(reply);
  }

  private static Caller.Known known(AuthReply reply) {
    return assertInstanceOf(
        Caller.Known.class, assertInstanceOf(AuthReply.Admitted.class, reply).caller());
  }

  private Caller.Known admin() {
    return known(live.access().access().authenticate(ADMIN, ELSEWHERE));
  }

  private User addUser(Role role) {
    return done(
        live.access()
            .accounts()
            .addUser(admin(), new Accounts.NewUser("ann", "password-of-ann", role, Scope.ALL))
            .join());
  }

  private Sessions.Session login() {
    return done(node.sessions().login(ELSEWHERE, "ann", "password-of-ann").join());
  }

  private Caller.Known by(Sessions.Session session) {
    return known(node.access().authenticate(new Credentials.Bearer(session.token()), ELSEWHERE));
  }

  private void disable(User user) {
    done(live.access().accounts().setDisabled(admin(), user.id(), true).join());
  }

  /** The auth state is the one from the last snapshot, where the key is not revoked yet. */
  @Test
  void aNodeAcceptsNoCredentialsBeforeItHasCaughtUp() {
    Accounts.IssuedKey key =
        done(
            live.access()
                .accounts()
                .addKey(admin(), new Accounts.NewKey("key", Role.READ, Scope.ALL, null))
                .join());
    Credentials shown = new Credentials.ApiKey(key.text());
    CompletableFuture<ReadBarrier.Reached> held = new CompletableFuture<>();
    barrier = held;
    AuthReply.Later later =
        assertInstanceOf(AuthReply.Later.class, node.access().authenticate(shown, ELSEWHERE));
    assertFalse(later.reply().isDone());
    done(live.access().accounts().deleteKey(admin(), key.key().id()).join());
    held.complete(new ReadBarrier.Reached(null));
    assertInstanceOf(AuthReply.Rejected.class, later.reply().join());
  }

  @Test
  void aNodeThatCannotCatchUpIsUnavailable() {
    barrier = CompletableFuture.completedFuture(new ReadBarrier.Reached(Refusal.NO_LEADER));
    AuthReply noLeader = new AuthReply.Unavailable(Refusal.NO_LEADER);
    assertEquals(noLeader, node.access().authenticate(ADMIN, ELSEWHERE));
    assertEquals(noLeader, node.access().authenticate(Credentials.NONE, ELSEWHERE));
    assertEquals(
        new AccountReply.Unavailable<>(Refusal.NO_LEADER),
        node.sessions().login(ELSEWHERE, "admin", AccessUseCases.ADMIN_PASSWORD).join());
    barrier = CompletableFuture.completedFuture(new ReadBarrier.Reached(Refusal.TIMED_OUT));
    assertEquals(
        new AuthReply.Unavailable(Refusal.RECOVERING),
        node.access().authenticate(ADMIN, ELSEWHERE),
        "the node is still reading its log");
  }

  /** The node still serves stale reads, by the auth state that it has. */
  @Test
  void aNodeThatIsCutOffLaterKnowsItsUsers() {
    var _ = known(node.access().authenticate(ADMIN, ELSEWHERE));
    barrier = new CompletableFuture<>();
    var _ = known(node.access().authenticate(ADMIN, ELSEWHERE));
  }

  @Test
  void aTokenThatWasLoggedOutElsewhereIsNotRenewed() {
    var _ = addUser(Role.READ);
    Caller.Known caller = by(login());
    CompletableFuture<ReadBarrier.Reached> held = new CompletableFuture<>();
    barrier = held;
    CompletableFuture<AccountReply<Sessions.Session>> renewed = node.sessions().refresh(caller);
    assertFalse(renewed.isDone());
    barrier = OPEN;
    done(node.sessions().logout(caller).join());
    held.complete(new ReadBarrier.Reached(null));
    assertInstanceOf(AccountReply.Denied.class, renewed.join());
  }

  @Test
  void aRenewedTokenEndsWithTheOldOne() {
    User ann = addUser(Role.READ);
    Caller.Known caller = by(done(node.sessions().refresh(by(login())).join()));
    done(live.access().accounts().setPassword(admin(), ann.id(), "another-of-ann").join());
    assertInstanceOf(AccountReply.Denied.class, node.sessions().refresh(caller).join());
  }

  @Test
  void aPasswordThatIsChangedDuringALoginEndsIt() {
    User ann = addUser(Role.READ);
    CompletableFuture<Void> checked = new CompletableFuture<>();
    node.passwords().delayChecks(checked);
    CompletableFuture<AccountReply<Sessions.Session>> login =
        node.sessions().login(ELSEWHERE, "ann", "password-of-ann");
    done(live.access().accounts().setPassword(admin(), ann.id(), "another-of-ann").join());
    checked.complete(null);
    assertInstanceOf(AccountReply.NotKnown.class, login.join());
    assertEquals(
        "ann login  DENIED the password was changed during the login",
        node.audit().lines().getLast());
  }

  @Test
  void aSlowRequestIsAuthorizedAgain() {
    User ann = addUser(Role.READ);
    Caller.Known caller = by(login());
    AuthReply same = node.access().confirm(caller, Action.OWN_ACCOUNT);
    assertSame(caller, assertInstanceOf(AuthReply.Admitted.class, same).caller());
    disable(ann);
    assertInstanceOf(AuthReply.Rejected.class, node.access().confirm(caller, Action.OWN_ACCOUNT));
  }

  @Test
  void credentialsThatExpireDuringARequestAreRejected() {
    var _ = addUser(Role.READ);
    Caller.Known token = by(login());
    Accounts.IssuedKey brief =
        done(
            node.accounts()
                .addKey(
                    token, new Accounts.NewKey("k", Role.READ, Scope.ALL, Duration.ofMinutes(1)))
                .join());
    Caller.Known key =
        known(node.access().authenticate(new Credentials.ApiKey(brief.text()), ELSEWHERE));
    millis.addAndGet(60_000);
    assertInstanceOf(AuthReply.Rejected.class, node.access().confirm(key, Action.READ_KEYS));
    var _ = known(node.access().confirm(token, Action.READ_KEYS));
    millis.addAndGet(3_600_000);
    assertInstanceOf(AuthReply.Rejected.class, node.access().confirm(token, Action.READ_KEYS));
  }

  /** Nothing authorizes the admin again later, because these actions bypass the log. */
  @Test
  void adminsAreConfirmedByEverythingAcknowledged() {
    User ann = addUser(Role.ADMIN);
    Caller.Known caller = by(login());
    CompletableFuture<ReadBarrier.Reached> held = new CompletableFuture<>();
    barrier = held;
    AuthReply.Later later =
        assertInstanceOf(AuthReply.Later.class, node.access().confirm(caller, Action.COPY_STATE));
    CompletableFuture<AccountReply<List<User>>> users = node.accounts().users(caller);
    disable(ann);
    held.complete(new ReadBarrier.Reached(null));
    assertInstanceOf(AuthReply.Rejected.class, later.reply().join());
    assertInstanceOf(AccountReply.Denied.class, users.join());
  }
}
