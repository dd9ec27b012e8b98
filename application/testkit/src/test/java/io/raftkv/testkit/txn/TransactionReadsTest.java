package io.raftkv.testkit.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.OrderedTxnReply.Result;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TxnTree.Write;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that a transaction that was applied gets its reads, or is refused beforehand. */
final class TransactionReadsTest {
  private final TestStore live =
      new TestStore(ScriptedLog::new, new Retention(1_000, 1 << 24), InstantSource.system());

  @AfterEach
  void close() {
    live.close();
  }

  private static Operation put(String key, String value) {
    return new Operation.Write(
        new Write.Put(
            new Command.Put(Key.of(key), Value.of(value), Command.NO_DEADLINE, Precondition.NONE)));
  }

  private static Operation delete(KeyRange range) {
    return new Operation.Write(new Write.Delete(range));
  }

  private static OrderedTransaction all(Operation... operations) {
    return new OrderedTransaction(List.of(), List.of(operations), List.of());
  }

  private OrderedTxnReply run(OrderedTransaction transaction) {
    return live.store().txn(transaction, null).join();
  }

  private static long total(OrderedTxnReply reply) {
    OrderedTxnReply.Done done = assertInstanceOf(OrderedTxnReply.Done.class, reply);
    return assertInstanceOf(Result.Read.class, done.chosen().results().getLast()).total();
  }

  @Test
  void readsOfAWriteNeedNoHistory() {
    live.machine().retain(new Retention(0, 0));
    var _ = run(all(put("a", "1")));
    Operation read = new Operation.Read(KeyRange.ALL, false, 1, true);
    assertEquals(1, total(run(all(put("b", "1"), delete(KeyRange.of(Key.of("a"))), read))));
  }

  @Test
  void ownWritesCountForTheLimitButARetryIsNotRefused() {
    String large = "x".repeat(2 << 20);
    Operation read = new Operation.Read(KeyRange.of(Key.of("a")), false, 1, false);
    assertEquals(
        new OrderedTxnReply.Failed(new WriteReply.Applied(new Outcome.TooManyKeys())),
        run(all(put("a", large), read, read)));
    assertEquals(0, live.machine().view().revision());

    RequestId id = new RequestId("client", 1);
    OrderedTransaction once = all(put("b", "1"), read, read);
    OrderedTxnReply first = live.store().txn(once, id).join();
    var _ = run(all(put("a", large)));
    assertEquals(first, live.store().txn(once, id).join());
  }
}
