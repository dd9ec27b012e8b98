package io.raftkv.application.txn;

import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.OrderedTxnReply.Chosen;
import io.raftkv.application.api.kv.OrderedTxnReply.Result;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.TxnTree.Write;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the results of an ordered transaction that has been applied. Its reads are done now,
 * from history: a key that an earlier operation wrote is read at the transaction's revision, and
 * any other key at the revision before.
 */
public final class OrderedResults {
  /** The greatest number of keys to visit on a thread that others wait for. */
  private static final int VISITS_AT_ONCE = 10_000;

  private final @Nullable KeySpace keySpace; // null if the chosen operations have no reads
  private final int visitsAtMost;
  private final Limits limits;
  private final boolean isPreview; // the keys do not have the writes yet
  private final Outcome.OrderedTxnApplied applied;
  private final Iterator<Boolean> path;
  private final Iterator<Long> effects;

  /** The keys that the operations so far have written. */
  private final TreeMap<Key, Changed> changed = new TreeMap<>();

  /** The ranges that they have deleted. A valid transaction writes none of these keys. */
  private final List<KeyRange> deleted = new ArrayList<>();

  private long visited;
  private long values;
  private long bytes;

  private record Changed(@Nullable VersionedValue now) {}

  /**
   * The limits of the reads.
   *
   * @param bytes the most bytes of all reads
   * @param keys the most keys of all reads
   * @param pageBytes the size at which a range with a limit ends
   * @param pageKeys the number of keys at which a range with a limit ends
   */
  private record Limits(long bytes, int keys, long pageBytes, long pageKeys) {
    static Limits whole(long bytes, int keys) {
      return new Limits(bytes, keys, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Returns limits that give each read an equal part. */
    static Limits divided(OrderedTransaction transaction, long growthBytes, int keys) {
      long reads = Math.max(1, transaction.reads().count());
      long bytes = transaction.readBytes();
      return new Limits(Math.max(bytes, bytes + growthBytes), keys, bytes / reads, keys / reads);
    }
  }

  private OrderedResults(
      @Nullable KeySpace keySpace,
      Outcome.OrderedTxnApplied applied,
      int visitsAtMost,
      Limits limits,
      boolean isPreview) {
    this.keySpace = keySpace;
    this.visitsAtMost = visitsAtMost;
    this.limits = limits;
    this.isPreview = isPreview;
    this.applied = applied;
    this.path = applied.path().iterator();
    this.effects = isPreview ? Stream.generate(() -> 0L).iterator() : applied.effects().iterator();
  }

  /**
   * Collects the results as soon as this node can read them.
   *
   * @param whenApplied waits until this node has applied the transaction
   */
  public static CompletableFuture<OrderedTxnReply> reply(
      Supplier<CompletableFuture<ReadBarrier.Reached>> whenApplied,
      TxnReads reads,
      OrderedTransaction transaction,
      Outcome.OrderedTxnApplied applied,
      int keysMax,
      Executor pool) {
    if (!hasReads(transaction, applied.path().iterator())) {
      return CompletableFuture.completedFuture(withoutReads(transaction, applied));
    }
    boolean wrote = applied.before() < applied.revision();
    return whenApplied
        .get()
        .thenCompose(
            reached ->
                collect(
                    most ->
                        of(
                            transaction,
                            applied,
                            reads.keySpace(reached, applied.revision(), wrote),
                            most,
                            keysMax,
                            reads),
                    pool));
  }

  /**
   * Collects what the transaction would read if it were applied now. The reply is {@code Unread} if
   * that is too much, and null if there are more keys to visit.
   */
  static @Nullable OrderedTxnReply preview(
      OrderedTransaction transaction,
      Outcome.OrderedTxnApplied chosen,
      KeySpace keySpace,
      int visitsAtMost,
      int keysMax) {
    return within(
        transaction,
        0,
        keysMax,
        limits -> new OrderedResults(keySpace, chosen, visitsAtMost, limits, true));
  }

  /** Collects the results whole, or with shorter ranges if they are too large. */
  private static @Nullable OrderedTxnReply within(
      OrderedTransaction transaction,
      long growthBytes,
      int keysMax,
      Function<Limits, OrderedResults> create) {
    OrderedResults results = create.apply(Limits.whole(transaction.readBytes(), keysMax));
    Chosen chosen = results.chosen(transaction);
    if (results.isTooLarge()) {
      results = create.apply(Limits.divided(transaction, growthBytes, keysMax));
      chosen = results.chosen(transaction);
    }
    if (results.visited > results.visitsAtMost) {
      return null;
    }
    return results.isTooLarge()
        ? unread(results.applied, "they are more than a response may hold")
        : new OrderedTxnReply.Done(results.applied.revision(), chosen);
  }

  /** Collects results, but returns null if there are more keys to visit than the given number. */
  public interface Collection extends IntFunction<@Nullable OrderedTxnReply> {}

  /**
   * Collects results on the current thread, which may be the one that applies commands. If there
   * are many keys, the collection begins anew on another thread.
   */
  public static CompletableFuture<OrderedTxnReply> collect(Collection collection, Executor pool) {
    OrderedTxnReply soon = collection.apply(VISITS_AT_ONCE);
    return soon == null
        ? CompletableFuture.supplyAsync(
            () -> Objects.requireNonNull(collection.apply(Integer.MAX_VALUE)), pool)
        : CompletableFuture.completedFuture(soon);
  }

  /** Returns whether an operation on the chosen path needs the state for its result. */
  private static boolean hasReads(OrderedTransaction transaction, Iterator<Boolean> path) {
    for (Operation operation : transaction.chosen(path.next())) {
      if (operation instanceof Operation.Read
          || (operation instanceof Operation.Nested(var inner) && hasReads(inner, path))) {
        return true;
      }
    }
    return false;
  }

  private static OrderedTxnReply withoutReads(
      OrderedTransaction transaction, Outcome.OrderedTxnApplied applied) {
    return new OrderedTxnReply.Done(
        applied.revision(),
        new OrderedResults(null, applied, 0, Limits.whole(0, 0), false).chosen(transaction));
  }

  /**
   * Collects the results from a state that has applied the transaction.
   *
   * @param keySpace null if the keys cannot be read
   * @param visitsAtMost the greatest number of keys to visit in ranges
   * @param keysMax the most keys of the response
   * @return null if there are more keys to visit
   */
  public static @Nullable OrderedTxnReply of(
      OrderedTransaction transaction,
      Outcome.OrderedTxnApplied applied,
      @Nullable KeySpace keySpace,
      int visitsAtMost,
      int keysMax) {
    return of(transaction, applied, keySpace, visitsAtMost, keysMax, null);
  }

  /** Collects the results; {@code reads} is null unless {@link ReadPreview} has let them pass. */
  private static @Nullable OrderedTxnReply of(
      OrderedTransaction transaction,
      Outcome.OrderedTxnApplied applied,
      @Nullable KeySpace keySpace,
      int visitsAtMost,
      int keysMax,
      @Nullable TxnReads reads) {
    if (keySpace == null) {
      return hasReads(transaction, applied.path().iterator())
          ? unread(applied, "a read failed")
          : withoutReads(transaction, applied);
    }
    OrderedTxnReply reply =
        within(
            transaction,
            reads == null ? 0 : ReadPreview.GROWTH_BYTES,
            keysMax,
            limits -> new OrderedResults(keySpace, applied, visitsAtMost, limits, false));
    long before = applied.before();
    boolean isComplete =
        reads == null ? keySpace.floor() <= before : reads.isComplete(keySpace, before);
    return isComplete ? reply : unread(applied, "history no longer has them");
  }

  private static OrderedTxnReply unread(Outcome.OrderedTxnApplied applied, String reason) {
    return new OrderedTxnReply.Unread(applied.revision(), reason + "; read the keys again");
  }

  private boolean isTooLarge() {
    return (bytes > limits.bytes() && values > 1) || values > limits.keys();
  }

  private Chosen chosen(OrderedTransaction transaction) {
    boolean succeeded = path.next();
    List<Result> results = new ArrayList<>();
    for (Operation operation : transaction.chosen(succeeded)) {
      results.add(
          switch (operation) {
            case Operation.Nested(OrderedTransaction inner) -> new Result.Nested(chosen(inner));
            case Operation.Read read -> new Reading(read).run();
            case Operation.Write(Write.Delete(KeyRange range)) -> {
              deleted.add(range);
              yield new Result.Deleted(effects.next());
            }
            case Operation.Write(Write.Put put) -> written(put.put().key(), put.put().value());
            case Operation.Write(Write.Rewrite rewrite) -> written(rewrite.key(), rewrite.value());
          });
    }
    return new Chosen(succeeded, results);
  }

  private Result written(Key key, @Nullable Value value) {
    if (isPreview && value != null) {
      VersionedValue next =
          VersionedValue.copy(value, 0, 0, 0, Command.NO_DEADLINE, Command.NO_LEASE);
      changed.put(key, new Changed(next));
    } else if (keySpace != null) {
      VersionedValue newest = keySpace.newest(key);
      VersionedValue now = newest == null ? null : newest.at(applied.revision());
      changed.put(key, new Changed(now == null || now.isTombstone() ? null : now));
    }
    return new Result.Written(effects.next());
  }

  /** Passes the keys that the transaction found in the range to the visitor. */
  private void scan(KeyRange range, boolean reverse, Predicate<KeyEntry> visitor) {
    if (keySpace == null) {
      return;
    }
    Key sole = range.soleKey();
    if (sole == null) {
      keySpace.scan(range, applied.before(), reverse, visitor);
      return;
    }
    VersionedValue newest = keySpace.newest(sole);
    VersionedValue then = newest == null ? null : newest.at(applied.before());
    if (then != null && !then.isTombstone()) {
      var _ = visitor.test(new KeyEntry(sole, then));
    }
  }

  /** One read, which merges the keys that were changed before it with the others. */
  private final class Reading {
    private final Operation.Read read;
    private final Iterator<KeyEntry> written;
    private final List<KeyEntry> entries = new ArrayList<>();
    private @Nullable KeyEntry next;
    private boolean hasMore;
    private long total;
    private long ownBytes;

    Reading(Operation.Read read) {
      this.read = read;
      NavigableMap<Key, Changed> own =
          read.range().isEmpty() ? new TreeMap<>() : read.range().within(changed);
      this.written =
          (read.reverse() ? own.descendingMap() : own)
              .entrySet().stream()
                  .flatMap(entry -> existing(entry.getKey(), entry.getValue().now()))
                  .iterator();
    }

    private static Stream<KeyEntry> existing(Key key, @Nullable VersionedValue now) {
      return now == null ? Stream.empty() : Stream.of(new KeyEntry(key, now));
    }

    Result run() {
      KeyRanges gone = KeyRanges.of(deleted);
      advance();
      scan(
          read.range(),
          read.reverse(),
          found -> {
            if (!gone.isEmpty() && gone.contains(found.key())) {
              visited++;
              return isUnfinished();
            }
            takeBefore(found.key());
            return changed.containsKey(found.key()) ? isUnfinished() : take(found);
          });
      takeBefore(null);
      return new Result.Read(entries, hasMore, read.counts() ? total : 0);
    }

    /** Takes the written keys that come before this one; all of them for null. */
    private void takeBefore(@Nullable Key key) {
      while (next != null
          && isUnfinished()
          && (key == null || (next.key().compareTo(key) < 0) != read.reverse())) {
        var _ = take(next);
        advance();
      }
    }

    private void advance() {
      next = written.hasNext() ? written.next() : null;
    }

    /** Takes a key, and returns whether the read needs more. */
    private boolean take(KeyEntry entry) {
      visited++;
      total++;
      long size = (long) entry.key().size() + entry.versioned().value().size();
      if (!hasMore && entries.size() < read.limit() && !endsPage(size)) {
        entries.add(entry);
        values++;
        bytes += size;
        ownBytes += size;
      } else {
        hasMore = true;
      }
      return isUnfinished();
    }

    /** Returns whether the next key is left out. A read without a limit is never cut short. */
    private boolean endsPage(long size) {
      return read.limit() < Integer.MAX_VALUE
          && !entries.isEmpty()
          && (ownBytes + size > limits.pageBytes() || entries.size() >= limits.pageKeys());
    }

    private boolean isUnfinished() {
      return (read.counts() || !hasMore) && visited <= visitsAtMost && !isTooLarge();
    }
  }
}
