package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.cluster.WriteGate;
import io.raftkv.application.cluster.WriteHold;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Fence;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.standby.StandbyCommand;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The gate has the same rules on a standalone server, in a cluster, and for the keys of a shard.
 */
@ParameterizedClass
@EnumSource(WriteGateTest.Mode.class)
final class WriteGateTest extends ShardsTestCase {
  private static final Key KEY = Key.of("m/1");
  private static final Command.Put PLAIN =
      new Command.Put(KEY, Value.EMPTY, Command.NO_DEADLINE, Precondition.NONE);
  private static final Command.Put TIMED =
      new Command.Put(KEY, Value.EMPTY, Long.MAX_VALUE / 2, Precondition.NONE);
  private static final RequestId DONE = new RequestId("client", 1);
  private static final RequestId NEW = new RequestId("client", 2);

  enum Mode {
    STANDALONE,
    CLUSTER,
    SHARD
  }

  @Parameter Mode mode = Mode.STANDALONE;
  private KeyValueStore store;
  private WriteReply first;
  private long holder;

  @BeforeEach
  void writeOnce() throws InterruptedException {
    holder = mode == Mode.SHARD ? split() : 0;
    WriteGate.Router router =
        mode == Mode.STANDALONE ? groups.first().store()::forCaller : new ShardedStores(groups);
    store = new WriteGate(groups.cluster(), router, same -> same).forCaller(ANYBODY);
    first = assertInstanceOf(WriteReply.Applied.class, store.put(TIMED, DONE).join());
  }

  private static OrderedTransaction txn(Operation only) {
    return new OrderedTransaction(List.of(), List.of(only), List.of());
  }

  private void assertRefused(Refusal why, KvRequest.Write<?>... writes) {
    for (KvRequest.Write<?> write : writes) {
      assertEquals(why, refusalOf(write), write::toString);
    }
  }

  private <R> @Nullable Refusal refusalOf(KvRequest<R> request) {
    return request.refusal(store.execute(request).join());
  }

  private void assertOnlyStaleReadsAndRetriesPass(Refusal why) {
    int entries = groups.entries(0) + groups.entries(holder);
    assertRefused(
        why,
        new KvRequest.Put(PLAIN, null),
        new KvRequest.Put(PLAIN, NEW),
        new KvRequest.Compact(1));
    var refused = new WriteReply.Refused(why);
    assertEquals(
        new LeaseReply.Failed<>(refused), store.leases().grant(Duration.ofHours(1), 7).join());
    assertEquals(
        new LeaseReply.Failed<>(refused), store.leases().within(KeyRanges.ALL).revoke(7).join());
    assertEquals(entries, groups.entries(0) + groups.entries(holder), "a refusal needs no entry");

    assertEquals(first, store.put(TIMED, DONE).join());
    var reads = txn(new Operation.Read(KeyRange.of(KEY), false, 1, false));
    assertRefused(why, new KvRequest.OrderedTxn(reads, null));
    var stale =
        new OrderedTransaction(
            reads.conditions(),
            reads.then(),
            reads.otherwise(),
            reads.readBytes(),
            reads.listMax(),
            true);
    assertInstanceOf(
        OrderedTxnReply.Done.class, store.execute(new KvRequest.OrderedTxn(stale, null)).join());
    for (KvRequest.Read<?> read : staleReads()) {
      assertNull(refusalOf(read), read::toString);
      assertEquals(why, refusalOf(read.linearizable()), read::toString);
    }
    assertEquals(new LeaseReply.Failed<>(refused), store.leases().show(7, 0).join());
    assertEquals(new LeaseReply.Failed<>(refused), store.leases().list(0, 1).join());
  }

  private static List<KvRequest.Read<?>> staleReads() {
    List<KeyRange> keys = List.of(KeyRange.of(KEY));
    return List.of(
        new KvRequest.Get(KEY, KvRequest.Get.NOW, ReadConsistency.STALE),
        new KvRequest.Scan(new PageQuery(keys, 0, false, 1, 1, ReadConsistency.STALE)),
        new KvRequest.History(KEY, Long.MAX_VALUE, 1, ReadConsistency.STALE),
        new KvRequest.ListSizes(keys, 1, ReadConsistency.STALE));
  }

  /** The gate of a follower lets a read pass until that follower has applied the demotion. */
  @Test
  void aDemotedGroupRefusesReadsThatHavePassedTheGate() {
    var group = Objects.requireNonNull(groups.of(holder));
    var _ = group.commit().submit(new Command.StandbyOp(new StandbyCommand.Demote(5))).join();
    store = group.store();
    for (KvRequest.Read<?> read : staleReads()) {
      assertEquals(Refusal.NOT_PRIMARY, refusalOf(read.linearizable()), read::toString);
    }
    var reads = txn(new Operation.Read(KeyRange.of(KEY), false, 1, false));
    assertRefused(Refusal.NOT_PRIMARY, new KvRequest.OrderedTxn(reads, null));
  }

  @Test
  void whileTheOtherSiteIsAsked() {
    groups.hold = new WriteHold(true, "wait");
    assertOnlyStaleReadsAndRetriesPass(Refusal.RECOVERING);
  }

  @Test
  void whileTheOtherSiteMayBeThePrimary() {
    groups.hold = new WriteHold(false, "choose");
    assertOnlyStaleReadsAndRetriesPass(Refusal.NOT_PRIMARY);
  }

  /** The demotion has not reached the shard, whose own state would still take the write. */
  @Test
  void afterADemotion() {
    var _ =
        groups.first().commit().submit(new Command.StandbyOp(new StandbyCommand.Demote(5))).join();
    assertOnlyStaleReadsAndRetriesPass(Refusal.NOT_PRIMARY);
  }

  @Test
  void anUnknownTimeStopsOnlyNewDeadlines() {
    groups.givesDeadlines = false;
    var rewrite =
        new TxnTree.Write.Rewrite(
            KEY, null, new TxnTree.Lifetime(TIMED.deadlineMillis(), Command.NO_LEASE));
    assertRefused(
        Refusal.RECOVERING,
        new KvRequest.Put(TIMED, NEW),
        new KvRequest.Batch(List.of(TIMED), null),
        new KvRequest.SetTimeToLive(KEY, Duration.ofHours(1), null),
        new KvRequest.Txn(
            new Transaction(List.of(), List.of(), List.of(new Transaction.Operation.Write(TIMED))),
            null),
        new KvRequest.OrderedTxn(txn(new Operation.Write(rewrite)), null),
        new KvRequest.OrderedTxn(
            txn(new Operation.Nested(txn(new Operation.Write(new TxnTree.Write.Put(TIMED))))),
            null));

    assertEquals(first, store.put(TIMED, DONE).join());
    assertInstanceOf(WriteReply.Applied.class, store.put(PLAIN, NEW).join());
  }

  @Test
  void anUnfinishedDeletionDoesNotGoOn() {
    var _ = put(store, "m/2", "");
    List<KeyRange> keys = List.of(KeyRange.prefix(new byte[] {'m', '/'}));
    Command step =
        new Command.Idempotent(
            NEW,
            new Command.DeleteRange(keys, 1, Long.MAX_VALUE, false, 0),
            new Fence(Fence.ANY_EPOCH, null));
    var _ = Objects.requireNonNull(groups.of(holder)).commit().submit(step).join();
    assertEquals(1, state(holder).view().keys());
    groups.hold = new WriteHold(false, "choose");

    assertRefused(
        Refusal.NOT_PRIMARY, new KvRequest.DeleteRange(new RangeDeletion(keys, 0, 0), NEW));
    assertEquals(1, state(holder).view().keys());
  }
}
