package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Random transactions have the same results with shards as without, apart from revisions. */
@ParameterizedClass(name = "at a node without shards: {0}")
@ValueSource(booleans = {false, true})
final class ShardedModelTest extends ShardsTestCase {
  private static final PageQuery ALL =
      new PageQuery(KeyRange.ALL, false, 99, 1 << 20, ReadConsistency.LINEARIZABLE);

  private final long seed = Long.getLong("raftkv.seed", System.nanoTime());
  private final Random random = new Random(seed);
  private long sequence;

  ShardedModelTest(boolean isRemote) {
    super(isRemote);
  }

  @Test
  void transactionsMeanTheSame() throws InterruptedException {
    try (InMemoryGroups plain = new InMemoryGroups()) {
      KeyValueStore model = plain.first().store();
      for (KeyValueStore store : List.of(model, store())) {
        store.leases().grant(Duration.ofHours(1), 7).join();
      }
      long left = split(range("c", "j"));
      compare(model);
      long right = split(range("f", "j"));
      compare(model);
      merge(left, right);
      compare(model);
    }
  }

  private void compare(KeyValueStore model) {
    for (int i = 0; i < 250; i++) {
      Function<KeyValueStore, CompletableFuture<?>> request =
          request(new RequestId("c", ++sequence));
      String where = "request " + sequence + " of seed " + seed;
      assertEquals(text(request.apply(model).join()), text(request.apply(store()).join()), where);
      if (random.nextInt(4) == 0) {
        request.apply(store()).join(); // a retry changes nothing
      }
      assertEquals(text(model.scan(ALL).join()), text(store().scan(ALL).join()), where);
    }
  }

  /** Returns all that a reply says, without its revisions. */
  private static String text(@Nullable Object part) {
    return switch (part) {
      case Key key -> key.utf8();
      case KeyEntry entry -> text(List.of(entry.key(), entry.versioned()));
      case VersionedValue found ->
          Arrays.toString(found.value().toByteArray())
              + List.of(found.version(), found.deadlineMillis(), found.lease());
      case List<?> list -> list.stream().map(ShardedModelTest::text).toList().toString();
      case Record whole ->
          whole.getClass().getSimpleName()
              + Stream.of(whole.getClass().getRecordComponents())
                  .filter(one -> !one.getName().endsWith("evision"))
                  .map(one -> assertDoesNotThrow(() -> text(one.getAccessor().invoke(whole))))
                  .toList();
      case null, default -> String.valueOf(part);
    };
  }

  private Function<KeyValueStore, CompletableFuture<?>> request(RequestId id) {
    List<Command.Change> batch =
        some(
            5,
            () -> change(random.nextInt(6) == 0 ? new Precondition.Exists() : Precondition.NONE));
    Transaction plain =
        new Transaction(
            some(2, () -> new Comparison(key(), relation(), version())),
            some(5, this::plainOperation),
            some(5, this::plainOperation));
    OrderedTransaction ordered = ordered(2);
    RangeDeletion deletion = new RangeDeletion(List.of(keys()), 3, 1_000);
    return switch (random.nextInt(10)) {
      case 0 -> store -> store.deleteRange(deletion, id);
      case 1, 2, 3 -> store -> store.batch(batch, id);
      case 4, 5 -> store -> store.txn(plain, id);
      default -> store -> store.txn(ordered, id);
    };
  }

  private <T> List<T> some(int atMost, Supplier<T> one) {
    return Stream.generate(one).limit(random.nextInt(atMost + 1)).toList();
  }

  private Key key() {
    return Key.of(Character.toString('a' + random.nextInt(12)));
  }

  private KeyRange keys() {
    return random.nextBoolean()
        ? KeyRange.of(key())
        : new KeyRange(key(), random.nextBoolean(), key(), random.nextBoolean());
  }

  private Comparison.Relation relation() {
    return List.of(Comparison.Relation.values()).get(random.nextInt(4));
  }

  private Comparison.Operand version() {
    return new Comparison.Operand.Version(random.nextInt(3));
  }

  private long lease() {
    return random.nextInt(4) == 0 ? 7 : 0;
  }

  private Command.Put anyPut(Precondition precondition) {
    return new Command.Put(
        key(),
        Value.of("v" + random.nextInt(99)),
        0,
        precondition,
        random.nextInt(30) == 0 ? 8 : lease());
  }

  private Command.Change change(Precondition precondition) {
    return random.nextInt(4) == 0 ? new Command.Delete(key(), precondition) : anyPut(precondition);
  }

  private Transaction.Operation plainOperation() {
    return random.nextInt(3) == 0
        ? new Transaction.Operation.Read(key())
        : new Transaction.Operation.Write(change(Precondition.NONE));
  }

  private OrderedTransaction ordered(int depth) {
    return new OrderedTransaction(
        some(2, () -> new TxnTree.Condition(keys(), relation(), version())),
        some(4, () -> operation(depth)),
        some(4, () -> operation(depth)));
  }

  private Operation operation(int depth) {
    return switch (random.nextInt(depth > 1 ? 0 : 1, 9)) {
      case 0 -> new Operation.Nested(ordered(depth - 1));
      case 1 -> new Operation.Write(new TxnTree.Write.Delete(keys()));
      case 2 ->
          new Operation.Write(
              new TxnTree.Write.Rewrite(
                  key(),
                  random.nextBoolean() ? null : Value.of("again"),
                  random.nextBoolean() ? null : new TxnTree.Lifetime(0, lease())));
      case 3, 4, 5 -> new Operation.Write(new TxnTree.Write.Put(anyPut(Precondition.NONE)));
      default -> new Operation.Read(keys(), random.nextBoolean(), 1 + random.nextInt(5), true);
    };
  }
}
