package io.raftkv.testkit.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.OrderedTxnReply.Chosen;
import io.raftkv.application.api.kv.OrderedTxnReply.InvalidReason;
import io.raftkv.application.api.kv.OrderedTxnReply.Result;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.command.TxnTree.Write;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.ScopedCallers;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OrderedTransactionTest {
  /** The number of leases, with the ids from 1 on. */
  private static final long LEASES = 2;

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

  /** Runs random transactions on a store and on a map, and compares results and contents. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void doesWhatANaiveExecutionDoes(long seed) {
    compareWithNaiveExecution(seed, live.store(), 0);
  }

  /** The keys around the root must neither be seen nor changed. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {7, 8})
  void doesTheSameBelowARoot(long seed) {
    KeyValueStore rooted =
        new ScopedCallers(live).store("acme", Role.WRITE, Scope.rootedAt(Key.of("t/acme/")));
    List<String> others = List.of("a", "t/acme", "t/acme/", "t/acme0", "z");
    for (String key : others) {
      var _ = run(all(put(key, "kept")));
    }
    compareWithNaiveExecution(seed, rooted, others.size());
    for (String key : others) {
      ReadReply.Found found =
          assertInstanceOf(
              ReadReply.Found.class,
              live.store().get(Key.of(key), ReadConsistency.LINEARIZABLE).join());
      assertEquals(1, found.versioned().version());
    }
  }

  /**
   * Runs the transactions.
   *
   * @param others the number of keys, and of revisions, that the store has already
   */
  private void compareWithNaiveExecution(long seed, KeyValueStore store, int others) {
    SplittableRandom random = new SplittableRandom(seed);
    NaiveTransactions naive = new NaiveTransactions();
    naive.revision = others;
    for (long lease = 1; lease <= LEASES; lease++) {
      var _ = store.leases().grant(Duration.ofHours(1), lease).join();
    }
    int done = 0;
    int refused = 0;
    for (int i = 0; i < 2_000; i++) {
      OrderedTransaction transaction = random(random, naive.revision, 3);
      OrderedTxnReply reply = store.txn(transaction, null).join();
      if (paths(transaction).stream().anyMatch(OrderedTransactionTest::hasConflict)) {
        assertEquals(new OrderedTxnReply.Invalid(InvalidReason.DUPLICATE_KEY), reply);
        refused++;
        continue;
      }
      String expected = naive.run(transaction);
      if (expected == null) {
        assertEquals(
            new OrderedTxnReply.Failed(new WriteReply.Applied(new Outcome.KeyNotFound())), reply);
      } else {
        OrderedTxnReply.Done ended = assertInstanceOf(OrderedTxnReply.Done.class, reply);
        assertEquals(expected, text(ended.chosen()), "transaction " + i + ": " + transaction);
        assertEquals(naive.revision, ended.revision());
        done++;
      }
      assertEquals(naive.entries.size() + others, live.machine().view().keys());
    }
    assertTrue(done > 500 && refused > 100, done + " done, " + refused + " refused");
  }

  private static String text(Chosen chosen) {
    List<String> results = new ArrayList<>();
    for (Result result : chosen.results()) {
      results.add(
          switch (result) {
            case Result.Written(long version) -> "version " + version;
            case Result.Deleted(long keys) -> "deleted " + keys;
            case Result.Nested(Chosen inner) -> text(inner);
            case Result.Read(List<KeyEntry> entries, boolean hasMore, long total) ->
                entries.stream().map(OrderedTransactionTest::text).toList()
                    + " more "
                    + hasMore
                    + " total "
                    + total;
          });
    }
    return chosen.succeeded() + " " + results;
  }

  private static String text(KeyEntry entry) {
    return NaiveTransactions.text(
        entry.key(),
        new NaiveTransactions.Entry(
            entry.versioned().value(),
            entry.versioned().version(),
            entry.versioned().createRevision(),
            entry.versioned().modRevision(),
            entry.versioned().lease()));
  }

  private static OrderedTransaction random(SplittableRandom random, long revision, int depth) {
    List<TxnTree.Condition> conditions = new ArrayList<>();
    Comparison.Relation[] relations = Comparison.Relation.values();
    for (int i = random.nextInt(3); i > 0; i--) {
      conditions.add(
          new TxnTree.Condition(
              range(random),
              relations[random.nextInt(relations.length)],
              switch (random.nextInt(5)) {
                case 0 -> new Comparison.Operand.Version(random.nextLong(4));
                case 1 -> new Comparison.Operand.CreateRevision(random.nextLong(revision + 1));
                case 2 -> new Comparison.Operand.ModRevision(random.nextLong(revision + 1));
                case 3 -> new Comparison.Operand.Lease(random.nextLong(LEASES + 1));
                default -> new Comparison.Operand.Content(value(random));
              }));
    }
    return new OrderedTransaction(
        conditions, list(random, revision, depth), list(random, revision, depth));
  }

  private static List<Operation> list(SplittableRandom random, long revision, int depth) {
    List<Operation> operations = new ArrayList<>();
    for (int i = random.nextInt(5); i > 0; i--) {
      operations.add(
          switch (random.nextInt(depth == 0 ? 8 : 9)) {
            case 0, 1 -> delete(random.nextInt(3) == 0 ? range(random) : KeyRange.of(key(random)));
            case 2 -> new Operation.Write(rewrite(random));
            case 3, 4, 5 ->
                new Operation.Read(
                    range(random),
                    random.nextBoolean(),
                    random.nextInt(1, 5),
                    random.nextBoolean());
            case 8 -> new Operation.Nested(random(random, revision, depth - 1));
            default ->
                new Operation.Write(
                    new Write.Put(
                        new Command.Put(
                            key(random),
                            value(random),
                            Command.NO_DEADLINE,
                            Precondition.NONE,
                            random.nextLong(LEASES + 1))));
          });
    }
    return operations;
  }

  private static Write rewrite(SplittableRandom random) {
    return new Write.Rewrite(
        key(random),
        random.nextBoolean() ? null : value(random),
        random.nextBoolean()
            ? null
            : new TxnTree.Lifetime(Command.NO_DEADLINE, random.nextLong(LEASES + 1)));
  }

  private static Key key(SplittableRandom random) {
    return Key.of("k" + random.nextInt(12));
  }

  private static Value value(SplittableRandom random) {
    return Value.of("v" + random.nextInt(4));
  }

  private static KeyRange range(SplittableRandom random) {
    return random.nextInt(3) == 0
        ? KeyRange.of(key(random))
        : KeyRange.ALL
            .from(key(random), random.nextBoolean())
            .to(key(random), random.nextBoolean());
  }

  /** Returns the writes of each path through the transaction. */
  private static Set<List<Write>> paths(OrderedTransaction transaction) {
    Set<List<Write>> paths = new HashSet<>();
    for (boolean succeeded : List.of(true, false)) {
      Set<List<Write>> lists = Set.of(List.of());
      for (Operation operation : transaction.chosen(succeeded)) {
        Set<List<Write>> next =
            switch (operation) {
              case Operation.Read _ -> Set.of(List.of());
              case Operation.Write(Write write) -> Set.of(List.of(write));
              case Operation.Nested(OrderedTransaction inner) -> paths(inner);
            };
        Set<List<Write>> longer = new HashSet<>();
        for (List<Write> list : lists) {
          for (List<Write> more : next) {
            List<Write> both = new ArrayList<>(list);
            both.addAll(more);
            longer.add(both);
          }
        }
        lists = longer;
      }
      paths.addAll(lists);
    }
    return paths;
  }

  private static boolean hasConflict(List<Write> path) {
    for (int i = 0; i < path.size(); i++) {
      for (int j = 0; j < path.size(); j++) {
        Key written = path.get(i) instanceof Write.Delete ? null : path.get(i).range().soleKey();
        if (i != j && written != null && path.get(j).range().contains(written)) {
          return true;
        }
      }
    }
    return false;
  }

  @Test
  void retriesGetTheFirstResultsWhileHistoryHasThem() {
    RequestId id = new RequestId("c", 1);
    OrderedTransaction transaction =
        all(
            new Operation.Read(KeyRange.ALL, false, 9, false),
            put("a", "1"),
            new Operation.Read(KeyRange.ALL, false, 9, false));
    OrderedTxnReply first = live.store().txn(transaction, id).join();
    run(all(put("a", "2")));
    assertEquals(first, live.store().txn(transaction, id).join());
    assertInstanceOf(OrderedTxnReply.Done.class, first);
    assertEquals(
        new OrderedTxnReply.Failed(new WriteReply.Applied(new Outcome.RequestIdReused())),
        live.store().txn(all(put("a", "1"), put("b", "1")), id).join());
  }

  @Test
  void limitsAreKept() {
    Operation read = new Operation.Read(KeyRange.ALL, false, 1, false);
    assertInstanceOf(
        OrderedTxnReply.Done.class,
        run(new OrderedTransaction(List.of(), Collections.nCopies(128, read), List.of())));
    assertEquals(
        new OrderedTxnReply.Invalid(InvalidReason.TOO_MANY_OPERATIONS),
        run(new OrderedTransaction(List.of(), Collections.nCopies(129, read), List.of())));
    OrderedTransaction deep = all();
    for (int i = 1; i < TxnTree.DEPTH_MAX; i++) {
      deep = all(new Operation.Nested(deep));
    }
    assertInstanceOf(OrderedTxnReply.Done.class, run(deep));
    assertEquals(
        new OrderedTxnReply.Invalid(InvalidReason.TOO_DEEP), run(all(new Operation.Nested(deep))));
  }

  @Test
  void onlyATransactionThatComparesARangeHasALimitOfKeys() {
    List<Command.Change> puts = new ArrayList<>();
    for (int i = 0; i <= OrderedTransaction.KEYS_MAX; i++) {
      puts.add(
          new Command.Put(Key.of("k" + i), Value.of("v"), Command.NO_DEADLINE, Precondition.NONE));
    }
    live.store().batch(puts, null).join();
    OrderedTransaction deletion = all(put("a", "1"), delete(KeyRange.prefix(new byte[] {'k'})));
    TxnTree.Condition ofRange =
        new TxnTree.Condition(
            KeyRange.prefix(new byte[] {'a'}),
            Comparison.Relation.EQUAL,
            new Comparison.Operand.Version(0));
    assertEquals(
        new OrderedTxnReply.Failed(new WriteReply.Applied(new Outcome.TooManyKeys())),
        run(
            all(
                new Operation.Nested(
                    deletion.with(List.of(ofRange), deletion.then(), List.of())))));
    assertEquals(1, live.machine().view().revision());
    var _ = run(deletion);
    assertEquals(1, live.machine().view().keys());
    assertEquals(2, live.machine().view().revision());
  }

  @Test
  void readsMayBeLong() {
    List<Command.Change> puts = new ArrayList<>();
    for (int i = 0; i < 12_000; i++) {
      puts.add(
          new Command.Put(Key.of("k" + i), Value.of("v"), Command.NO_DEADLINE, Precondition.NONE));
    }
    live.store().batch(puts, null).join();
    Operation count = new Operation.Read(KeyRange.ALL, false, 1, true);
    assertEquals(12_000, total(run(all(count))));
    assertEquals(12_001, total(run(all(put("a", "1"), count))));
    assertEquals(1, total(run(all(delete(KeyRange.prefix(new byte[] {'k'})), count))));
  }

  private static long total(OrderedTxnReply reply) {
    OrderedTxnReply.Done done = assertInstanceOf(OrderedTxnReply.Done.class, reply);
    return assertInstanceOf(Result.Read.class, done.chosen().results().getLast()).total();
  }

  @Test
  void transactionsThatOnlyReadNeedNoLogEntry() {
    run(all(put("a", "1")));
    long index = live.machine().view().appliedIndex();
    TxnTree.Condition exists =
        new TxnTree.Condition(
            KeyRange.ALL, Comparison.Relation.GREATER, new Comparison.Operand.Version(0));
    Operation read = new Operation.Read(KeyRange.ALL, false, 9, false);
    OrderedTransaction nested = new OrderedTransaction(List.of(exists), List.of(read), List.of());
    OrderedTxnReply.Done done =
        assertInstanceOf(
            OrderedTxnReply.Done.class,
            run(
                new OrderedTransaction(
                    List.of(exists), List.of(new Operation.Nested(nested)), List.of(read))));
    assertEquals(1, done.revision());
    assertEquals("true [true [[a=1", text(done.chosen()).substring(0, 16));
    assertEquals(index, live.machine().view().appliedIndex());
  }

  @Test
  void everyPartMustBeWithinTheScope() {
    KeyValueStore own =
        new ScopedCallers(live).store("writer", Role.WRITE, Scope.of(List.of(Key.of("own/"))));
    KeyRange folder = KeyRange.prefix(new byte[] {'o', 'w', 'n', '/'});
    assertInstanceOf(
        OrderedTxnReply.Done.class,
        own.txn(all(put("own/1", "1"), delete(folder.from(Key.of("own/2"), true))), null).join());
    OrderedTxnReply denied = new OrderedTxnReply.Failed(new WriteReply.Denied(Denial.SCOPE));
    assertEquals(denied, own.txn(all(delete(KeyRange.ALL)), null).join());
    assertEquals(
        denied, own.txn(all(new Operation.Read(KeyRange.ALL, false, 1, false)), null).join());
    assertEquals(denied, own.txn(all(new Operation.Nested(all(put("other", "1")))), null).join());
    assertEquals(
        denied,
        own.txn(
                new OrderedTransaction(
                    List.of(
                        new TxnTree.Condition(
                            KeyRange.ALL,
                            Comparison.Relation.EQUAL,
                            new Comparison.Operand.Version(0))),
                    List.of(),
                    List.of()),
                null)
            .join());
  }
}
