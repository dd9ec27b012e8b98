package io.raftkv.domain.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.raftkv.domain.access.Access;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.RevokedToken;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.User;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a leader corrects the times of batches from other clocks. */
final class CommandBatchTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final long MINUTE = 60_000;
  private static final long DAY = 24 * 60 * MINUTE;
  private static final Key A = Key.of("a");

  private static Command.Put put(long deadline) {
    return new Command.Put(A, Value.of("v"), deadline, Precondition.NONE);
  }

  @Test
  void keepsATimeSlightlyBehindTheLeadersClock() {
    for (long behind : List.of(0L, 1L, CommandBatch.LATE_MILLIS - 1)) {
      CommandBatch batch = new CommandBatch(NOW - behind, List.of(put(NOW + 5)));
      assertSame(batch, batch.withLeaderTime(NOW));
    }
  }

  @Test
  void keepsTheTimeToLiveThatAPausedMachineHasGiven() {
    CommandBatch batch = new CommandBatch(NOW - 40_000, List.of(put(NOW - 10_000)));
    assertEquals(new CommandBatch(NOW, List.of(put(NOW + 30_000))), batch.withLeaderTime(NOW));
  }

  @Test
  void aDelayChangesNoTimeOfACredential() {
    var use = new AccessChange.RecordKeyUse(List.of(new AccessChange.Use(Access.id(4), NOW - 1)));
    CommandBatch batch = new CommandBatch(NOW - 40_000, List.of(new Command.ChangeAccess(use)));
    assertSame(batch, batch.withLeaderTime(NOW));
  }

  @Test
  void replacesATimeSlightlyAheadAndKeepsTheCommands() {
    CommandBatch batch = new CommandBatch(NOW + 4 * MINUTE, List.of(put(NOW + 5)));
    assertEquals(new CommandBatch(NOW, batch.commands()), batch.withLeaderTime(NOW));
  }

  private static Command revoke(long until) {
    return new Command.ChangeAccess(
        new AccessChange.Revoke(new RevokedToken(Access.id(4), Access.id(2), until)));
  }

  @Test
  void neverShortensARevocation() {
    for (long ahead : List.of(2 * DAY, -2 * DAY)) {
      CommandBatch batch = new CommandBatch(NOW + ahead, List.of(revoke(NOW + ahead + DAY)));
      assertEquals(
          List.of(revoke(NOW + DAY + Math.max(0, ahead))), batch.withLeaderTime(NOW).commands());
    }
  }

  /**
   * Returns a command of every kind, with the times that a clock would set that is ahead by this
   * much.
   */
  private static List<Command> commandsOfAClockAheadBy(long by) {
    AuthContext authContext = new AuthContext(Access.byToken(Access.ADMIN), 1);
    long at = NOW + by;
    User user = Access.user(2, "user", Role.READ).withTimes(at, at);
    ApiKey key = Access.apiKey(3, user, Role.READ).withTimes(at, at + 90 * DAY, at);
    Command.Put forAMinute = put(at + MINUTE);
    Command.Delete delete = new Command.Delete(A, Precondition.NONE);
    return List.of(
        forAMinute,
        delete,
        put(Command.NO_DEADLINE),
        put(Long.MAX_VALUE),
        new Command.SetDeadline(A, at + 1),
        new Command.Batch(List.of(forAMinute, delete)),
        new Command.Txn(List.of(), List.of(forAMinute), List.of(delete, forAMinute)),
        new Command.Authenticated(
            authContext, new Command.Idempotent(new RequestId("c", 1), forAMinute, null)),
        new Command.ChangeAccess(new AccessChange.CreateFirstAdmin(user, key)),
        new Command.ChangeAccess(new AccessChange.CreateFirstAdmin(user, null)),
        new Command.ChangeAccess(new AccessChange.ResetAdmin(user)),
        new Command.ChangeAccess(new AccessChange.AddUser(user)),
        new Command.ChangeAccess(new AccessChange.DeleteUser(user.id())),
        new Command.ChangeAccess(new AccessChange.SetRole(user.id(), Role.WRITE, at)),
        new Command.ChangeAccess(new AccessChange.SetScope(user.id(), Access.scope("x"), at)),
        new Command.ChangeAccess(new AccessChange.SetDisabled(user.id(), true, at)),
        new Command.ChangeAccess(new AccessChange.SetPassword(user.id(), "hash", 4, at)),
        new Command.ChangeAccess(new AccessChange.AddKey(key)),
        new Command.ChangeAccess(new AccessChange.DeleteKey(key.id())),
        new Command.ChangeAccess(
            new AccessChange.RecordKeyUse(List.of(new AccessChange.Use(key.id(), at)))),
        new Command.Expire(List.of(new Command.ExpiredKey(A, 7))),
        new Command.SetStoreId(8));
  }

  @ParameterizedTest
  @ValueSource(longs = {200 * DAY, -200 * DAY, 6 * MINUTE, -6 * MINUTE})
  void correctsAllTimesFromAWrongClock(long ahead) {
    assertEquals(
        new CommandBatch(NOW, commandsOfAClockAheadBy(0)),
        new CommandBatch(NOW + ahead, commandsOfAClockAheadBy(ahead)).withLeaderTime(NOW));
  }

  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE, -1, 0, Long.MAX_VALUE})
  void correctsExtremeTimes(long stamp) {
    CommandBatch admitted =
        new CommandBatch(stamp, List.of(put(1), put(Long.MAX_VALUE - 1))).withLeaderTime(NOW);
    assertEquals(NOW, admitted.proposedAtMillis());
    for (Command command : admitted.commands()) {
      assertEquals(true, ((Command.Put) command).deadlineMillis() > 0);
    }
  }
}
