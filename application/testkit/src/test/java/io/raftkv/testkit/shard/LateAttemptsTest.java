package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.transfer.RangeTransferWorker;
import io.raftkv.application.shard.txn.IntentResolver;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Attempts of writes with an id that are held up, while their keys move and a retry is applied. */
final class LateAttemptsTest extends ShardsTestCase {
  private static final RequestId ID = new RequestId("c", 1);
  private static final RangeDeletion EVERYTHING = new RangeDeletion(List.of(KeyRange.ALL), 0, 0);
  private static final List<String> KEYS = List.of("a", "b", "c", "d");

  private final AtomicLong nanos = new AtomicLong();
  private final IntentResolver resolver =
      new IntentResolver(groups, () -> nanos.addAndGet(IntentResolver.ABANDONED.toNanos()));

  LateAttemptsTest() {
    worker = new RangeTransferWorker(groups, Duration.ZERO, logged::add);
  }

  private static Command.Put set(String key) {
    return new Command.Put(Key.of(key), Value.of("1"), 0, Precondition.NONE);
  }

  private void putAll() {
    KEYS.forEach(key -> put(store(), key, "1"));
  }

  /** Returns the version of each key; 0 if it is absent. */
  private List<Long> versions() {
    return KEYS.stream()
        .map(key -> store().get(Key.of(key), ReadConsistency.LINEARIZABLE).join())
        .map(read -> read instanceof ReadReply.Found found ? found.versioned().version() : 0L)
        .toList();
  }

  private List<Long> ids() {
    return Stream.concat(Stream.of(0L), groups.map().live().stream().map(Shard::id)).toList();
  }

  private static boolean isOfClient(CommandBatch batch) {
    Command command = batch.commands().getFirst();
    return command instanceof Command.Idempotent || command instanceof Command.TwoPhaseOp;
  }

  /**
   * Makes a request, one of whose proposals gets an unknown outcome. Returns what appends that
   * proposal to its log after all.
   */
  private Runnable holdBack(int proposal, Supplier<CompletableFuture<?>> request) {
    AtomicInteger seen = new AtomicInteger();
    AtomicReference<Runnable> append = new AtomicReference<>(() -> {});
    for (long id : ids()) {
      groups.fail(
          id,
          batch -> {
            if (!isOfClient(batch) || seen.getAndIncrement() != proposal) {
              return null;
            }
            append.set(
                () ->
                    Objects.requireNonNull(groups.of(id)).replication().log().append(batch).join());
            return new AppendReply.Unknown("held back");
          });
    }
    request.get().join();
    ids().forEach(id -> groups.fail(id, _ -> null));
    resolveIntents();
    return () -> {
      append.get().run();
      resolveIntents();
    };
  }

  private void resolveIntents() {
    await(
        "no claims are open",
        () -> {
          resolver.tick();
          return ids().stream().allMatch(id -> state(id).ownership().intents().open().isEmpty());
        });
  }

  @ParameterizedTest(name = "back into a shard: {0}")
  @ValueSource(booleans = {false, true})
  void anAttemptIsNotAppliedAfterItsKeyHasReturned(boolean intoShard) throws InterruptedException {
    long host = intoShard ? split(range("a", "d")) : 0;
    Runnable late = holdBack(0, () -> store().put(set("a"), ID));
    long shard = split(range("a", "b"));
    WriteReply written = store().put(set("a"), ID).join();
    merge(shard, host);
    late.run();
    assertEquals(List.of(1L, 0L, 0L, 0L), versions());
    assertEquals(written, store().put(set("a"), ID).join());
  }

  @ParameterizedTest(name = "held up before the shard: {0}")
  @ValueSource(booleans = {false, true})
  void aSlowDeletionEndsWithTheOutcomeOfItsRetry(boolean isBefore) throws InterruptedException {
    putAll();
    long slow = split(range("b", "c"));
    long last = split(range("c", "e"));
    CompletableFuture<?> reached = new CompletableFuture<>();
    CompletableFuture<?> freed = new CompletableFuture<>();
    try (InMemoryGroups node =
        new InMemoryGroups(
            groups,
            network ->
                (address, request, deadline) -> {
                  if (request.shard() != slow
                      || !(request.body() instanceof ShardRequest.Execute)) {
                    return network.send(address, request, deadline);
                  }
                  var response = isBefore ? null : network.send(address, request, deadline);
                  reached.complete(null);
                  return freed.thenCompose(
                      _ -> response == null ? network.send(address, request, deadline) : response);
                })) {
      var first = new ShardedStores(node).forCaller(ANYBODY).deleteRange(EVERYTHING, ID);
      reached.join();
      if (isBefore) {
        merge(last); // the slow shard now comes last, so the retry's part has another id
      }
      RangeDeletionReply retry = store().deleteRange(EVERYTHING, ID).join();
      assertInstanceOf(RangeDeletionReply.Done.class, retry);
      if (!isBefore) {
        split(range("c", "d")); // the next part goes to a group that has never heard of the retry
      }
      await("the node knows the table", () -> node.map().all().equals(groups.map().all()));
      putAll();
      freed.complete(null);
      assertEquals(retry, first.join());
    }
    assertEquals(List.of(1L, 1L, 1L, 1L), versions());
  }

