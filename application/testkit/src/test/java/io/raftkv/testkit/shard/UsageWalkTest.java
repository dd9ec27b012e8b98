package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.folder.SpaceUsage;
import io.raftkv.application.folder.SpaceUsage.Amount;
import io.raftkv.application.folder.SpaceUsage.Entry;
import io.raftkv.application.folder.SpaceUsage.Kind;
import io.raftkv.application.folder.UsageCounter;
import io.raftkv.application.folder.UsageWalk;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** The usage by folder, at a node that asks another one for shards. */
final class UsageWalkTest extends ShardsTestCase {
  UsageWalkTest() {
    super(true);
  }

  private static UsageWalk.Reply walk(KeyValueStore store, int pageKeys, BooleanSupplier goesOn) {
    return new UsageWalk(
            store,
            new KvRequest.ListSizes(List.of(KeyRange.ALL), pageKeys, ReadConsistency.LINEARIZABLE),
            Long.MAX_VALUE,
            new UsageCounter(new byte[0], "/", 2),
            ForkJoinPool.commonPool(),
            () -> CompletableFuture.completedFuture(goesOn.getAsBoolean()))
        .run()
        .join();
  }

  static UsageWalk.Counted count(KeyValueStore store, int pageKeys) {
    return assertInstanceOf(UsageWalk.Counted.class, walk(store, pageKeys, () -> true));
  }

  private static Entry folder(String name, Amount amount) {
    return new Entry(Key.of(name), Kind.FOLDER, amount);
  }

  private void writeAndCheck(int round) {
    List.of("a/1", "m/1", "m/2", "z/1").forEach(key -> put(store(), key, "1234567"));
    for (int pageKeys : List.of(1, 3, 99)) {
      UsageWalk.Counted counted = count(store(), pageKeys);
      Amount one = new Amount(1, 10, round, 10L * round);
      assertEquals(
          List.of(folder("m/", new Amount(2, 20, 2L * round, 20L * round)), folder("a/", one)),
          counted.usage().entries());
      assertEquals(one, counted.usage().rest());
      assertEquals(List.of(), counted.gaps());
    }
  }

  @Test
  void eachVersionCountsOnceAcrossASplitAndAMerge() throws InterruptedException {
    writeAndCheck(0);
    writeAndCheck(1);
    long shard = split();
    writeAndCheck(2);
    merge(shard);
    writeAndCheck(3);
  }

  @Test
  void aDeletedFolderIsFoundAmongMoreNamesThanFitAndCountedExactly() {
    for (int batch = 0; batch < 12; batch++) {
      List<Command.Change> puts = new ArrayList<>();
      for (int i = 0; i < 500; i++) {
        puts.add(
            new Command.Put(
                Key.of((1_000 + batch / 2 * 500 + i) + "/"),
                Value.of("12345"),
                Command.NO_DEADLINE,
                Precondition.NONE));
      }
      var _ = store().batch(puts, null).join();
      put(store(), "gone/k", "1234");
    }
    var _ = store().delete(Key.of("gone/k"), Precondition.NONE, null).join();
    SpaceUsage usage = count(store(), 700).usage();
    assertEquals(new Amount(3_000, 30_000, 3_012, 30_120), usage.total());
    assertEquals(folder("gone/", new Amount(0, 0, 12, 120)), usage.entries().getFirst());
    assertEquals(new Amount(1, 10, 1, 10), usage.entries().getLast().amount());
  }

  @Test
  void longNamesAreTruncatedButCountInFull() {
    List.of("1", "2", "3").forEach(end -> put(store(), "k".repeat(199_999) + end, ""));
    SpaceUsage usage = count(store(), 99).usage();
    assertEquals(
        List.of(new Entry(Key.of("k".repeat(1_024)), Kind.TRUNCATED, new Amount(3, 600_000, 0, 0))),
        usage.entries());
    assertEquals(2, usage.largestKeys().size());
  }

  @Test
  void theWalkEndsWhenItsCallerHasGone() {
    List.of("a", "b", "c", "d").forEach(key -> put(store(), key, ""));
    AtomicInteger pages = new AtomicInteger();
    assertInstanceOf(UsageWalk.Failed.class, walk(store(), 1, () -> pages.incrementAndGet() < 2));
    assertEquals(2, pages.get());
  }
}
