package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.shard.control.ShardAdminService;
import io.raftkv.application.shard.placement.BalancerOptions;
import io.raftkv.application.shard.routing.AuthStatePropagator;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.history.LazyValue;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Transfers of large values and auth states, transfers that stall, and transfers that are
 * cancelled.
 */
final class ShardTransfersTest extends ShardsTestCase {
  private static final AppendReply NO_QUORUM = new AppendReply.Refused(Refusal.NO_LEADER);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final ShardAdminService admin =
      new ShardAdminService(
          groups, new BalancerOptions(1, 1, Duration.ZERO, Duration.ZERO, 0, 0, Duration.ZERO));

  @AfterEach
  void stopTransfers() {
    threads.shutdownNow();
  }

  /** Adds a shard whose log takes only entries of the usual size. */
  private long add(KeyRange range) {
    long id =
        assertInstanceOf(
                Outcome.ShardCommandApplied.class,
                step(new ShardCommand.Add(range, Map.of("n1", "host:1"), false)))
            .number();
    await("the group is open", () -> groups.of(id) != null);
    groups.fail(
        id,
        batch ->
            batch.commands().stream().mapToLong(Command::approximateBytes).sum()
                    > groups.entryBytesMax()
                ? new AppendReply.Refused(Refusal.TOO_LARGE)
                : null);
    return id;
  }

  private static boolean has(CommandBatch batch, Class<? extends ShardCommand> kind) {
    return batch.commands().stream()
        .anyMatch(
            one -> one instanceof Command.ShardOp(ShardCommand step) && kind.isInstance(step));
  }

  private void transferUntil(String what, BooleanSupplier holds) {
    await(
        what,
        () -> {
          worker.start(threads);
          return holds.getAsBoolean();
        });
  }

  private void finish(long id) {
    transferUntil("the end of the move of shard " + id, () -> !groups.map().isBusy(id));
  }

  /**
   * Runs the transfers until a group refuses a step of this kind, as it does until further notice.
   */
  private void stallAt(long group, Class<? extends ShardCommand> kind) {
    AtomicBoolean isStalled = new AtomicBoolean();
    groups.fail(
        group,
        batch -> {
          isStalled.compareAndSet(false, has(batch, kind));
          return isStalled.get() ? NO_QUORUM : null;
        });
    transferUntil("the move stalls", isStalled::get);
  }

  private Value get(String key) {
    return assertInstanceOf(
            ReadReply.Found.class, store().get(Key.of(key), ReadConsistency.LINEARIZABLE).join())
        .versioned()
        .value();
  }

