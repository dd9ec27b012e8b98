package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.txn.IntentResolver;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.TransferredKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Transactions over several shards are atomic, whenever their node fails and wherever keys go. */
final class TwoPhaseCommitTest extends ShardsTestCase {
  private static final List<String> KEYS = List.of("b", "d", "f");
  private static final List<Command.Change> BATCH =
      KEYS.stream().<Command.Change>map(TwoPhaseCommitTest::write).toList();

  private final AtomicLong nanos = new AtomicLong();
  private final IntentResolver resolver =
      new IntentResolver(groups, () -> nanos.addAndGet(IntentResolver.ABANDONED.toNanos()));

  @BeforeEach
  void giveEachKeyAShard() throws InterruptedException {
    store().batch(BATCH, null).join();
    split(range("b", "d"));
    split(range("d", "f"));
    split(range("f", "h"));
  }

  private static Command.Put write(String key) {
    return new Command.Put(Key.of(key), Value.EMPTY, 0, Precondition.NONE);
  }

  private CompletableFuture<ReadReply> get(String key) {
    return store().get(Key.of(key), ReadConsistency.LINEARIZABLE);
  }

  private static VersionedValue found(CompletableFuture<ReadReply> read) {
    return assertInstanceOf(ReadReply.Found.class, read.join()).versioned();
  }

  /** Returns the version that all keys have. */
  private long version() {
    List<Long> versions = KEYS.stream().map(key -> found(get(key)).version()).distinct().toList();
    assertEquals(1, versions.size(), "a part of a transaction is missing: " + versions);
    return versions.getFirst();
  }

  private void recover() {
    await(
        "no claim is left",
        () -> {
          resolver.tick();
          return groups.map().live().stream()
              .allMatch(shard -> state(shard.id()).ownership().intents().open().isEmpty());
        });
  }

  /** Sends the batch from a node that fails before the first message that fits. */
  private boolean sendUntil(Predicate<ShardRequest> isFatal, @Nullable RequestId id) {
    AtomicBoolean failed = new AtomicBoolean();
    try (InMemoryGroups node =
        new InMemoryGroups(
            groups,
            network ->
                (address, request, deadline) -> {
                  if (failed.get() || isFatal.test(request)) {
                    failed.set(true);
                    return new CompletableFuture<>();
                  }
                  return network.send(address, request, deadline);
                })) {
      CompletableFuture<WriteReply> reply =
          new ShardedStores(node).forCaller(ANYBODY).batch(BATCH, id);
      await("the node fails or answers", () -> failed.get() || reply.isDone());
      return failed.get();
    }
  }

  private static Predicate<ShardRequest> step(Class<? extends TwoPhaseCommand> kind) {
    return request ->
        request.body() instanceof ShardRequest.Propose(Command.TwoPhaseOp(var step), _, _)
            && kind.isInstance(step);
  }

  @Test
  void aNodeMayFailAtEveryMessage() {
    Set<Long> effects = new HashSet<>();
    boolean failed = true;
    for (int fatal = 1; failed; fatal++) {
      long before = version();
      AtomicInteger left = new AtomicInteger(fatal);
      RequestId id = new RequestId("c", fatal);
      failed = sendUntil(_ -> left.decrementAndGet() == 0, id);
      recover();
      if (failed) {
        effects.add(version() - before);
      }
      assertInstanceOf(WriteReply.Applied.class, store().batch(BATCH, id).join());
      assertEquals(before + 1, version(), "the retry after message " + fatal);
    }
    assertEquals(Set.of(0L, 1L), effects);
  }

  @Test
  void nobodyReadsTheOldValueAfterTheDecision() {
    assertTrue(sendUntil(step(TwoPhaseCommand.Resolve.class), null));
    assertEquals(2, found(get("b")).version());
    CompletableFuture<ReadReply> read = get("d");
    CompletableFuture<PageReply> list =
        store().scan(new PageQuery(KeyRange.ALL, false, 9, 99, ReadConsistency.LINEARIZABLE));
    CompletableFuture<TxnReply> txn = store().txn(writeAndRead(List.of("e"), "d"), null);
    assertFalse(read.isDone() || list.isDone() || txn.isDone());
    assertEquals(1, found(store().get(Key.of("d"), ReadConsistency.STALE)).version());
    recover();
    assertEquals(2, found(read).version());
    assertEquals(2, lastRead(txn).version());
    assertEquals(
        2,
        assertInstanceOf(PageReply.Page.class, list.join())
            .entries()
            .getLast()
            .versioned()
            .version());
  }

