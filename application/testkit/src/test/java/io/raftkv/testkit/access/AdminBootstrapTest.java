package io.raftkv.testkit.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.account.AdminBootstrap;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.auth.Passwords;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.InMemoryReplicatedLog;
import io.raftkv.testkit.time.RealTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The creation of the first user at a node whose state changes meanwhile. */
final class AdminBootstrapTest {
  private static final InstantSource CLOCK = () -> Instant.ofEpochMilli(1_000_000);

  private final StateMachine machine =
      new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
  private final InMemoryReplicatedLog log = new InMemoryReplicatedLog(new ArrayList<>());
  private CompletableFuture<ReadBarrier.Reached> barrier = ReadBarrier.ALONE.reach();
  private final SlowPasswords slow = new SlowPasswords();
  private final GroupCommit groupCommit =
      new GroupCommit(
          log,
          new CommitOptions(true, 100, 1 << 20, Duration.ZERO, 100, 1 << 20, Duration.ofSeconds(5)),
          CLOCK,
          System::nanoTime);

  /** Hashes passwords only after the test has released them. */
  private static final class SlowPasswords implements Passwords {
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @Override
    public CompletableFuture<String> hash(String password) {
      return released.thenApply(_ -> "slow:" + password);
    }

    @Override
    public CompletableFuture<Boolean> matches(String password, String hash) {
      return CompletableFuture.completedFuture(hash.equals("slow:" + password));
    }
  }

  @BeforeEach
  void start() {
    log.start(ReplicatedState.of(machine));
  }

  private AdminBootstrap firstAdmin(Passwords passwords, AdminBootstrap.Secrets secrets) {
    return new AdminBootstrap(
        machine::authState,
        new ReadGate(() -> barrier),
        groupCommit,
        passwords,
        secrets,
        () -> true,
        RealTime.environment(CLOCK));
  }

  private User admin() {
    User admin = machine.authState().user(AdminBootstrap.ADMIN);
    assertNotNull(admin);
    return admin;
  }

  /** This happens at a start, where the log is applied while the first password is hashed. */
  @Test
  void usersWhoAppearDuringTheHashingKeepTheirPasswords() {
    AdminBootstrap late = firstAdmin(slow, new AdminBootstrap.Secrets(null, null, false));
    CompletableFuture<?> attempt = late.attempt();
    assertFalse(attempt.isDone());
    firstAdmin(new PlainPasswords(), new AdminBootstrap.Secrets("chosen-by-ann", null, false))
        .attempt()
        .join();
    User before = admin();
    slow.released.complete(null);
    attempt.join();
    assertEquals(before, admin());
    assertTrue(late.isDone());
  }

  /** The node leads, but has not applied its log, which contains the users. */
  @Test
  void nothingIsProposedBeforeTheStateHasCaughtUpWithItsLog() {
    CompletableFuture<ReadBarrier.Reached> held = new CompletableFuture<>();
    barrier = held;
    AdminBootstrap early =
        firstAdmin(new PlainPasswords(), new AdminBootstrap.Secrets("again", null, true));
    CompletableFuture<?> attempt = early.attempt();
    assertEquals(0, machine.view().appliedIndex());
    assertFalse(early.isDone());
    held.complete(new ReadBarrier.Reached(Refusal.NO_LEADER));
    attempt.join();
    assertEquals(0, machine.view().appliedIndex());
    barrier = ReadBarrier.ALONE.reach();
    early.attempt().join();
    assertTrue(early.isDone());
    assertEquals("plain:again", admin().passwordHash());
  }

  @Test
  void isNotDoneBeforeTheStateHasCaughtUp() {
    firstAdmin(new PlainPasswords(), new AdminBootstrap.Secrets(null, null, false))
        .attempt()
        .join();
    barrier = new CompletableFuture<>();
    AdminBootstrap restarted = firstAdmin(slow, new AdminBootstrap.Secrets(null, null, false));
    assertFalse(restarted.isDone(), "the default password may have been changed since");
  }

  /** The leader may still run without access control, while the nodes are restarted. */
  @Test
  void aFollowerCreatesTheFirstUserIfTheLeaderDoesNot() {
    AtomicLong millis = new AtomicLong(1_000_000);
    AdminBootstrap follower = follower(new AdminBootstrap.Secrets("chosen", null, false), millis);
    follower.attempt().join();
    assertFalse(follower.isDone(), "the leader comes first");
    millis.addAndGet(2_000);
    follower.attempt().join();
    assertTrue(follower.isDone());

    AdminBootstrap resetting = follower(new AdminBootstrap.Secrets("another", null, true), millis);
    resetting.attempt().join();
    assertTrue(resetting.isDone(), "or it would reset the password whenever it begins to lead");
    assertEquals("plain:another", admin().passwordHash());
  }

  @Test
  void aResetThatAnotherNodeHasMadeEndsNoTokens() {
    AdminBootstrap.Secrets secrets = new AdminBootstrap.Secrets("again", null, true);
    firstAdmin(new PlainPasswords(), secrets).attempt().join();
    User before = admin();
    AdminBootstrap later = firstAdmin(new PlainPasswords(), secrets);
    later.attempt().join();
    assertTrue(later.isDone());
    assertEquals(before, admin());
  }

  @Test
  void aUserNamedAdminIsChangedOnlyByAReset() {
    User reader =
        new User(new UUID(1, 2), "admin", "plain:own", Role.READ, Scope.ALL, false, false, 0, 1, 1);
    var _ = groupCommit.submit(new Command.ChangeAccess(new AccessChange.AddUser(reader))).join();
    AdminBootstrap first =
        firstAdmin(new PlainPasswords(), new AdminBootstrap.Secrets("new", null, false));
    first.attempt().join();
    assertTrue(first.isBlocked());
    assertEquals(reader, admin());

    firstAdmin(new PlainPasswords(), new AdminBootstrap.Secrets("new", null, true))
        .attempt()
        .join();
    assertEquals(reader.id(), admin().id());
    assertEquals(Role.ADMIN, admin().role());
    assertTrue(first.isDone());
  }

  private AdminBootstrap follower(AdminBootstrap.Secrets secrets, AtomicLong millis) {
    ReadGate gate = new ReadGate(() -> barrier);
    var _ = gate.whenCaughtUp().join();
    return new AdminBootstrap(
        machine::authState,
        gate,
        groupCommit,
        new PlainPasswords(),
        secrets,
        () -> false,
        RealTime.environment(() -> Instant.ofEpochMilli(millis.get())));
  }
}
