package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.access.Access;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Actor;
import io.raftkv.domain.access.Resolution;
import io.raftkv.domain.access.RevokedToken;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a restored store reuses no revision and no token of the original store. */
final class RestoredStateTest {
  private static final long TAKEN = 1_800_000_000_000L;
  private static final long DAY = 24 * 60 * 60_000;
  private static final Key K = Key.of("k");
  private static final Command NOTHING = new Command.Expire(List.of());

  private final StateMachine old = machine();

  private static StateMachine machine() {
    return new StateMachine(new Retention(1_000, 1 << 20), ChangeListener.NONE);
  }

  private static Command put(String value, Precondition precondition) {
    return new Command.Put(K, Value.of(value), 0, precondition);
  }

  private static Command put(String value) {
    return put(value, Precondition.NONE);
  }

  private static Outcome apply(StateMachine machine, long at, Command command) {
    return machine
        .apply(
            new LogEntry(machine.view().appliedIndex() + 1, new CommandBatch(at, List.of(command))))
        .getFirst();
  }

  /** Returns a store restored from a backup of the machine, or a replica of the machine. */
  private static StateMachine copy(StateMachine machine, boolean restored) {
    StateMachine copy = machine();
    StateLoader loader = copy.loader();
    try (StateImage image = machine.image()) {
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
      image.authEntries().forEach(loader::add);
      image.clients().forEach(loader::add);
      copy.install(loader, restored ? image.view().asRestored() : image.view());
    }
    return copy;
  }

  @BeforeEach
  void fill() {
    apply(
        old,
        TAKEN,
        new Command.ChangeAccess(new AccessChange.CreateFirstAdmin(Access.ADMIN, null)));
    apply(old, TAKEN, put("one"));
    apply(old, TAKEN, new Command.SetStoreId(7));
  }

  @Test
  void theFirstWriteHasARevisionThatTheOriginalStoreNeverUsed() {
    StateMachine restored = copy(old, true);
    assertTrue(restored.view().restored());
    assertEquals(1, restored.view().revision(), "the revision leaps only with the first batch");
    long seen = 0;
    for (int i = 0; i < 100; i++) {
      seen = assertInstanceOf(Outcome.Written.class, apply(old, TAKEN, put("lost"))).revision();
    }
    Precondition unseen = new Precondition.RevisionIn(List.of(seen));
    assertInstanceOf(
        Outcome.PreconditionFailed.class, apply(restored, TAKEN, put("overwrites", unseen)));
    Outcome.Written written =
        assertInstanceOf(Outcome.Written.class, apply(restored, TAKEN, put("two")));
    assertTrue(written.revision() > seen, written::toString);
    assertEquals(2, written.version(), "the versions of keys continue");
    assertFalse(restored.view().restored());
    assertInstanceOf(
        Outcome.PreconditionFailed.class, apply(restored, TAKEN, put("overwrites", unseen)));
  }

  @Test
  void keepsTheRevisionsOfUnchangedKeysButNoHistory() {
    StateMachine restored = copy(old, true);
    apply(restored, TAKEN, NOTHING);
    long first = restored.view().revision();
    assertEquals(first, restored.history().floor());
    assertEquals(first, restored.keySpace().floor());
    VersionedValue kept = restored.keySpace().newest(K);
    assertNotNull(kept);
    assertEquals(1, kept.modRevision());
    assertInstanceOf(
        Outcome.Written.class,
        apply(restored, TAKEN, put("two", new Precondition.RevisionIn(List.of(1L)))));
    Changes changes = restored.history().at(first + 1);
    assertNotNull(changes);
    assertEquals(first + 1, restored.view().revision());
    assertNull(restored.history().at(first));
  }

  /** Restores a backup again while the first restored store is written to at full speed. */
  @Test
  void restoringABackupTwiceReusesNoRevision() {
    StateMachine first = copy(old, true);
    apply(first, TAKEN + DAY, NOTHING);
    StateMachine second = copy(old, true);
    apply(second, TAKEN + DAY + 1_000, NOTHING);
    long written = first.view().revision() + 200_000; // written within a second
    assertTrue(second.view().revision() > written);
  }

