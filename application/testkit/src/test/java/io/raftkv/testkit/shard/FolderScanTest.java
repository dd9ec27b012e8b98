package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.folder.FolderScan;
import io.raftkv.application.folder.Folders;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.ScopedCallers;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Lists by folder, at a node that lacks the shards. */
final class FolderScanTest extends ShardsTestCase {
  FolderScanTest() {
    super(true);
  }

  private static void write(KeyValueStore store, Stream<String> keys) {
    store
        .batch(
            keys.<Command.Change>map(
                    key -> new Command.Put(Key.of(key), Value.EMPTY, 0, Precondition.NONE))
                .toList(),
            null)
        .join();
  }

  private static PageReply.Page page(KeyValueStore store, boolean reverse, boolean isInOneShard) {
    PageQuery all =
        new PageQuery(KeyRange.ALL, reverse, 10_000, 1 << 20, ReadConsistency.LINEARIZABLE);
    return assertInstanceOf(
        PageReply.Page.class,
        new FolderScan(
                store,
                new Folders(new byte[0], "/"),
                all,
                false,
                isInOneShard,
                ForkJoinPool.commonPool())
            .run()
            .join());
  }

  private static String names(PageReply.Page page) {
    return page.entries().stream().map(entry -> entry.key().utf8()).toList()
        + (page.hasMore() ? " and more" : "");
  }

  /** Returns a store that only scans, and shows each page to the listener. */
  private KeyValueStore afterEachScan(Consumer<PageReply.Page> listener) {
    return scanning(
        query -> {
          PageReply reply = store().scan(query).join();
          if (reply instanceof PageReply.Page page) {
            listener.accept(page);
          }
          return reply;
        });
  }

  @Test
  void aLargeFolderCostsOneScan() {
    write(store(), IntStream.range(0, 3_000).mapToObj(i -> "f" + i % 3 + "/" + i));
    AtomicInteger read = new AtomicInteger();
    KeyValueStore counting = afterEachScan(page -> read.addAndGet(page.entries().size()));

    assertEquals("[f0/, f1/, f2/]", names(page(counting, false, true)));
    assertEquals(6, read.get());
  }

  @Test
  void aPageEndsAfterBoundedWork() {
    write(store(), IntStream.range(0, 3_030).mapToObj(i -> i / 3 + "/" + i));

    PageReply.Page page = page(store(), false, true);
    assertEquals(1_000, page.entries().size());
    assertTrue(page.hasMore());
  }

  @Test
  void aPageShowsOneRevisionOrEndsEarly() {
    write(store(), Stream.of("a/1", "a/2", "a/3", "b"));
    assertEquals("[a/, b]", names(page(afterEachScan(_ -> put(store(), "c", "v")), false, true)));

    KeyValueStore compacting =
        afterEachScan(
            page -> {
              put(store(), "d", "v");
              store().compact(page.currentRevision() + 1).join();
            });
    assertEquals("[a/] and more", names(page(compacting, false, true)));
  }

  @Test
  void aFolderOverSeveralShardsAppearsOnce() throws InterruptedException {
    write(store(), Stream.of("a", "m/1", "m/2", "m/6", "m/7", "n/1", "n/2", "n/3", "z/1"));
    var _ = split(range("m/5", "o"));
    put(store(), "n0", "v");

    assertEquals("[a, m/, n/, n0, z/]", names(page(store(), false, false)));
    assertEquals("[z/, n0, n/, m/, a]", names(page(store(), true, false)));
  }

  @Test
  void aCallerSeesOnlyFoldersWithKeysThatItMayRead() {
    try (TestStore live =
        new TestStore(ScriptedLog::new, new Retention(1_000, 1 << 24), InstantSource.system())) {
      ScopedCallers callers = new ScopedCallers(live);
      write(live.store(), Stream.of("a/1", "b/1", "t/k", "t/x/1", "t/x/2", "t/x/3", "t/y/1", "u"));
      Scope some = Scope.of(List.of(Key.of("a/2"), Key.of("b/"), Key.of("t/x/")));

      assertEquals("[b/, t/]", names(page(callers.store("ann", Role.READ, some), false, true)));
      KeyValueStore tenant = callers.store("bob", Role.READ, Scope.rootedAt(Key.of("t/")));
      assertEquals("[k, x/, y/]", names(page(tenant, false, true)));
    }
  }
}
