package io.raftkv.application.lock;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.lock.Locks.Contender;
import io.raftkv.application.api.lock.Locks.Listing;
import io.raftkv.application.api.lock.Locks.NamedQueue;
import io.raftkv.application.api.lock.Locks.Queue;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The search for one page of locks. The store has no index of locks, so the search scans keys for
 * contenders, and then reads the queue of each name that it finds.
 */
final class LockSearch {
  private static final int SCAN_KEYS = 10_000;

  /** The most bytes of values in a scan. Values from a shard on other nodes are copied. */
  private static final long SCAN_BYTES = 1L << 20;

  private static final int SCANS_MAX = 250;
  private static final int KEYS_MAX = 250_000;
  private static final int QUEUES_MAX = 1_000;

  /** The size of names and contenders at which a page is full. */
  private static final long PAGE_BYTES = 2L << 20;

  /** The memory of a contender, without its key and value. */
  private static final int CONTENDER_BYTES = 256;

  private final KeyValueStore store;
  private final Executor pool;
  private final Locks locks;
  private final byte[] prefix;
  private final @Nullable Key after;
  private final int limit;

  private final Set<Key> names = new HashSet<>(); // whose queues were read
  private final List<NamedQueue> found = new ArrayList<>();
  private @Nullable Key position;
  private int scans;
  private int scannedKeys;
  private long bytes;

  LockSearch(
      KeyValueStore store,
      Locks locks,
      byte[] prefix,
      @Nullable Key after,
      int limit,
      Executor pool) {
    this.pool = pool;
    this.store = store;
    this.locks = locks;
    this.prefix = prefix.clone();
    this.after = after;
    this.limit = limit;
    this.position = after;
  }

  /** Searches the keys after the position. */
  CompletableFuture<LockReply<Listing>> scan() {
    KeyRange all = KeyRange.prefix(prefix);
    KeyRange rest = position == null ? all : all.from(position, false);
    if (scans++ == SCANS_MAX || scannedKeys >= KEYS_MAX) {
      return end(position);
    }
    int keys = Math.min(SCAN_KEYS, KEYS_MAX - scannedKeys);
    return store
        .scan(new PageQuery(rest, false, keys, SCAN_BYTES, ReadConsistency.LINEARIZABLE))
        .thenComposeAsync(
            reply ->
                switch (reply) {
                  case PageReply.Page page -> visit(page.entries().iterator(), page.hasMore());
                  case ReadFailure why -> CompletableFuture.completedFuture(KeyLocks.failed(why));
                },
            pool);
  }

  private CompletableFuture<LockReply<Listing>> visit(Iterator<KeyEntry> keys, boolean hasMore) {
    while (keys.hasNext()) {
      KeyEntry entry = keys.next();
      scannedKeys++;
      Key name = LockQueueReader.nameOf(entry);
      boolean isNew = name != null && name.startsWith(prefix) && !names.contains(name);
      if (name != null && isNew && isFull()) {
        // The next page begins before the whole queue, whose contenders may change until then.
        Key start = Key.wrap(LockQueueReader.prefix(name));
        return end(position != null && position.compareTo(start) > 0 ? position : start);
      }
      position = entry.key();
      if (name != null && isNew) {
        return read(name, keys, hasMore);
      }
    }
    return hasMore ? scan() : end(null);
  }

  private boolean isFull() {
    return found.size() == limit || names.size() == QUEUES_MAX || bytes >= PAGE_BYTES;
  }

  private CompletableFuture<LockReply<Listing>> read(
      Key name, Iterator<KeyEntry> keys, boolean hasMore) {
    names.add(name);
    bytes += name.size();
    return locks
        .show(name)
        .thenComposeAsync(
            reply -> {
              if (reply instanceof LockReply.Failed<Queue>(var why)) {
                return CompletableFuture.completedFuture(new LockReply.Failed<>(why));
              }
              // A queue that a split key divides has no holder, and is left out.
              if (reply instanceof LockReply.Done<Queue>(Queue queue)) {
                add(name, queue);
              }
              return visit(keys, hasMore);
            },
            pool);
  }

  private void add(Key name, Queue queue) {
    if (queue.first() == null || queue.contenders().stream().anyMatch(this::isOfEarlierPage)) {
      return;
    }
    found.add(new NamedQueue(name, queue));
    for (Contender contender : queue.contenders()) {
      bytes += CONTENDER_BYTES + (long) contender.key().size() + contender.value().size();
    }
  }

  /** The keys of the lock {@code a} can lie on both sides of those of the lock {@code a/b}. */
  private boolean isOfEarlierPage(Contender contender) {
    return after != null && contender.key().compareTo(after) <= 0;
  }

  private CompletableFuture<LockReply<Listing>> end(@Nullable Key next) {
    return CompletableFuture.completedFuture(new LockReply.Done<>(new Listing(found, next)));
  }
}