  private static String text(int size) {
    return new Random(size)
        .ints(size, 'a', 'z')
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  private Shards.Reply cancel(long id) {
    return admin.change(new Shards.Cancel(id)).join();
  }

  @ParameterizedTest
  @ValueSource(ints = {1_500_000, 8 << 20})
  void aLargeValueMovesAfterASmallOne(int size) {
    String large = text(size);
    put(store(), "m1", text(100_000));
    put(store(), "m2", large);
    long id = add(range("m", "n"));
    finish(id);
    assertEquals(Value.of(large), get("m2"));
    assertEquals(2, state(id).view().keys());
  }

  @Test
  void aLargeValueMovesInTheLastStep() {
    String large = text(4 << 20);
    long id = add(range("m", "n"));
    AtomicBoolean hasCopied = new AtomicBoolean();
    groups.fail(
        0,
        batch -> {
          hasCopied.compareAndSet(false, has(batch, ShardCommand.Release.class));
          return has(batch, ShardCommand.Release.class) ? NO_QUORUM : null;
        });
    transferUntil("the keys are copied", hasCopied::get);
    put(store(), "m1", "small");
    put(store(), "m2", large);
    groups.fail(0, _ -> null);
    finish(id);
    assertEquals(Value.of(large), get("m2"));
  }

  @Test
  void aStepOfUnknownOutcomeCannotUndoLaterOnes() {
    put(store(), "m1", "old");
    long id = add(range("m", "n"));
    Queue<Command> late = new ConcurrentLinkedQueue<>();
    groups.fail(
        id,
        batch -> {
          if (late.isEmpty() && has(batch, ShardCommand.Discard.class)) {
            late.addAll(batch.commands());
            return new AppendReply.Unknown("no answer");
          }
          return has(batch, ShardCommand.Acquire.class) ? NO_QUORUM : null;
        });
    transferUntil("the release", () -> !state(0).ownership().owns(Key.of("m1")));
    var _ = Objects.requireNonNull(groups.of(id)).commit().submit(late.element()).join();
    groups.fail(id, _ -> null);
    finish(id);
    assertEquals(Value.of("old"), get("m1"));
  }

  @Test
  void aTransferThatCannotReadAValueSaysSoAndGoesOnLater() {
    StoredValue value = StoredValue.unwritten(Value.of("old").unsafeArray(), 0);
    var put = new Command.Put(Key.of("m1"), value, Command.NO_DEADLINE, Precondition.NONE);
    assertInstanceOf(WriteReply.Applied.class, store().put(put, null).join());
    value.moveTo(Objects.requireNonNull(((StoredValue) LazyValue.missing(3)).location()));
    long id = add(range("m", "n"));
    String waits = "waits for another attempt: the history no longer has an old value";
    transferUntil("the line", () -> logged.stream().anyMatch(line -> line.contains(waits)));
    value.hold(Value.of("old").unsafeArray());
    finish(id);
    assertEquals(Value.of("old"), get("m1"));
  }

  @Test
  void aStalledTransferHoldsUpNoOtherAndGoesOnLater() {
    put(store(), "m1", "1");
    put(store(), "x1", "2");
    long stalled = add(range("m", "n"));
    stallAt(stalled, ShardCommand.Ingest.class);
    finish(add(range("x", "y")));
    groups.fail(stalled, _ -> null);
    finish(stalled);
    assertEquals(List.of(Value.of("1"), Value.of("2")), List.of(get("m1"), get("x1")));
    assertTrue(
        logged.stream().noneMatch(line -> line.contains("another attempt")), logged.toString());
  }

  @Test
  void aTransferThatWaitsForATransactionLetsOthersRun() {
    long id = add(range("m", "n"));
    var commit = groups.first().commit();
    UUID stuck = new UUID(1, 1);
    var _ =
        commit
            .submit(
                new Command.TwoPhaseOp(
                    new TwoPhaseCommand.Prepare(stuck, 9, KeyRanges.of(List.of(range("m", "n"))))))
            .join();
    AtomicInteger releases = new AtomicInteger();
    groups.fail(
        0,
        batch -> {
          releases.addAndGet(has(batch, ShardCommand.Release.class) ? 1 : 0);
          return null;
        });
    transferUntil("the first release", () -> releases.get() > 0);
    finish(add(range("x", "y")));
    assertEquals(2, releases.get(), "each release pauses the transactions of the group");
    var _ =
        commit.submit(new Command.TwoPhaseOp(new TwoPhaseCommand.Resolve(stuck, List.of()))).join();
    finish(id);
  }

  @Test
  void aSplitIsCancelledWithoutItsNewGroup() {
    put(store(), "m1", "1");
    long unbegun = add(range("m", "n"));
    assertEquals(new Shards.Reply.Begun(unbegun), cancel(unbegun));
    long id = add(range("m", "n"));
    stallAt(id, ShardCommand.Ingest.class);
    long epoch = groups.map().live().getFirst().epoch();
    assertEquals(new Shards.Reply.Begun(id), admin.change(new Shards.Merge(id, 0)).join());
    assertEquals(List.of(), groups.map().all());
    assertInstanceOf(
        Outcome.ShardCommandRejected.class,
        step(new ShardCommand.Release(epoch, new RangeTransfer(id, false), range("m", "n"))));
    finish(add(range("m", "n")));
    assertEquals(Value.of("1"), get("m1"));
  }

  @Test
  void theSplitsThatDependOnOneAreCancelledWithIt() throws InterruptedException {
    long host = split(range("a", "z"));
    long upper = add(range("t", "z"));
    var _ = add(range("m", "t"));
    long lower = add(range("a", "c"));
    stallAt(upper, ShardCommand.Discard.class);
    finish(lower);
    assertEquals(new Shards.Reply.Begun(upper), cancel(upper));
    assertEquals(List.of(lower, host), groups.map().live().stream().map(Shard::id).toList());
    assertEquals(range("c", "z"), groups.map().live().getLast().range());
  }

  @Test
  void aMergeIsCancelledAndItsCopiesAreDeleted() throws InterruptedException {
    long into = split(range("a", "m"));
    long id = split(range("m", "n"));
    put(store(), "m1", "1");
    groups.fail(id, batch -> has(batch, ShardCommand.Release.class) ? NO_QUORUM : null);
    step(new ShardCommand.Merge(id, into));
    transferUntil("the copy", () -> state(into).view().keys() == 1);
    assertEquals(new Shards.Reply.Begun(id), cancel(id));
    groups.fail(id, _ -> null);
    assertInstanceOf(
        Outcome.ShardCommandRejected.class,
        step(new ShardCommand.SetStage(id, Shard.Stage.RETURNING, true)));
    transferUntil("the copy is deleted", () -> state(into).view().keys() == 0);
    put(store(), "m1", "2");
    step(new ShardCommand.Merge(id, 0));
    finish(id);
    assertEquals(Value.of("2"), get("m1"));
  }

  /** Returns the tasks of so many transfers, which have not run yet. */
  private List<Runnable> tasks(int count) {
    List<Runnable> tasks = new ArrayList<>();
    await(
        "the moves are due",
        () -> {
          worker.start(tasks::add);
          return tasks.size() == count;
        });
    return tasks;
  }

  @Test
  void aMergeThatIsCancelledWhileItWaitsDoesNotBeginAgain() throws InterruptedException {
    long id = split(range("m", "n"));
    long neighbour = split(range("n", "p"));
    step(new ShardCommand.Merge(id, 0));
    List<Runnable> waiting = tasks(1);
    assertEquals(new Shards.Reply.Begun(id), cancel(id));
    merge(neighbour, id);
    waiting.forEach(Runnable::run);
    assertEquals(Shard.Stage.SERVING, groups.map().live().getFirst().stage());
  }

  @Test
  void aLostResponseToTheLastStepCostsNoNewCopy() {
    long id = add(range("m", "n"));
    AtomicBoolean isLost = new AtomicBoolean();
    groups.fail(
        id,
        batch ->
            has(batch, ShardCommand.Acquire.class) && !isLost.getAndSet(true)
                ? new AppendReply.Unknown("no answer")
                : null);
    finish(id);
    assertEquals(1, state(id).ownership().epoch());
  }

  @Test
  void aTransferWhoseKeysWereReleasedHasToEnd() {
    put(store(), "m1", "1");
    long id = add(range("m", "n"));
    stallAt(id, ShardCommand.Acquire.class);
    assertEquals(
        "keys_handed_over",
        assertInstanceOf(
                Cluster.ChangeReply.Refused.class,
                assertInstanceOf(Shards.Reply.Failed.class, cancel(id)).why())
            .code());
    groups.fail(id, _ -> null);
    finish(id);
    assertEquals(Value.of("1"), get("m1"));
  }

  @Test
  void theFirstGroupCommitsNothingThatAShardCannotLog() {
    finish(add(range("m", "n")));
    List<Command.Change> puts =
        List.of(
            new Command.Put(Key.of("a"), Value.EMPTY, 0, Precondition.NONE),
            new Command.Put(Key.of("m1"), Value.wrap(new byte[2 << 20]), 0, Precondition.NONE));
    assertEquals(new WriteReply.Refused(Refusal.TOO_LARGE), store().batch(puts, null).join());
  }

  private void change(AccessChange change) {
    var _ = groups.first().commit().submit(new Command.ChangeAccess(change)).join();
  }

  private void addUsers(int from, int to) {
    for (int i = from; i < to; i++) {
      Scope scope = Scope.of(List.of(Key.of("s".repeat(8_000))));
      change(
          new AccessChange.AddUser(
              new User(
                  new UUID(0, i), "u" + i % 300, "$", Role.READ, scope, false, false, 0, 1, 1)));
    }
  }

  @Test
  void anAuthStateThatNoEntryHoldsReachesTheShards() {
    addUsers(0, 300);
    long id = add(range("m", "n"));
    finish(id);
    assertEquals(state(0).authState().entries(), state(id).authState().entries());

    // New users get the names of the old ones, and a node without the shard passes that on.
    IntStream.range(0, 300).forEach(i -> change(new AccessChange.DeleteUser(new UUID(0, i))));
    addUsers(300, 600);
    try (InMemoryGroups other = new InMemoryGroups(groups)) {
      assertTrue(new AuthStatePropagator(other).propagateToAll().join());
    }
    assertEquals(300, state(id).authState().users().size());
    assertEquals(state(0).authState().entries(), state(id).authState().entries());
  }

  @Test
  void aTransferGoesOnOnceItsTargetAnswers() {
    put(store(), "m1", "1");
    long id = add(range("m", "n"));
    // The target has formed, and is lost when the transfer begins.
    groups.fail(
        0,
        batch -> {
          if (has(batch, ShardCommand.SetStage.class) && logged.isEmpty()) {
            groups.quorum(id, false);
          }
          return null;
        });
    transferUntil("the advice", () -> logged.toString().contains("start its nodes"));
    groups.quorum(id, true);
    finish(id);
    assertEquals(Value.of("1"), get("m1"));
  }
}