  /** Restores an old backup by mistake, before the right one. Both become stores of their own. */
  @Test
  void restoringAnOlderBackupInBetweenReusesNoRevision() {
    StateMachine first = copy(old, true);
    apply(first, TAKEN, NOTHING);
    apply(first, TAKEN + 10 * DAY, put("newer"));
    StateMachine mistaken = copy(old, true);
    apply(mistaken, TAKEN + 10 * DAY + 1_000, put("mistaken"));
    StateMachine right = copy(first, true);
    apply(right, TAKEN + 10 * DAY + 2_000, put("right"));
    assertTrue(right.view().revision() > mistaken.view().revision() + 200_000);
  }

  @ParameterizedTest
  @ValueSource(
      longs = {Long.MIN_VALUE, 0, TAKEN - DAY, TAKEN, TAKEN + 100 * 365 * DAY, Long.MAX_VALUE})
  void revisionsRiseAndFitIntoADoubleUnderAnyClock(long now) {
    StateMachine restored = copy(old, true);
    for (int i = 0; i < 1_000; i++) {
      long before = restored.view().revision();
      apply(restored, now, NOTHING);
      assertTrue(restored.view().revision() > before + 100_000_000);
      assertTrue(restored.view().revision() < 1L << 53);
      restored = copy(restored, true);
    }
  }

  @Test
  void endsAllTokensForGood() {
    User admin = Access.ADMIN;
    StateMachine restored = copy(old, true);
    Actor before = Access.byToken(admin);
    apply(
        old,
        TAKEN,
        new Command.ChangeAccess(
            new AccessChange.Revoke(new RevokedToken(Access.id(900), admin.id(), TAKEN + DAY))));
    apply(
        old,
        TAKEN,
        new Command.ChangeAccess(new AccessChange.SetPassword(admin.id(), "$new", -1, TAKEN)));
    User changed = old.authState().user(admin.id());
    assertNotNull(changed);

    long authState = restored.authState().revision();
    apply(restored, TAKEN, NOTHING);
    assertTrue(
        restored.authState().revision() > authState,
        "otherwise the rights of pending writes are not checked again");
    for (int i = 0; i < 1_000; i++) {
      for (Actor stolen : List.of(before, Access.byToken(changed))) {
        assertInstanceOf(
            Resolution.Rejected.class, restored.authState().resolve(stolen, TAKEN), "change " + i);
      }
      apply(
          restored,
          TAKEN,
          new Command.ChangeAccess(new AccessChange.SetPassword(admin.id(), "$x", -1, TAKEN)));
    }
    User now = restored.authState().user(admin.id());
    assertNotNull(now);
    assertInstanceOf(
        Resolution.Known.class, restored.authState().resolve(Access.byToken(now), TAKEN));
  }

  /**
   * Checks nodes that restore the backup themselves, and one that copies the state of another node.
   */
  @Test
  void replicasOfARestoredStateAgree() {
    StateMachine one = copy(old, true);
    StateMachine two = copy(old, true);
    StateMachine late = copy(one, false);
    assertTrue(late.view().restored());
    for (int i = 0; i < 3; i++) {
      for (StateMachine each : List.of(one, two, late)) {
        apply(each, TAKEN + 5 + i, put("v" + i));
      }
    }
    assertEquals(one.view(), two.view());
    assertEquals(one.view(), late.view());
    assertEquals(one.view(), copy(one, false).view(), "the hash kept is the hash computed");
  }

  @Test
  void anImageFromBeforeTheFirstBatchStaysReadable() {
    StateMachine restored = copy(old, true);
    try (StateImage image = restored.image()) {
      apply(restored, TAKEN, put("two"));
      assertFalse(image.isVoid());
      image.scan(entry -> entry.versioned().value().equals(Value.of("one")));
      assertFalse(image.isVoid());
    }
  }

  @Test
  void aRestoredStateHasNoIdentity() {
    assertEquals(Command.NO_STORE_ID, copy(old, true).view().storeId());
    assertThrows(
        IllegalArgumentException.class,
        () -> new AppliedState(0, 1, 1, 1, 1, old.view().hash(), 7, true));
  }
}
