package io.raftkv.application.lock;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.lock.Locks.Contender;
import io.raftkv.application.api.lock.Locks.Queue;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.LockKeys;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads the queue of contenders for one lock or election. */
final class LockQueueReader {
  /** The most keys that one thread visits without a break for other work. */
  private static final int PAGE_KEYS = 1_000;

  private static final Comparator<Contender> ORDER =
      Comparator.comparingLong(Contender::token).thenComparing(Contender::key);

  private final KeyValueStore store;
  private final Scheduler scheduler;
  private final Key name;
  private final byte[] prefix;
  private final List<KeyRange> ranges;

  LockQueueReader(KeyValueStore store, Key name, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.store = store;
    this.name = name;
    this.prefix = prefix(name);
    // The keys of other names, and of data below this name, are left out where that is cheap.
    this.ranges = List.of(between('-', '-'), between('1', '9'), between('a', 'f'));
  }

  /** Returns the range from the first possible contender to the last. */
  KeyRange span() {
    return between('-', 'f');
  }

  /** Returns the beginning of the keys of all contenders. */
  static byte[] prefix(Key name) {
    return joined(name.toByteArray(), "/");
  }

  /** Returns the name for which a key contends, or null if it is an ordinary key. */
  static @Nullable Key nameOf(KeyEntry entry) {
    long lease = entry.versioned().lease();
    return LockKeys.isContender(entry.key(), lease)
        ? Key.wrap(entry.key().copyOf(entry.key().size() - 1 - Long.toString(lease, 16).length()))
        : null;
  }

  private static byte[] joined(byte[] start, String end) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(start);
    bytes.writeBytes(end.getBytes(StandardCharsets.US_ASCII));
    return bytes.toByteArray();
  }

  private KeyRange between(char first, char last) {
    return new KeyRange(
        Key.wrap(joined(prefix, String.valueOf(first))),
        true,
        Key.wrap(joined(prefix, String.valueOf((char) (last + 1)))),
        false);
  }

  /** The result of a reading. */
  sealed interface Reading {
    record Read(Queue queue) implements Reading {}

    record Failed(ReadFailure why) implements Reading {}
  }

  /** Reads the queue after everything that was acknowledged before the call. */
  CompletableFuture<Reading> read() {
    return read(ranges, 0, new ArrayList<>());
  }

  private CompletableFuture<Reading> read(
      List<KeyRange> left, long revision, List<Contender> found) {
    // Later pages need no barrier: this node has applied their revision already.
    ReadConsistency consistency =
        revision == 0 ? ReadConsistency.LINEARIZABLE : ReadConsistency.STALE;
    return store
        .scan(new PageQuery(left, revision, false, PAGE_KEYS, Long.MAX_VALUE, consistency))
        .thenCompose(
            reply ->
                switch (reply) {
                  case PageReply.Page page -> next(left, page, found);
                  case ReadFailure why ->
                      CompletableFuture.completedFuture(new Reading.Failed(why));
                });
  }

  private CompletableFuture<Reading> next(
      List<KeyRange> left, PageReply.Page page, List<Contender> found) {
    page.entries().forEach(entry -> addContender(entry, found));
    if (page.hasMore()) {
      Key last = page.entries().getLast().key();
      List<KeyRange> rest =
          left.stream()
              .map(range -> range.from(last, false))
              .filter(range -> !range.isEmpty())
              .toList();
      return CompletableFuture.supplyAsync(() -> rest, scheduler.pool())
          .thenCompose(ranges -> read(ranges, page.storeRevision(), found));
    }
    found.sort(ORDER);
    Reading read = new Reading.Read(new Queue(page.storeRevision(), found));
    if (!found.isEmpty()
        && found.getFirst().value() instanceof StoredValue value
        && value.peek() == null) {
      // Responses show the holder's value. If it is damaged, only those responses fail.
      return CompletableFuture.runAsync(() -> value.cache(value.unsafeArray()), scheduler.disk())
          .handle((_, _) -> read);
    }
    return CompletableFuture.completedFuture(read);
  }

  private void addContender(KeyEntry entry, List<Contender> found) {
    if (name.equals(nameOf(entry))) {
      VersionedValue versioned = entry.versioned();
      found.add(
          new Contender(
              entry.key(),
              versioned.lease(),
              versioned.createRevision(),
              versioned.modRevision(),
              versioned.value()));
    }
  }
}
