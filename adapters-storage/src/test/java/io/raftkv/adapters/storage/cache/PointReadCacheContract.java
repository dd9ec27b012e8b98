package io.raftkv.adapters.storage.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The tests that every {@link PointReadCache} must pass: a cache never shows less than the index
 * behind it.
 */
abstract class PointReadCacheContract {
  private static final Key KEY = Key.of("key");

  private PointReadCache cache = new Nothing();
  private StateMachine machine = new StateMachine(new Retention(0, 0), cache);
  private long index;

  /** The placeholder until the test has created its cache. */
  private static final class Nothing implements PointReadCache {
    @Override
    public @Nullable VersionedValue get(Key key, Function<Key, @Nullable VersionedValue> load) {
      return load.apply(key);
    }

    @Override
    public void changed(Key key, VersionedValue newest) {}

    @Override
    public StoreStatistics.Cache statistics() {
      return new StoreStatistics.Cache(0, 0, 0, 0);
    }
  }

  @BeforeEach
  void begin() {
    cache = create();
    machine = new StateMachine(new Retention(1_000, 1 << 20), cache);
  }

  /** Returns an empty cache with room for at least ten keys. */
  protected abstract PointReadCache create();

  private void apply(Command command) {
    index++;
    var _ = machine.apply(new LogEntry(index, new CommandBatch(index, List.of(command))));
  }

  private void put(int size) {
    apply(new Command.Put(KEY, Value.wrap(new byte[size]), Command.NO_DEADLINE, Precondition.NONE));
  }

  @Test
  void anAbsentKeyIsLoadedEachTime() {
    assertNull(cache.get(KEY, key -> null));
    assertNull(cache.get(KEY, machine.keySpace()::newest));
    put(1);
    VersionedValue found = cache.get(KEY, machine.keySpace()::newest);
    assertNotNull(found);
    assertEquals(1, found.value().size());
  }

  @Test
  void aChangeIsSeenAtOnce() {
    for (int i = 1; i <= 100; i++) {
      put(i);
      VersionedValue found = cache.get(KEY, machine.keySpace()::newest);
      assertNotNull(found);
      assertEquals(i, found.value().size());
    }
    apply(new Command.Delete(KEY, Precondition.NONE));
    VersionedValue gone = cache.get(KEY, machine.keySpace()::newest);
    assertEquals(true, gone == null || gone.isTombstone());
  }

  @Test
  void aBulkRemovalIsSeenAtOnceAndLeavesNothingCached() {
    machine.sliceKeys(1);
    put(1);
    apply(new Command.Put(Key.of("other"), Value.EMPTY, Command.NO_DEADLINE, Precondition.NONE));
    for (int i = 0; i < 3; i++) {
      assertNotNull(cache.get(KEY, machine.keySpace()::newest));
    }
    apply(new Command.DeleteRange(List.of(KeyRange.ALL), 2, Long.MAX_VALUE, true, 0));
    for (int i = 0; i < 3; i++) {
      VersionedValue gone = cache.get(KEY, machine.keySpace()::newest);
      assertTrue(gone == null || gone.isTombstone());
    }
    assertNull(cache.get(KEY, _ -> null));
  }

  @Test
  void aReaderNeverSeesAnOlderVersionAgain() throws InterruptedException {
    AtomicBoolean written = new AtomicBoolean();
    Thread writer =
        Thread.ofPlatform()
            .start(
                () -> {
                  for (int i = 1; i <= 5_000; i++) {
                    put(i % 50);
                  }
                  written.set(true);
                });
    long last = 0;
    while (!written.get()) {
      VersionedValue found = cache.get(KEY, machine.keySpace()::newest);
      long revision = found == null ? 0 : found.modRevision();
      assertEquals(true, revision >= last, "revision " + revision + " after " + last);
      last = revision;
    }
    writer.join();
    VersionedValue end = cache.get(KEY, machine.keySpace()::newest);
    assertNotNull(end);
    assertEquals(5_000, end.modRevision());
  }

  @Test
  void aLoadDuringAChangeCachesNoOldVersion() throws InterruptedException {
    readOnce(KEY);
    put(1);
    CountDownLatch loaded = new CountDownLatch(1);
    CountDownLatch changing = new CountDownLatch(1);
    Thread reader = startSlowLoad(KEY, loaded, changing);
    await(loaded);
    Thread writer = Thread.ofPlatform().start(() -> put(2));
    while (revisionInIndex() == 1) {
      Thread.onSpinWait();
    }
    changing.countDown(); // the index has the change, but the cache may not know of it yet
    reader.join();
    writer.join();
    VersionedValue found = cache.get(KEY, machine.keySpace()::newest);
    assertNotNull(found);
    assertEquals(2, found.modRevision());
  }

  @Test
  void aNewKeySpaceReplacesAllCachedVersions() throws InterruptedException {
    StateMachine other = new StateMachine(new Retention(1_000, 1 << 20), ChangeListener.NONE);
    StateLoader loader = other.loader();
    loader.add(KEY, Value.wrap(new byte[7]), 1, 9, 9, Command.NO_DEADLINE, Command.NO_LEASE);
    put(1);
    assertNotNull(cache.get(KEY, machine.keySpace()::newest));
    CountDownLatch loaded = new CountDownLatch(1);
    CountDownLatch replaced = new CountDownLatch(1);
    Key late = Key.of("late");
    readOnce(late);
    Thread reader = startSlowLoad(late, loaded, replaced);
    await(loaded);
    machine.install(loader, new AppliedState(1, 9, 9, 1, 0, loader.hash()));
    replaced.countDown();
    reader.join();
    VersionedValue found = cache.get(KEY, machine.keySpace()::newest);
    assertNotNull(found);
    assertEquals(9, found.modRevision());
    assertNull(cache.get(late, machine.keySpace()::newest));
  }

  /** Starts a read that loads the present version of {@link #KEY}, and holds it until told. */
  private Thread startSlowLoad(Key key, CountDownLatch loaded, CountDownLatch proceed) {
    Function<Key, @Nullable VersionedValue> load =
        _ -> {
          VersionedValue old = machine.keySpace().newest(KEY);
          loaded.countDown();
          await(proceed);
          return old;
        };
    return Thread.ofPlatform()
        .start(
            () -> {
              var _ = cache.get(key, load);
            });
  }

  /** Reads an absent key, since a cache may keep only what is read a second time. */
  private void readOnce(Key key) {
    assertNull(cache.get(key, absent -> null));
  }

  private long revisionInIndex() {
    VersionedValue newest = machine.keySpace().newest(KEY);
    return newest == null ? 0 : newest.modRevision();
  }

  private static void await(CountDownLatch latch) {
    try {
      assertTrue(latch.await(10, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Test
  void countersStartAtZero() {
    assertEquals(0, cache.statistics().hits());
    assertEquals(0, cache.statistics().evictions());
  }
}