  @Test
  void aDeletionIsAcknowledgedOnlyOnceAllGroupsRememberIt() throws InterruptedException {
    putAll();
    long shard = split(range("b", "c"));
    split(range("c", "e"));
    groups.fail(
        shard,
        batch ->
            batch.commands().getFirst()
                    instanceof Command.TwoPhaseOp(TwoPhaseCommand.RecordOutcome _)
                ? new AppendReply.Refused(Refusal.NO_LEADER)
                : null);
    RangeDeletionReply.Stopped stopped =
        assertInstanceOf(
            RangeDeletionReply.Stopped.class, store().deleteRange(EVERYTHING, ID).join());
    assertInstanceOf(WriteReply.Unknown.class, stopped.why());
    groups.fail(shard, _ -> null);
    RangeDeletionReply retry = store().deleteRange(EVERYTHING, ID).join();
    assertEquals(4, assertInstanceOf(RangeDeletionReply.Done.class, retry).keys());
    assertNotNull(state(shard).recall(null, ID));
  }

  @Test
  void aLateCopyOfARevokedLeaseTakesNoKey() throws InterruptedException {
    long shard = split(range("a", "d"));
    long lease = 7;
    Command.Put leased = new Command.Put(Key.of("a"), Value.EMPTY, 0, Precondition.NONE, lease);
    store().leases().grant(Duration.ofHours(1), lease).join();
    CompletableFuture<CommandBatch> copy = new CompletableFuture<>();
    groups.fail(
        shard,
        batch -> {
          copy.complete(batch);
          return new AppendReply.Unknown("held back");
        });
    store().put(leased, null).join();
    store().leases().revoke(lease).join();
    groups.fail(
        shard,
        _ -> { // the copy arrives just before the next write
          groups.fail(shard, _ -> null);
          Objects.requireNonNull(groups.of(shard)).replication().log().append(copy.join()).join();
          return null;
        });

    assertEquals(
        new WriteReply.Applied(new Outcome.LeaseNotFound()), store().put(leased, null).join());
  }

  @Test
  void aStoreWithoutShardsTakesWritesAlthoughItRequiresFences() {
    try (InMemoryGroups lagging = new InMemoryGroups(groups, network -> network, 0)) {
      lagging.first().recentBarrier().reach().join(); // so that it proposes without a fence
      step(new ShardCommand.RequireFences());
      new ShardedStores(lagging).forCaller(ANYBODY).put(set("a"), ID).join();
    }
    groups.first().store().put(set("b"), new RequestId("c", 2)).join(); // as a standalone server
    assertEquals(List.of(1L, 1L, 0L, 0L), versions());
  }

  /**
   * The held proposal arrives at a random point among the transfers, the retry, and later writes.
   */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4})
  void eachRequestIsAppliedOnceInAnyOrderOfEvents(long seed) throws InterruptedException {
    SplittableRandom random = new SplittableRandom(seed);
    putAll();
    for (int round = 1; round <= Integer.getInteger("raftkv.runs", 15); round++) {
      RequestId id = new RequestId("c", round);
      boolean deletes = random.nextInt(3) == 0;
      List<String> written = random.ints(2, 0, 4).distinct().mapToObj(KEYS::get).toList();
      List<Command.Change> changes = written.stream().<Command.Change>map(key -> set(key)).toList();
      Supplier<CompletableFuture<?>> request =
          () -> deletes ? store().deleteRange(EVERYTHING, id) : store().batch(changes, id);
      List<Long> before = versions();
      Runnable late = holdBack(random.nextBoolean() ? 0 : random.nextInt(4), request);
      int arrival = random.nextInt(10);
      for (int event = 0; event < 7; event++) {
        if (event == Math.min(arrival, 6)) {
          late.run();
        }
        if (event == 2) {
          Object reply = request.get().join();
          assertTrue(
              reply instanceof WriteReply.Applied || reply instanceof RangeDeletionReply.Done);
          putAll();
        } else if (event < 6) {
          move(random);
        }
      }
      List<Long> expected =
          KEYS.stream()
              .map(
                  key ->
                      deletes ? 1 : before.get(KEYS.indexOf(key)) + (written.contains(key) ? 2 : 1))
              .toList();
      assertEquals(expected, versions(), "round " + round);
    }
  }

  /** Gives a key a shard of its own, or merges its shard into the first group or a neighbour. */
  private void move(SplittableRandom random) throws InterruptedException {
    char key = (char) ('a' + random.nextInt(KEYS.size()));
    KeyRange range = range(String.valueOf(key), String.valueOf((char) (key + 1)));
    Shard shard = groups.map().shardOf(Key.of(String.valueOf(key)));
    if (shard == null || (random.nextBoolean() && groups.map().sourceOf(range).isPresent())) {
      split(range);
    } else {
      List<Long> targets =
          ids().stream().filter(id -> groups.map().canMerge(shard.id(), id)).toList();
      merge(shard.id(), targets.get(random.nextInt(targets.size())));
    }
  }
}