  private static Transaction writeAndRead(List<String> written, String read) {
    List<Transaction.Operation> operations = new ArrayList<>();
    written.forEach(key -> operations.add(new Transaction.Operation.Write(write(key))));
    operations.add(new Transaction.Operation.Read(Key.of(read)));
    return new Transaction(List.of(), operations, List.of());
  }

  private static VersionedValue lastRead(CompletableFuture<TxnReply> reply) {
    return Objects.requireNonNull(
        assertInstanceOf(
                TxnReply.Result.Read.class,
                assertInstanceOf(TxnReply.Done.class, reply.join()).results().getLast())
            .versioned());
  }

  @Test
  void aSlowNodeWhoseIntentsWereTakenAwayBeginsAnew() {
    AtomicBoolean once = new AtomicBoolean();
    try (InMemoryGroups node =
        new InMemoryGroups(
            groups,
            network ->
                (address, request, deadline) -> {
                  if (step(TwoPhaseCommand.Commit.class).test(request) && !once.getAndSet(true)) {
                    recover();
                    store().batch(BATCH, null).join();
                  }
                  return network.send(address, request, deadline);
                })) {
      assertEquals(
          3,
          lastRead(new ShardedStores(node).forCaller(ANYBODY).txn(writeAndRead(KEYS, "f"), null))
              .version());
    }
    assertEquals(3, version());
  }

  @Test
  void aLostResponseIsNeverReportedAsARefusal() {
    try (InMemoryGroups node =
        new InMemoryGroups(
            groups,
            network ->
                (address, request, deadline) ->
                    network
                        .send(address, request, deadline)
                        .thenApply(
                            reply ->
                                step(TwoPhaseCommand.Commit.class).test(request)
                                    ? new ShardResponse.NoResponse(true, "lost")
                                    : reply))) {
      assertInstanceOf(
          WriteReply.Unknown.class,
          new ShardedStores(node).forCaller(ANYBODY).batch(BATCH, null).join());
    }
    recover();
    assertEquals(2, version());
  }

  @Test
  void resultsHaveTheRevisionsOfTheirShards() {
    IntStream.range(0, 20).forEach(_ -> put(store(), "f", "busy"));
    CompletableFuture<TxnReply> reply = store().txn(writeAndRead(List.of("g", "b"), "g"), null);
    VersionedValue returned = lastRead(reply);
    assertEquals(found(get("g")).modRevision(), returned.modRevision());
    assertEquals(found(get("g")).createRevision(), returned.createRevision());
    assertEquals(found(get("b")).modRevision(), ((TxnReply.Done) reply.join()).revision());
  }

  /** A retry goes to the primary alone while the keys of the other shard are on their way there. */
  @Test
  void aRetryDoesNotReadAKeyInAGroupThatDidNotHaveIt() {
    Transaction transaction = writeAndRead(List.of("a"), "f");
    RequestId id = new RequestId("c", 1);
    assertEquals(1, lastRead(store().txn(transaction, id)).version());

    TxnReply retry = groups.first().store().txn(transaction, id).join();

    assertInstanceOf(TxnReply.Unread.class, retry);
  }

  @Test
  void aRetryDoesNotReadAKeyWhoseHistoryATransferHasReplaced() throws InterruptedException {
    put(store(), "x", "1");
    Transaction transaction = writeAndRead(List.of("a"), "x");
    RequestId id = new RequestId("c", 1);
    assertEquals(1, lastRead(store().txn(transaction, id)).version());
    split(range("x", "y"));
    List<TransferredKey> returning = List.of(new TransferredKey(Key.of("x"), null));
    ShardCommand ingest =
        new ShardCommand.Ingest(state(0).ownership().nextEpoch(), List.of(), returning, 0);
    groups.first().commit().submit(new Command.ShardOp(ingest)).join();

    TxnReply retry = groups.first().store().txn(transaction, id).join();

    assertInstanceOf(TxnReply.Unread.class, retry);
  }

