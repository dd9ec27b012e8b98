package io.raftkv.domain.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.domain.access.Access;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class LeaseTest {
  private static final long TERM = 3;
  private static final Outcome GRANTED = new Outcome.LeaseGranted();
  private static final Outcome NOT_FOUND = new Outcome.LeaseNotFound();

  private final StateMachine machine =
      new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
  private long index;

  private Outcome apply(Command command) {
    index++;
    return machine
        .apply(new LogEntry(TERM, index, new CommandBatch(1, List.of(command))))
        .getFirst();
  }

  private static Command.Put put(String key, long lease) {
    return new Command.Put(
        Key.of(key), Value.of(key), Command.NO_DEADLINE, Precondition.NONE, lease);
  }

  private static Command.EndLeases end(long term, long id, long grantIndex) {
    return new Command.EndLeases(term, List.of(new Command.OverdueLease(id, grantIndex)));
  }

  private List<String> keysOf(long lease) {
    List<String> keys = new ArrayList<>();
    machine.leases().keys(lease).forEach(key -> keys.add(key.utf8()));
    return keys;
  }

  private VersionedValue newest(String key) {
    return Objects.requireNonNull(machine.keySpace().newest(Key.of(key)));
  }

  private List<String> changesOf(long revision) {
    return Objects.requireNonNull(machine.history().at(revision)).changes().stream()
        .map(change -> change.kind() + " " + change.key().utf8())
        .toList();
  }

  /** Others may read while the apply thread removes the keys, and must not find half a lease. */
  @Test
  void aLeaseIsGoneBeforeItsKeysAre() {
    AtomicReference<StateMachine> state = new AtomicReference<>();
    List<Integer> leasesLeft = new ArrayList<>();
    ChangeListener listener =
        new ChangeListener() {
          @Override
          public void changed(Key key, VersionedValue newest) {
            if (newest.isTombstone()) {
              leasesLeft.add(Objects.requireNonNull(state.get()).leases().size());
            }
          }
        };
    StateMachine observed = new StateMachine(new Retention(100, 1 << 20), listener);
    state.set(observed);
    List<Command> commands =
        List.of(
            new Command.GrantLease(7, 5_000),
            new Command.GrantLease(8, 5_000),
            put("a", 7),
            put("b", 7),
            new Command.RevokeLease(7));
    assertEquals(5, observed.apply(new LogEntry(TERM, 1, new CommandBatch(1, commands))).size());
    assertEquals(List.of(1, 1), leasesLeft);
  }

  @Test
  void grantsALeaseOnceAndWithoutARevision() {
    StateDigest empty = machine.view().hash();
    assertEquals(GRANTED, apply(new Command.GrantLease(7, 5_000)));
    assertEquals(new Outcome.LeaseExists(), apply(new Command.GrantLease(7, 9_000)));
    assertEquals(List.of(new Lease(7, 5_000, 1)), machine.leases().all());
    assertEquals(0, machine.view().revision());
    assertNotEquals(empty, machine.view().hash());
    assertEquals(MemoryEstimate.LEASE_BYTES, machine.bytes());
    assertEquals(new Outcome.LeasesEnded(0, 1, 0), apply(new Command.RevokeLease(7)));
    assertEquals(empty, machine.view().hash());
    assertEquals(0, machine.bytes());
    assertEquals(NOT_FOUND, apply(new Command.RevokeLease(7)));
  }

  @Test
  void theKeysOfARevokedLeaseLeaveTogetherInKeyOrder() {
    apply(new Command.GrantLease(7, 5_000));
    apply(new Command.GrantLease(8, 5_000));
    for (String key : List.of("c", "a", "b")) {
      apply(put(key, 7));
    }
    apply(put("stays", 8));
    assertEquals(List.of("a", "b", "c"), keysOf(7));
    assertEquals(new Outcome.LeasesEnded(5, 1, 3), apply(new Command.RevokeLease(7)));
    assertEquals(List.of("DELETE a", "DELETE b", "DELETE c"), changesOf(5));
    assertEquals(List.of(), keysOf(7));
    assertEquals(1, machine.view().keys());
  }

  @Test
  void overdueLeasesEndAtOneRevisionUnlessTheyWereGrantedAnew() {
    apply(new Command.GrantLease(7, 5_000));
    apply(new Command.GrantLease(8, 5_000));
    apply(put("b", 7));
    apply(put("a", 8));
    Command both =
        new Command.EndLeases(
            TERM, List.of(new Command.OverdueLease(7, 1), new Command.OverdueLease(8, 2)));
    assertEquals(new Outcome.LeasesEnded(3, 2, 2), apply(both));
    assertEquals(List.of("EXPIRE b", "EXPIRE a"), changesOf(3));
    apply(new Command.GrantLease(7, 5_000));
    apply(put("b", 7));
    assertEquals(new Outcome.LeasesEnded(4, 0, 0), apply(both), "repeated");
    assertEquals(List.of("b"), keysOf(7));
  }

  @Test
  void aDecisionOfAnEarlierLeaderEndsNothing() {
    apply(new Command.GrantLease(7, 5_000));
    assertEquals(new Outcome.LeasesEnded(0, 0, 0), apply(end(TERM - 1, 7, 1)));
    assertNotNull(machine.leases().get(7));
    assertEquals(new Outcome.LeasesEnded(0, 1, 0), apply(end(TERM, 7, 1)));
    assertNull(machine.leases().get(7));
  }

  @Test
  void anUnknownLeaseMakesTheWholeCommandFail() {
    apply(new Command.GrantLease(7, 5_000));
    StateDigest before = machine.view().hash();
    assertEquals(NOT_FOUND, apply(put("a", 9)));
    assertEquals(NOT_FOUND, apply(new Command.Batch(List.of(put("a", 7), put("b", 9)))));
    List<Command.Change> unknown = List.of(put("a", 0), put("b", 9));
    assertEquals(NOT_FOUND, apply(new Command.Txn(List.of(), unknown, List.of())));
    assertEquals(before, machine.view().hash());
    assertEquals(0, machine.view().revision());
    assertEquals(
        new Outcome.TxnApplied(0, true, List.of()),
        apply(new Command.Txn(List.of(), List.of(), unknown)),
        "only the chosen changes count");
  }

  /** A refused request did nothing. So its retry is applied if the lease exists by then. */
  @Test
  void aRetryAfterAnUnknownLeaseIsApplied() {
    Command once = new Command.Idempotent(new RequestId("me", 1), put("a", 7), null);
    assertEquals(NOT_FOUND, apply(once));
    apply(new Command.GrantLease(7, 5_000));
    assertEquals(new Outcome.Written(1, 1), apply(once));
    assertEquals(new Outcome.Written(1, 1), apply(once));
  }

  @Test
  void aKeyKeepsItsLeaseUntilTheNextPut() {
    apply(new Command.GrantLease(7, 5_000));
    apply(new Command.GrantLease(8, 5_000));
    apply(put("a", 7));
    long leased = machine.bytes();
    apply(new Command.SetDeadline(Key.of("a"), 99));
    assertEquals(7, newest("a").lease());
    assertEquals(99, newest("a").deadlineMillis());
    apply(put("a", 8));
    assertEquals(List.of(), keysOf(7));
    assertEquals(List.of("a"), keysOf(8));
    assertEquals(leased, machine.bytes());
    apply(put("a", 0));
    assertEquals(List.of(), keysOf(8));
    assertEquals(Command.NO_LEASE, newest("a").lease());
    apply(put("b", 8));
    apply(new Command.Delete(Key.of("b"), Precondition.NONE));
    assertEquals(new Outcome.LeasesEnded(6, 1, 0), apply(new Command.RevokeLease(8)));
  }

  @Test
  void aKeyWithADeadlineCanExpireBeforeItsLease() {
    apply(new Command.GrantLease(7, 5_000));
    apply(new Command.Put(Key.of("a"), Value.EMPTY, 50, Precondition.NONE, 7));
    assertEquals(
        new Outcome.Expired(2, 1), apply(new Command.Expire(machine.deadlines().due(60, 9))));
    assertEquals(List.of(), keysOf(7));
  }

  @Test
  void aSnapshotHasTheLeasesAndTheirKeys() {
    apply(new Command.GrantLease(7, 5_000));
    apply(new Command.GrantLease(8, 6_000));
    apply(put("a", 7));
    apply(put("b", 0));
    StateMachine copy = new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
    StateLoader loader = copy.loader();
    try (StateImage image = machine.image()) {
      image.leases().forEach(loader::add);
      image.scan(
          entry -> {
            VersionedValue v = entry.versioned();
            loader.add(
                entry.key(),
                v.value(),
                v.version(),
                v.createRevision(),
                v.modRevision(),
                v.deadlineMillis(),
                v.lease());
            return true;
          });
      copy.install(loader, image.view());
    }
    assertEquals(machine.view(), copy.view());
    assertEquals(machine.bytes(), copy.bytes());
    assertEquals(machine.leases().all(), copy.leases().all());
    LogEntry revocation =
        new LogEntry(TERM, 9, new CommandBatch(1, List.of(new Command.RevokeLease(7))));
    assertEquals(List.of(new Outcome.LeasesEnded(3, 1, 1)), copy.apply(revocation));
    machine.apply(revocation);
    assertEquals(machine.view(), copy.view());
    assertThrows(
        IllegalArgumentException.class,
        () -> machine.loader().add(Key.of("a"), Value.EMPTY, 1, 1, 1, 0, 7));
  }

  @Test
  void onlyWhoMayDeleteAllItsKeysMayRevokeALease() {
    User scoped = Access.user(2, "scoped", Role.WRITE, "app/");
    User reader = Access.user(3, "reader", Role.READ);
    apply(new Command.ChangeAccess(new AccessChange.CreateFirstAdmin(Access.ADMIN, null)));
    apply(new Command.ChangeAccess(new AccessChange.AddUser(scoped)));
    apply(new Command.ChangeAccess(new AccessChange.AddUser(reader)));
    assertEquals(
        new Outcome.Denied(Denial.ROLE), apply(by(reader, 0, new Command.GrantLease(7, 5_000))));
    assertEquals(GRANTED, apply(by(scoped, 0, new Command.GrantLease(7, 5_000))));
    apply(put("app/a", 7));
    apply(put("other", 7));
    long now = machine.authState().revision();
    Command revocation = by(scoped, now, new Command.RevokeLease(7));
    assertEquals(new Outcome.Denied(Denial.SCOPE), apply(revocation));
    apply(put("other", 0));
    assertEquals(new Outcome.LeasesEnded(4, 1, 1), apply(revocation));
  }

  private static Command by(User user, long authRevision, Command command) {
    return new Command.Authenticated(new AuthContext(Access.byToken(user), authRevision), command);
  }
}
