package io.raftkv.testkit.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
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
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A user whose root is a prefix has a store of its own below it. */
final class NamespacedStoreTest {
  private static final Key ROOT = Key.of("t/acme/");

  private final TestStore live =
      new TestStore(ScriptedLog::new, new Retention(1_000, 1 << 24), InstantSource.system());
  private final ScopedCallers callers = new ScopedCallers(live);
  private final Caller acme = callers.caller("acme", Role.WRITE, Scope.rootedAt(ROOT));
  private final KeyValueStore store = live.access().access().store(acme);

  NamespacedStoreTest() {
    for (String key : List.of("a", "t/acme", "t/acme/", "t/acme0", "z")) {
      put(live.store(), key, 0);
    }
  }

  @AfterEach
  void close() {
    live.close();
  }

  private static void put(KeyValueStore store, String key, long lease) {
    Command.Put put =
        new Command.Put(
            Key.of(key), Value.of("of " + key), Command.NO_DEADLINE, Precondition.NONE, lease);
    assertInstanceOf(WriteReply.Applied.class, store.put(put, null).join());
  }

  private static List<String> keys(List<KeyEntry> entries) {
    return entries.stream().map(entry -> entry.key().utf8()).toList();
  }

  private static PageReply.Page list(KeyValueStore store, KeyRange range) {
    return assertInstanceOf(
        PageReply.Page.class,
        store
            .scan(
                new PageQuery(
                    List.of(range), 0, false, 100, 1 << 20, ReadConsistency.LINEARIZABLE, true))
            .join());
  }

  @Test
  void keysBeginBehindTheRoot() {
    put(store, "b", 0);
    put(store, "c/d", 0);
    assertInstanceOf(
        ReadReply.Found.class,
        live.store().get(Key.of("t/acme/c/d"), ReadConsistency.LINEARIZABLE).join());
    assertEquals(List.of("b", "c/d"), keys(list(store, KeyRange.ALL).entries()));
    assertEquals(2, list(store, KeyRange.ALL).total());
    assertEquals(
        List.of("c/d"), keys(list(store, new KeyRange(Key.of("b"), false, null, true)).entries()));
    assertEquals(
        List.of("b"), keys(list(store, new KeyRange(null, true, Key.of("c/d"), false)).entries()));
    assertInstanceOf(
        ReadReply.NotFound.class, store.get(Key.of("a"), ReadConsistency.LINEARIZABLE).join());
  }

  @Test
  void deletingEverythingLeavesTheKeysOfOthers() {
    put(store, "b", 0);
    RangeDeletionReply.Done done =
        assertInstanceOf(
            RangeDeletionReply.Done.class,
            store.deleteRange(new RangeDeletion(List.of(KeyRange.ALL), 0, 1_000), null).join());
    assertEquals(List.of("b"), keys(done.previous()));
    assertEquals(5, live.machine().view().keys());
  }

  /** The longest keys of the store have no room for the root. */
  @Test
  void tooLongKeysAreRefusedAndBoundRanges() {
    Key longest = Key.wrap(new byte[Key.MAX_BYTES]);
    assertEquals(
        new WriteReply.Refused(Refusal.TOO_LARGE),
        store.delete(longest, Precondition.NONE, null).join());
    put(store, "b", 0);
    assertEquals(1, list(store, new KeyRange(longest, true, null, true)).total());
    assertEquals(0, list(store, new KeyRange(null, true, longest, true)).total());
    assertEquals(0, list(store, KeyRange.of(longest)).total());
  }

  @Test
  void leasesShowOnlyTheCallersKeys() {
    Leases.Held lease = done(store.leases().grant(Duration.ofMinutes(5), Leases.ANY_ID).join());
    put(store, "b", lease.id());
    assertEquals(List.of(Key.of("b")), done(store.leases().show(lease.id(), 9).join()).keys());
    assertEquals(lease.id(), done(store.leases().renew(lease.id()).join()).id());
    put(live.store(), "z", lease.id());
    assertEquals(List.of(Key.of("b")), done(store.leases().show(lease.id(), 9).join()).keys());
    assertInstanceOf(LeaseReply.Failed.class, store.leases().revoke(lease.id()).join());
  }

  private static <T> T done(LeaseReply<T> reply) {
    return switch (reply) {
      case LeaseReply.Done<T>(T result) -> result;
      case LeaseReply.Failed<T>(WriteReply why) -> throw new AssertionError(why);
    };
  }

  @Test
  void locksAreNamedBelowTheRoot() {
    Locks locks = live.access().access().locks(acme);
    Locks.Request request =
        new Locks.Request(
            Key.of("job"), Leases.ANY_ID, Duration.ofMinutes(5), Value.EMPTY, Duration.ZERO, false);
    LockReply.Done<Locks.Acquired> acquired = acquired(locks, request);
    String key = acquired.result().contender().key().utf8();
    assertEquals("job/", key.substring(0, 4));
    assertEquals(1, list(live.store(), KeyRange.of(Key.of("t/acme/" + key))).total());
    assertInstanceOf(LockReply.Taken.class, locks.acquire(request).reply().join());
  }

  private static LockReply.Done<Locks.Acquired> acquired(Locks locks, Locks.Request request) {
    if (locks.acquire(request).reply().join() instanceof LockReply.Done<Locks.Acquired> done) {
      return done;
    }
    throw new AssertionError("the lock is taken");
  }

  @Test
  void watchesReportTheCallersKeys() throws InterruptedException {
    put(store, "b", 0);
    BlockingQueue<WatchSignal> signals = new LinkedBlockingQueue<>();
    var _ =
        live.access()
            .access()
            .watches(acme)
            .open(
                new WatchQuery(KeyRange.ALL, Set.of(), 0, 0, true, Duration.ofHours(1)),
                new Watcher() {
                  @Override
                  public boolean isReady() {
                    return true;
                  }

                  @Override
                  public void next(WatchSignal signal) {
                    signals.add(signal);
                  }
                });
    assertInstanceOf(WatchSignal.Opened.class, next(signals));
    assertEquals(
        List.of("b"), keys(assertInstanceOf(WatchSignal.Initial.class, next(signals)).entries()));
    put(live.store(), "a", 0);
    var _ =
        live.store()
            .batch(
                List.of(
                    new Command.Delete(Key.of("z"), Precondition.NONE),
                    new Command.Delete(Key.of("t/acme/b"), Precondition.NONE)),
                null)
            .join();
    WatchSignal.Changed changed = assertInstanceOf(WatchSignal.Changed.class, next(signals));
    assertEquals(Key.of("b"), changed.shown().getFirst().key());
    assertEquals(List.of(1), changed.positions());
    assertNull(signals.poll());
  }

  private static WatchSignal next(BlockingQueue<WatchSignal> signals) throws InterruptedException {
    return Objects.requireNonNull(signals.poll(30, TimeUnit.SECONDS));
  }
}