  @Test
  void aRetryIsRecognisedAfterItsKeysWereMergedOrSplit() throws InterruptedException {
    WriteReply over = store().batch(BATCH, new RequestId("c", 1)).join();
    merge(1, 2);
    merge(2, 3);
    assertEquals(over, store().batch(BATCH, new RequestId("c", 1)).join());
    WriteReply within = store().batch(BATCH, new RequestId("c", 2)).join();
    split(range("b", "c"));
    assertEquals(within, store().batch(BATCH, new RequestId("c", 2)).join());
    assertEquals(3, version());
  }

  @Test
  void oneFullShardStopsTheWholeTransaction() {
    Objects.requireNonNull(groups.of(3)).store().limit(state(3).bytes());
    assertEquals(
        new WriteReply.Refused(Refusal.STORE_FULL),
        store().batch(List.of(write("b"), write("g")), null).join());
    assertInstanceOf(
        WriteReply.Applied.class, store().batch(BATCH, null).join(), "it adds nothing");
    assertEquals(2, version());
  }

  @Test
  void aLeaseThatHasEndedTakesNoKeyWhileAShardStillHasItsCopy() {
    store().leases().grant(Duration.ofMinutes(1), 7).join();
    Command.Put leased = new Command.Put(Key.of("b"), Value.EMPTY, 0, Precondition.NONE, 7);
    store().put(leased, null).join();
    groups.first().store().leases().revoke(7).join(); // without the copies

    WriteReply reply = store().batch(List.of(leased, write("d")), null).join();

    assertEquals(new WriteReply.Applied(new Outcome.LeaseNotFound()), reply);
  }

  @Test
  void aLeaseThatRanOutUnderAnIntentEndsAfterIt() {
    store().leases().grant(Duration.ofSeconds(2), 7).join();
    Command.Put leased = new Command.Put(Key.of("a"), Value.EMPTY, 0, Precondition.NONE, 7);
    store().put(leased, null).join();
    groups
        .first()
        .commit()
        .submit(
            new Command.TwoPhaseOp(
                new TwoPhaseCommand.Prepare(
                    new UUID(1, 1), 0, KeyRanges.of(List.of(range("a", "b"))))))
        .join();
    int entries = groups.entries(0);
    await("the end is proposed again", () -> groups.entries(0) > entries + 1);
    assertNotNull(state(0).leases().get(7));
    await(
        "the lease ends",
        () -> {
          resolver.tick();
          return state(0).leases().get(7) == null;
        });
  }

  @Test
  void readersSeeWholeTransactionsWhileKeysMove() throws Exception {
    AtomicBoolean stops = new AtomicBoolean();
    AtomicLong written = new AtomicLong();
    OrderedTransaction readAll =
        new OrderedTransaction(
            List.of(),
            List.of(new OrderedTransaction.Operation.Read(range("b", "h"), false, 9, false)),
            List.of());
    Runnable client =
        () -> {
          while (!stops.get()) {
            assertInstanceOf(WriteReply.Applied.class, store().batch(BATCH, null).join());
            written.incrementAndGet();
            var read =
                (OrderedTxnReply.Result.Read)
                    assertInstanceOf(OrderedTxnReply.Done.class, store().txn(readAll, null).join())
                        .chosen()
                        .results()
                        .getFirst();
            List<Long> versions =
                read.entries().stream().map(entry -> entry.versioned().version()).toList();
            assertEquals(Collections.nCopies(3, versions.getFirst()), versions);
            assertTrue(found(get("b")).version() <= found(get("f")).version());
            LockSupport.parkNanos(1_000_000);
          }
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(3)) {
      List<Future<?>> clients =
          List.of(threads.submit(client), threads.submit(client), threads.submit(client));
      try {
        long moving = 1;
        for (int round = 0; round < 8; round++) {
          merge(moving, round % 2 == 0 ? 2 : 0);
          moving = split(range("b", "d"));
        }
      } finally {
        stops.set(true);
      }
      for (Future<?> one : clients) {
        one.get();
      }
    }
    assertEquals(1 + written.get(), version());
  }
}
