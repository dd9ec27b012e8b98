package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.lock.KeyLocks;
import io.raftkv.application.namespace.Namespace;
import io.raftkv.application.shard.watch.ShardedWatches;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.testkit.time.RealTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Locks and elections at a node that lacks their shard. */
final class ShardLocksTest extends ShardsTestCase {
  private static final Key NAME = Key.of("n/job");

  private final Watches watches =
      new ShardedWatches(clientNode, clientNode.watching(), 1 << 20).under(() -> WatchPermit.FULL);
  private final Locks locks = new KeyLocks(store(), watches, RealTime.SCHEDULER);

  ShardLocksTest() {
    super(true);
  }

  private static CompletableFuture<LockReply<Locks.Acquired>> acquire(Locks at, Key name) {
    return at.acquire(
            new Locks.Request(
                name, Leases.ANY_ID, Duration.ofMinutes(10), Value.of("v"), Locks.UNLIMITED, false))
        .reply();
  }

  private static <T> T done(CompletableFuture<LockReply<T>> reply) {
    await("a reply", reply::isDone);
    if (reply.join() instanceof LockReply.Done<T>(T result)) {
      return result;
    }
    throw new AssertionError(reply.join());
  }

  @Test
  void contendersAndObserversWaitAcrossTransfers() throws Exception {
    long first = split(range("m", "p"));
    Locks.Contender holder = done(acquire(locks, NAME)).contender();
    var waiting = acquire(locks, NAME);
    var observing = locks.awaitChange(NAME, holder.revision(), Locks.UNLIMITED).reply();
    await("two contenders", () -> done(locks.show(NAME)).contenders().size() == 2);
    merge(split(range("n", "p")), first);
    var _ = split(range("m", "o"));
    assertFalse(waiting.isDone() || observing.isDone());

    assertTrue(done(locks.release(NAME, holder.lease(), holder.token())));
    Locks.Contender next = done(waiting).contender();
    assertTrue(next.token() > holder.token());
    assertEquals(next, done(observing).first());
  }

  @Test
  void aQueueInTwoShardsIsRefused() throws Exception {
    var _ = split(range("n/job/5", "p"));
    Namespace root = Namespace.of(Key.of("n/"));
    Locks rooted = new KeyLocks(root.over(store()), root.over(watches), RealTime.SCHEDULER);

    assertEquals(LockReply.divided(), acquire(locks, NAME).join());
    assertEquals(LockReply.divided(), acquire(rooted, Key.of("job")).join());
    assertEquals(
        LockReply.divided(), locks.proclaim(NAME, 1, Locks.ANY_TOKEN, Value.of("v")).join());
    assertTrue(done(acquire(rooted, Key.of("other"))).contender().token() > 0);
  }

  private static List<String> names(Locks.Listing page) {
    return page.locks().stream().map(lock -> lock.name().utf8()).toList();
  }

  @Test
  void theListHasTheUndividedQueuesOfAllShards() throws Exception {
    for (String name : List.of("a", "n/job", "o", "z")) {
      var _ = done(acquire(locks, Key.of(name)));
    }
    var _ = split(range("n/job/5", "p"));

    assertEquals(List.of("a", "o", "z"), names(done(locks.list(new byte[0], null, 10))));
  }

  private static PageQuery ofOneKey(PageQuery query) {
    return new PageQuery(query.ranges(), query.revision(), false, 1, 1, query.consistency());
  }

  @Test
  void theSearchForLocksEndsAfterBoundedWork() {
    store()
        .batch(
            IntStream.range(0, 300)
                .<Command.Change>mapToObj(
                    i -> new Command.Put(Key.of("k" + i), Value.EMPTY, 0, Precondition.NONE))
                .toList(),
            null)
        .join();
    Locks slow =
        new KeyLocks(
            scanning(query -> store().scan(ofOneKey(query)).join()), watches, RealTime.SCHEDULER);
    var _ = done(acquire(locks, NAME));

    Locks.Listing first = done(slow.list(new byte[0], null, 10));
    assertEquals(List.of(), names(first));
    Locks.Listing last = done(slow.list(new byte[0], first.next(), 10));
    assertEquals(List.of("n/job"), names(last));
    assertNull(last.next());
  }
}
