package io.raftkv.domain.dedup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClientTableTest {
  private static final Key A = Key.of("a");
  private static final RequestLimits FEW = new RequestLimits(3, 4, 100);

  private StateMachine machine = machine();

  private static StateMachine machine() {
    return new StateMachine(new Retention(100, 1 << 20), FEW, ValueStore.HEAP, ChangeListener.NONE);
  }

  private Outcome apply(long proposedAt, Command command) {
    LogEntry entry =
        new LogEntry(
            machine.view().appliedIndex() + 1, new CommandBatch(proposedAt, List.of(command)));
    return machine.apply(entry).getFirst();
  }

  private static Command.Idempotent put(String client, long sequence) {
    return new Command.Idempotent(
        new RequestId(client, sequence),
        new Command.Put(A, Value.of(client + sequence), 0, Precondition.NONE),
        null);
  }

  @Test
  void aRetryGetsTheFirstOutcomeAndChangesNothing() {
    Outcome first = apply(1, put("c", 1));
    assertEquals(new Outcome.Written(1, 1), first);
    assertEquals(new Outcome.Written(2, 2), apply(1, put("c", 2)));
    AppliedState before = machine.view();
    assertEquals(first, apply(1, put("c", 1)));
    assertEquals(before.revision(), machine.view().revision());
    assertEquals(before.hash(), machine.view().hash());
  }

  @Test
  void appliesRequestsInAnyOrderOfTheirNumbers() {
    apply(1, put("c", 3));
    assertEquals(new Outcome.Written(2, 2), apply(1, put("c", 1)));
    assertEquals(new Outcome.Written(3, 3), apply(1, put("c", 2)));
    assertEquals(new Outcome.Written(2, 2), apply(1, put("c", 1)));
  }

  @Test
  void neverAppliesAForgottenRequestAgain() {
    for (int i = 1; i <= 6; i++) {
      apply(1, put("c", i));
    }
    long revision = machine.view().revision();
    assertEquals(new Outcome.RequestForgotten(2), apply(1, put("c", 1)));
    assertEquals(new Outcome.RequestForgotten(2), apply(1, put("c", 2)));
    assertEquals(new Outcome.Written(3, 3), apply(1, put("c", 3)));
    assertEquals(revision, machine.view().revision());
  }

  @Test
  void appliesALateRequestOnceEvenIfItIsForgottenAtOnce() {
    for (int i = 11; i <= 14; i++) {
      apply(1, put("c", i));
    }
    assertEquals(new Outcome.Written(5, 5), apply(1, put("c", 5)));
    assertEquals(new Outcome.RequestForgotten(5), apply(1, put("c", 5)));
    assertEquals(new Outcome.Written(1, 1), apply(1, put("c", 11)));
  }

  @Test
  void aLargeBatchCountsAsSeveralRequests() {
    List<Command.Change> changes = new ArrayList<>();
    for (int i = 0; i < 64; i++) {
      changes.add(new Command.Delete(Key.of("k" + i), Precondition.NONE));
    }
    apply(1, put("c", 1));
    Command.Idempotent batch =
        new Command.Idempotent(new RequestId("c", 2), new Command.Batch(changes), null);
    Outcome outcome = apply(1, batch);
    assertEquals(new Outcome.RequestForgotten(1), apply(1, put("c", 1)));
    assertEquals(outcome, apply(1, batch));
  }

  @Test
  void refusesAnIdThatBelongsToAnotherKindOfRequest() {
    apply(1, put("c", 1));
    for (Command other :
        List.of(
            new Command.Delete(A, Precondition.NONE),
            new Command.SetDeadline(A, 9),
            new Command.Batch(List.of(new Command.Delete(A, Precondition.NONE))))) {
      assertEquals(
          new Outcome.RequestIdReused(),
          apply(1, new Command.Idempotent(new RequestId("c", 1), other, null)));
    }
    assertEquals(1, machine.view().revision());
  }

  @Test
  void forgetsAClientThatHasBeenIdleByReplicatedTime() {
    apply(1_000, put("c", 1));
    apply(1_099, new Command.Delete(Key.of("x"), Precondition.NONE));
    assertEquals(new Outcome.Written(1, 1), apply(1_050, put("c", 1)));
    apply(1_100, new Command.Delete(Key.of("x"), Precondition.NONE));
    StateDigest without = machine.view().hash();
    assertEquals(new Outcome.Written(2, 2), apply(500, put("c", 1)));
    assertEquals(1_100, machine.view().clockMillis());
    machine = machine();
    apply(0, new Command.Put(A, Value.of("c1"), 0, Precondition.NONE));
    assertEquals(machine.view().hash(), without, "nothing of a forgotten client is left");
  }

  @Test
  void refusesANewClientRatherThanForgetAnotherEarly() {
    apply(1, put("c1", 1));
    apply(1, put("c2", 1));
    apply(1, put("c3", 1));
    assertEquals(new Outcome.TooManyClients(), apply(1, put("c4", 1)));
    assertEquals(new Outcome.Written(4, 4), apply(50, put("c1", 2)));
    assertEquals(new Outcome.Written(5, 5), apply(101, put("c4", 1)));
    assertEquals(new Outcome.Written(1, 1), apply(101, put("c1", 1)));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void aStateFromASnapshotRemembersTheSameRequests(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    long time = 0;
    for (int round = 0; round < 50; round++) {
      StateMachine copy = copy();
      assertEquals(machine.view(), copy.view());
      for (int i = 0; i < 20; i++) {
        time += random.nextInt(20) - 5;
        Command command =
            random.nextInt(5) == 0
                ? new Command.Delete(A, Precondition.NONE)
                : put("c" + random.nextInt(5), random.nextInt(1, 12));
        LogEntry entry =
            new LogEntry(
                machine.view().appliedIndex() + 1,
                new CommandBatch(Math.max(0, time), List.of(command)));
        assertEquals(machine.apply(entry), copy.apply(entry));
        assertEquals(machine.view(), copy.view());
      }
    }
  }

  @Test
  void remembersEachKindOfOutcomeInFewBytes() {
    List<Command> commands =
        List.of(
            new Command.Put(A, Value.of("1"), 0, Precondition.NONE),
            new Command.SetDeadline(A, 900),
            new Command.Put(A, Value.of("2"), 0, new Precondition.VersionIs(7)),
            new Command.Txn(
                List.of(), List.of(new Command.Delete(A, Precondition.NONE)), List.of()),
            new Command.SetDeadline(A, 900),
            new Command.Delete(A, Precondition.NONE),
            new Command.Batch(List.of(new Command.Put(A, Value.of("3"), 0, Precondition.NONE))),
            new Command.Delete(A, Precondition.NONE));
    machine = new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
    assertEquals(0, machine.requestBytes());
    List<Outcome> first = new ArrayList<>();
    for (int i = 0; i < commands.size(); i++) {
      first.add(
          apply(1, new Command.Idempotent(new RequestId("c", 1_000 + i), commands.get(i), null)));
    }
    long revision = machine.view().revision();
    for (int i = 0; i < commands.size(); i++) {
      Command retry = new Command.Idempotent(new RequestId("c", 1_000 + i), commands.get(i), null);
      assertEquals(first.get(i), apply(1, retry));
    }
    assertEquals(revision, machine.view().revision());
    assertTrue(machine.requestBytes() < 250, machine.requestBytes() + " bytes");
    apply(RequestLimits.STANDARD.idleMillis() + 1, new Command.Delete(A, Precondition.NONE));
    assertEquals(0, machine.requestBytes());
  }

  /** Ten thousand clients fit beside the keys of a heap of 128 MB. */
  @Test
  void allClientsTogetherTakeAFewMegabytes() {
    machine = new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
    for (int i = 1; i <= 2 * 128; i++) {
      apply(1, put("client-1", i));
    }
    assertTrue(machine.requestBytes() < 1_200, machine.requestBytes() + " bytes");
    assertEquals(new Outcome.RequestForgotten(128), apply(1, put("client-1", 128)));
    assertEquals(new Outcome.Written(129, 129), apply(1, put("client-1", 129)));
    StateMachine before = machine;
    machine = copy();
    assertEquals(before.requestBytes(), machine.requestBytes());
  }

  private StateMachine copy() {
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
      image.clients().forEach(loader::add);
      copy.install(loader, image.view());
    }
    return copy;
  }

  @Test
  void aLoaderRefusesTheSameClientTwice() {
    StateLoader loader = machine.loader();
    ClientSession client = new ClientSession("c", 1, 0, List.of());
    loader.add(client);
    assertThrows(IllegalArgumentException.class, () -> loader.add(client));
  }

  @Test
  void refusesIdsForCommandsThatClientsNeverRetry() {
    RequestId id = new RequestId("c", 1);
    assertThrows(
        IllegalArgumentException.class,
        () -> new Command.Idempotent(id, new Command.Expire(List.of()), null));
    assertThrows(
        IllegalArgumentException.class, () -> new Command.Idempotent(id, put("c", 2), null));
    assertInstanceOf(Command.Put.class, put("c", 1).command());
  }

  private static Command put(long sequence, long fingerprint, long deadline) {
    return new Command.Idempotent(
        new RequestId("c", sequence, fingerprint),
        new Command.Put(A, Value.EMPTY, deadline, Precondition.NONE),
        null);
  }

  @Test
  void theFingerprintTellsARetryFromAnotherRequest() {
    Outcome first = apply(1, put(1, -7, 500));
    Outcome old = apply(1, put(2, RequestId.NO_FINGERPRINT, 0));
    machine = copy();

    assertEquals(first, apply(1, put(1, -7, 600)));
    assertEquals(new Outcome.RequestIdReused(), apply(1, put(1, 8, 500)));
    assertEquals(first, apply(1, put(1, RequestId.NO_FINGERPRINT, 0)), "through an older node");
    assertEquals(old, apply(1, put(2, 9, 0)), "first through an older node");
    assertEquals(2, machine.view().revision());
  }
}
