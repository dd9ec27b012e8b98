package io.raftkv.application.undo;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One page of the differences between past keys and the present ones. It merges a scan of each
 * state. The work for a page is bounded, so a page can be empty although more differences follow.
 */
public final class Diff {
  /** The most differences in a page. */
  public static final int KEYS_MAX = 500;

  /** The most bytes of keys and old values in a page, unless it has only one difference. */
  public static final int BYTES_MAX = 256 << 10;

  private final KeyValueStore store;
  private final Executor worker;

  /** The result of a comparison. */
  public sealed interface Reply {}

  /**
   * The differences in ascending order.
   *
   * @param last the key after which the next page begins; null on the last page
   */
  public record Page(List<Difference> differences, @Nullable Key last) implements Reply {
    /** Returns the page without the keys that were created since, also anew after a deletion. */
    public Page withoutCreated() {
      return new Page(differences.stream().filter(each -> !each.isCreated()).toList(), last);
    }
  }

  /** One of the two states could not be read. */
  public record Failed(ReadFailure why) implements Reply {}

  /**
   * A key whose value, lease or deadline differs. A version is null if the key is absent.
   *
   * @param obstacle why the old version cannot come back, as far as that is known in advance
   */
  public record Difference(
      Key key,
      @Nullable VersionedValue old,
      @Nullable VersionedValue now,
      @Nullable Obstacle obstacle) {
    private boolean isCreated() {
      return old == null || (now != null && now.createRevision() != old.createRevision());
    }
  }

  /** Creates a comparison. The worker may have to wait for values on disk. */
  public Diff(KeyValueStore store, Executor worker) {
    this.store = store;
    this.worker = worker;
  }

  /** Compares the first keys of the range with those at a time or, if that is 0, at a revision. */
  public CompletableFuture<Reply> page(KeyRange range, long revision, long atMillis) {
    return store
        .scan(query(range, revision).at(atMillis).withRetained(true))
        .thenCompose(
            reply ->
                switch (reply) {
                  case PageReply.Page old -> compareWithPresent(range, old);
                  case ReadFailure why -> CompletableFuture.completedFuture(new Failed(why));
                });
  }

  private CompletableFuture<Reply> compareWithPresent(KeyRange range, PageReply.Page old) {
    KeyRange covered = old.hasMore() ? range.to(old.entries().getLast().key(), true) : range;
    return store
        .scan(query(covered, 0))
        .thenComposeAsync(
            reply ->
                switch (reply) {
                  case PageReply.Page now -> {
                    Page page = merge(old, now);
                    yield withObstacles(page.differences())
                        .<Reply>thenApply(all -> new Page(all, page.last()));
                  }
                  case ReadFailure why -> CompletableFuture.completedFuture(new Failed(why));
                },
            worker);
  }

  private static PageQuery query(KeyRange range, long revision) {
    return new PageQuery(
        List.of(range), revision, false, KEYS_MAX, BYTES_MAX, ReadConsistency.LINEARIZABLE);
  }

  private static Page merge(PageReply.Page oldPage, PageReply.Page nowPage) {
    Deque<KeyEntry> olds = new ArrayDeque<>(oldPage.entries());
    Deque<KeyEntry> nows = new ArrayDeque<>(nowPage.entries());
    List<Difference> found = new ArrayList<>();
    long bytes = 0;
    Key last = null;
    // Beyond the end of an incomplete scan, nothing says whether a key exists now.
    while (!nows.isEmpty() || (!olds.isEmpty() && !nowPage.hasMore())) {
      boolean isOldFirst =
          nows.isEmpty()
              || (!olds.isEmpty() && olds.element().key().compareTo(nows.element().key()) < 0);
      Key key = (isOldFirst ? olds : nows).element().key();
      VersionedValue old = take(olds, key);
      VersionedValue now = take(nows, key);
      if (old == null || now == null || differ(old, now)) {
        bytes += key.size() + (old == null ? 0L : old.value().size());
        if (found.size() == KEYS_MAX || (bytes > BYTES_MAX && !found.isEmpty())) {
          return new Page(found, last);
        }
        found.add(new Difference(key, old, now, null));
      }
      last = key;
    }
    return new Page(found, oldPage.hasMore() || nowPage.hasMore() ? last : null);
  }

  private static @Nullable VersionedValue take(Deque<KeyEntry> entries, Key key) {
    return !entries.isEmpty() && entries.element().key().equals(key)
        ? entries.remove().versioned()
        : null;
  }

  private static boolean differ(VersionedValue old, VersionedValue now) {
    return old.modRevision() != now.modRevision() && !hasSameContent(old, now);
  }

  /** Revisions do not count: they differ between shards, and after an earlier undo. */
  static boolean areAlike(@Nullable VersionedValue one, @Nullable VersionedValue other) {
    return (one == null || other == null) ? Objects.equals(one, other) : hasSameContent(one, other);
  }

  private static boolean hasSameContent(VersionedValue one, VersionedValue other) {
    return one.lease() == other.lease()
        && one.deadlineMillis() == other.deadlineMillis()
        && one.value().equals(other.value());
  }

  /** Adds the obstacles that the old versions have. */
  CompletableFuture<List<Difference>> withObstacles(List<Difference> differences) {
    Map<Long, CompletableFuture<Boolean>> ended = new HashMap<>();
    List<CompletableFuture<Difference>> all =
        differences.stream().map(each -> withObstacle(each, ended)).toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
  }

  private CompletableFuture<Difference> withObstacle(
      Difference plain, Map<Long, CompletableFuture<Boolean>> ended) {
    VersionedValue old = plain.obstacle() == null ? plain.old() : null;
    if (old != null && store.deadlines().isOver(old.deadlineMillis())) {
      return CompletableFuture.completedFuture(
          new Difference(plain.key(), old, plain.now(), Obstacle.EXPIRED));
    }
    if (old == null || old.lease() == Command.NO_LEASE) {
      return CompletableFuture.completedFuture(plain);
    }
    return ended
        .computeIfAbsent(old.lease(), this::hasEnded)
        .thenApply(
            isEnded ->
                isEnded
                    ? new Difference(plain.key(), old, plain.now(), Obstacle.LEASE_ENDED)
                    : plain);
  }

  private CompletableFuture<Boolean> hasEnded(long lease) {
    return store
        .leases()
        .show(lease, 0)
        .thenApply(
            reply ->
                reply instanceof LeaseReply.Failed<?>(WriteReply.Applied(Outcome.LeaseNotFound _)));
  }
}
