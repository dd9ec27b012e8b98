package io.raftkv.testkit.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.txn.IntentResolver;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.testkit.shard.InMemoryGroups;
import io.raftkv.testkit.shard.ShardsTestCase;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A transaction that was applied gets its results, although something fails after its commit. */
final class AppliedReadsTest extends ShardsTestCase {
  private static Command.Put write(String key) {
    return new Command.Put(Key.of(key), Value.of("new"), 0, Precondition.NONE);
  }

  /** Returns a transaction that writes in the first group and in the shard, and reads a key. */
  private static Transaction overShards(String read) {
    return new Transaction(
        List.of(),
        List.of(
            new Transaction.Operation.Write(write("a")),
            new Transaction.Operation.Write(write("m/1")),
            new Transaction.Operation.Read(Key.of(read))),
        List.of());
  }

  private static VersionedValue lastRead(TxnReply reply) {
    TxnReply.Result last = assertInstanceOf(TxnReply.Done.class, reply).results().getLast();
    return Objects.requireNonNull(assertInstanceOf(TxnReply.Result.Read.class, last).versioned());
  }

  private void loseLeaderAfterNextWrite() {
    groups.quorum(0, true);
    groups.fail(
        0,
        _ -> {
          groups.quorum(0, false);
          return null;
        });
  }

  /** Makes the shard's log lose so many steps that resolve a transaction. */
  private void loseResolves(long shard, int steps) {
    AtomicInteger left = new AtomicInteger(steps);
    groups.fail(
        shard,
        batch ->
            batch.commands().getFirst() instanceof Command.TwoPhaseOp(TwoPhaseCommand.Resolve _)
                    && left.getAndDecrement() > 0
                ? new AppendReply.Unknown("the leader has failed")
                : null);
  }

  @Test
  void readsNeedNoLeaderAfterTheCommit() {
    put(store(), "a", "old");
    loseLeaderAfterNextWrite();
    List<Transaction.Operation> read = List.of(new Transaction.Operation.Read(Key.of("a")));
    TxnReply reply = store().txn(new Transaction(List.of(), read, List.of()), null).join();
    assertEquals(Value.of("old"), lastRead(reply).value());

    loseLeaderAfterNextWrite();
    KeyRange absent = KeyRange.of(Key.of("b"));
    List<OrderedTransaction.Operation> withPrevious =
        List.of(
            new OrderedTransaction.Operation.Read(absent, false, 1, false),
            new OrderedTransaction.Operation.Write(new TxnTree.Write.Delete(absent)));
    assertInstanceOf(
        OrderedTxnReply.Done.class,
        store().txn(new OrderedTransaction(List.of(), withPrevious, List.of()), null).join());
  }

  @Test
  void readsThatWereNotChosenNeedNoHistory() throws InterruptedException {
    OrderedTransaction update =
        new OrderedTransaction(
            List.of(),
            List.of(new OrderedTransaction.Operation.Write(new TxnTree.Write.Put(write("m/1")))),
            List.of(new OrderedTransaction.Operation.Read(range("m/1", "m/2"), false, 1, false)));
    RequestId id = new RequestId("c", 1);
    OrderedTxnReply first = store().txn(update, id).join();
    split();
    assertEquals(first, store().txn(update, id).join());
  }

  @Test
  void aShardThatCannotResolveHoldsUpNoOtherRead() throws InterruptedException {
    put(store(), "m/2", "old");
    loseResolves(split(), Integer.MAX_VALUE);
    assertEquals(Value.of("old"), lastRead(store().txn(overShards("m/2"), null).join()).value());
  }

  @Test
  void aLostResolveIsRepeatedForItsRevision() throws InterruptedException {
    long shard = split();
    loseResolves(shard, 2);
    VersionedValue read = lastRead(store().txn(overShards("m/1"), null).join());
    assertEquals(state(shard).view().revision(), read.modRevision());
  }

  @Test
  void historyHasTheRevisionIfAnotherNodeHasResolved() throws InterruptedException {
    put(store(), "m/1", "old");
    long shard = split();
    long before = state(shard).view().revision();
    AtomicLong nanos = new AtomicLong();
    IntentResolver recovery =
        new IntentResolver(groups, () -> nanos.addAndGet(IntentResolver.ABANDONED.toNanos()));
    try (InMemoryGroups slow =
        new InMemoryGroups(
            groups,
            network ->
                (address, visit, deadline) -> {
                  if (visit.body()
                          instanceof ShardRequest.Propose(Command.TwoPhaseOp(var step), _, _)
                      && step instanceof TwoPhaseCommand.Resolve) {
                    var _ = state(0);
                    await(
                        "the leaders settle",
                        () -> {
                          recovery.tick();
                          return state(shard).view().revision() > before;
                        });
                    put(store(), "m/1", "newer");
                  }
                  return network.send(address, visit, deadline);
                })) {
      VersionedValue read =
          lastRead(new ShardedStores(slow).forCaller(ANYBODY).txn(overShards("m/1"), null).join());
      assertEquals(Value.of("new"), read.value());
      assertEquals(before + 1, read.modRevision());
    }
  }
}
