package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.domain.access.Access;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Actor;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Resolution;
import io.raftkv.domain.access.RevokedToken;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a state machine whose log got its times from a wrong clock for a while, and then from a
 * right one.
 */
final class WrongClockTest {
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;
  private static final long START = 1_800_000_000_000L;
  private static final long WRONG = START + 200 * DAY;
  private static final RequestLimits LIMITS = new RequestLimits(3, 4, HOUR);
  private static final User ADMIN = Access.ADMIN.withTimes(START, START);
  private static final ApiKey KEY =
      Access.apiKey(10, ADMIN, Role.ADMIN).withTimes(START, START + 90 * DAY, 0);

  private final StateMachine machine = machine();

  private static StateMachine machine() {
    return new StateMachine(
        new Retention(100, 1 << 20), LIMITS, ValueStore.HEAP, ChangeListener.NONE);
  }

  @BeforeEach
  void createAdmin() {
    apply(START, new Command.ChangeAccess(new AccessChange.CreateFirstAdmin(ADMIN, KEY)));
  }

  private Outcome apply(long at, Command command) {
    return machine.apply(entry(machine, at, command)).getFirst();
  }

  private static LogEntry entry(StateMachine machine, long at, Command command) {
    return new LogEntry(machine.view().appliedIndex() + 1, new CommandBatch(at, List.of(command)));
  }

  private static Command put(String client) {
    return new Command.Idempotent(
        new RequestId(client, 1),
        new Command.Put(Key.of("k"), Value.of(client), 0, Precondition.NONE),
        null);
  }

  private Command by(Actor actor, AccessChange change) {
    return new Command.Authenticated(
        new AuthContext(actor, machine.authState().revision()), new Command.ChangeAccess(change));
  }

  private static AccessChange revoke(UUID token, long until) {
    return new AccessChange.Revoke(new RevokedToken(token, ADMIN.id(), until));
  }

  private static Actor byToken(UUID token) {
    return new Actor(ADMIN.id(), new Credential.Token(token, 0));
  }

  @Test
  void forgetsClientsInTimeAfterAWrongClock() {
    for (String client : List.of("c1", "c2", "c3")) {
      assertInstanceOf(Outcome.Written.class, apply(WRONG, put(client)));
    }
    Outcome first = apply(START + 1, put("c1"));
    assertEquals(new Outcome.Written(1, 1), first, "a retry is still known");
    assertEquals(new Outcome.TooManyClients(), apply(START + HOUR, put("c4")));
    assertInstanceOf(Outcome.Written.class, apply(START + 1 + HOUR, put("c4")));
    assertEquals(START + 1 + HOUR, machine.view().clockMillis());
  }

  @Test
  void anApiKeyIsValidAgainAfterAWrongClock() {
    AccessChange change = new AccessChange.SetRole(ADMIN.id(), Role.ADMIN, START);
    assertEquals(
        new Outcome.Denied(Denial.KEY_EXPIRED), apply(WRONG, by(Access.byKey(KEY), change)));
    assertInstanceOf(
        Outcome.AccessChanged.class, apply(START + DAY, by(Access.byKey(KEY), change)));
    assertEquals(
        new Outcome.Denied(Denial.KEY_EXPIRED),
        apply(START + 90 * DAY, by(Access.byKey(KEY), change)));
  }

  @Test
  void aRevokedTokenStaysRevoked() {
    UUID before = Access.id(20);
    UUID after = Access.id(21);
    apply(START, new Command.ChangeAccess(revoke(before, START + DAY)));
    apply(WRONG, put("c"));
    apply(START + MINUTE, put("c"));
    assertEquals(
        Denial.TOKEN_REVOKED,
        assertInstanceOf(
                Resolution.Rejected.class,
                machine.authState().resolve(byToken(before), START + MINUTE))
            .why(),
        "although the revocation itself was forgotten");
    apply(START + MINUTE, new Command.ChangeAccess(revoke(after, START + DAY)));
    apply(START + HOUR, put("c"));
    assertEquals(
        1, machine.authState().entries().stream().filter(RevokedToken.class::isInstance).count());
  }

  @Test
  void correctsTheLastUseOfAnApiKey() {
    apply(START, recordKeyUse(START));
    apply(WRONG, recordKeyUse(WRONG));
    apply(START + HOUR, put("c"));
    assertEquals(
        KEY.withTimes(START, START + 90 * DAY, START + HOUR), machine.authState().key(KEY.id()));
    apply(START + DAY, recordKeyUse(START + DAY));
    assertEquals(KEY.usedAt(START + DAY), machine.authState().key(KEY.id()));
  }

  private static Command recordKeyUse(long at) {
    return new Command.ChangeAccess(
        new AccessChange.RecordKeyUse(List.of(new AccessChange.Use(KEY.id(), at))));
  }

  @Test
  void recoversFromAClockFarBehind() {
    AccessChange change = new AccessChange.SetRole(ADMIN.id(), Role.ADMIN, START);
    apply(0, put("c"));
    assertEquals(0, machine.view().clockMillis());
    assertInstanceOf(
        Outcome.AccessChanged.class, apply(START + DAY, by(Access.byKey(KEY), change)));
    assertEquals(START + DAY, machine.view().clockMillis());
  }

  @Test
  void normalDifferencesOfClocksNeverTurnTheTimeBack() {
    apply(START + 10 * MINUTE, put("c"));
    StateDigest hash = machine.view().hash();
    apply(START, new Command.Delete(Key.of("none"), Precondition.NONE));
    assertEquals(START + 10 * MINUTE, machine.view().clockMillis());
    assertEquals(hash, machine.view().hash());
    apply(START - 1, new Command.Delete(Key.of("none"), Precondition.NONE));
    assertEquals(START - 1, machine.view().clockMillis());
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void replicasAgreeUnderWrongClocksAndAfterSnapshots(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    StateMachine replica = machine;
    long time = START;
    for (int round = 0; round < 40; round++) {
      replica = copy(machine);
      assertEquals(machine.view(), replica.view());
      for (int i = 0; i < 25; i++) {
        time += random.nextLong(20 * MINUTE);
        long wrong =
            switch (random.nextInt(8)) {
              case 0 -> random.nextLong(400 * DAY) - 200 * DAY;
              case 1 -> random.nextLong(2 * HOUR) - HOUR;
              default -> 0;
            };
        LogEntry entry = entry(machine, time + wrong, random(random, time + wrong));
        assertEquals(machine.apply(entry), replica.apply(entry));
        assertEquals(machine.view(), replica.view());
        assertEquals(machine.authState().entries(), replica.authState().entries());
      }
      assertEquals(copy(machine).view(), machine.view(), "the updated hash equals a computed one");
    }
  }

  private static Command random(SplittableRandom random, long at) {
    long number = random.nextLong(100, 120);
    return switch (random.nextInt(5)) {
      case 0 -> new Command.ChangeAccess(revoke(Access.id(number), at + DAY + HOUR));
      case 1 ->
          new Command.ChangeAccess(
              new AccessChange.AddKey(
                  Access.apiKey(number, ADMIN, Role.READ).withTimes(at, at + 90 * DAY, 0)));
      case 2 ->
          new Command.ChangeAccess(
              new AccessChange.RecordKeyUse(List.of(new AccessChange.Use(Access.id(number), at))));
      default -> put("c" + random.nextInt(6));
    };
  }

  /** Returns a replica that starts from a snapshot of the machine. */
  private static StateMachine copy(StateMachine machine) {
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
      copy.install(loader, image.view());
    }
    return copy;
  }
}
