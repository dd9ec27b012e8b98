package io.raftkv.application.lock;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks.Contender;
import io.raftkv.application.api.lock.Locks.Queue;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyChange.Kind;
import java.time.Duration;
import java.util.Set;

/** A request that waits until a lock or an election has another first contender. */
final class LeaderChangeWaiter extends LockQueueWaiter<Queue> {
  private final Key name;
  private final long known;

  /** Creates the request. The caller knows the first contender with this revision. */
  LeaderChangeWaiter(
      KeyValueStore store,
      Watches watches,
      Scheduler scheduler,
      Key name,
      long known,
      Duration wait) {
    super(store, watches, scheduler, name, wait);
    this.name = name;
    this.known = known;
  }

  @Override
  void start() {
    readQueue();
  }

  @Override
  void seen(Queue queue) {
    Contender first = queue.first();
    if (isLate() || (first == null ? 0 : first.revision()) != known) {
      complete(new LockReply.Done<>(queue));
    } else if (first == null) {
      watch(KeyRange.prefix(LockQueueReader.prefix(name)), Set.of(Kind.PUT), queue.revision());
    } else {
      watch(KeyRange.of(first.key()), Set.of(), queue.revision());
    }
  }

  @Override
  void leave() {}
}
