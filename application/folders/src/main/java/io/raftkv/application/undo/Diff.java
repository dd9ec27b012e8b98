package io.raftkv.application.undo;

import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.plan.Cursor;
import io.raftkv.application.plan.Difference;
import io.raftkv.application.plan.KeyRules;
import io.raftkv.application.plan.Reads;
import io.raftkv.application.plan.Steps;
import io.raftkv.application.plan.Target;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a range as they were at a time or revision. A page merges a scan of the past with one
 * of the present. Its work is bounded, so it can be empty although more differences follow.
 */
public final class Diff implements Target {
  /** The most keys of a page that is divided into steps. Larger pages read fewer blocks twice. */
  private static final int PLAN_KEYS_MAX = 8_000;

  private final KeyRange range;
  private final long revision;
  private final long atMillis;
  private final boolean keepsCreated;
  private int keysMax = Reads.KEYS_MAX;
  private int bytesMax = Reads.BYTES_MAX;
  private @Nullable Key last; // of the previous page, and then of this one

  /**
   * Creates the target.
   *
   * @param atMillis the time; 0 for the revision
   * @param keepsCreated whether the keys stay that were created since, also anew after a deletion
   */
  public Diff(Cursor from, KeyRange range, long revision, long atMillis, boolean keepsCreated) {
    this.last = from.key();
    this.range = last == null ? range : range.from(last, false);
    this.revision = revision;
    this.atMillis = atMillis;
    this.keepsCreated = keepsCreated;
  }

  /** Allows a page that is larger than one step, and returns this object. */
  public Diff inSeveralSteps() {
    keysMax = PLAN_KEYS_MAX;
    bytesMax = Steps.ATOMIC_BYTES_MAX;
    return this;
  }

  private PageQuery query(KeyRange keys, long at) {
    return new PageQuery(List.of(keys), at, false, keysMax, bytesMax, ReadConsistency.LINEARIZABLE);
  }

  @Override
  public CompletableFuture<List<List<Difference>>> compare(Reads reads, KeyRules rules) {
    return reads
        .scan(query(range, revision).at(atMillis).withRetained(true))
        .thenCompose(
            old -> {
              KeyRange covered =
                  old.hasMore() ? range.to(old.entries().getLast().key(), true) : range;
              return reads.scan(query(covered, 0)).thenApply(now -> merge(old, now));
            })
        .thenCompose(found -> rules.apply(found, KeyRules.Job.FOLDER))
        .thenApply(all -> all.stream().map(List::of).toList());
  }

  private List<Difference> merge(PageReply.Page oldPage, PageReply.Page nowPage) {
    Deque<KeyEntry> olds = new ArrayDeque<>(oldPage.entries());
    Deque<KeyEntry> nows = new ArrayDeque<>(nowPage.entries());
    List<Difference> found = new ArrayList<>();
    long bytes = 0;
    // Beyond the end of an incomplete scan, nothing says whether a key exists now.
    while (!nows.isEmpty() || (!olds.isEmpty() && !nowPage.hasMore())) {
      boolean isOldFirst =
          nows.isEmpty()
              || (!olds.isEmpty() && olds.element().key().compareTo(nows.element().key()) < 0);
      Key key = (isOldFirst ? olds : nows).element().key();
      VersionedValue old = take(olds, key);
      VersionedValue now = take(nows, key);
      if (differ(old, now)) {
        bytes += key.size() + Difference.sizeOf(old);
        if (found.size() == keysMax || (bytes > bytesMax && !found.isEmpty())) {
          return found;
        }
        found.add(Difference.of(key, old, now));
      }
      last = key;
    }
    last = oldPage.hasMore() || nowPage.hasMore() ? last : null;
    return found;
  }

  private static @Nullable VersionedValue take(Deque<KeyEntry> entries, Key key) {
    return !entries.isEmpty() && entries.element().key().equals(key)
        ? entries.remove().versioned()
        : null;
  }

  private boolean differ(@Nullable VersionedValue old, @Nullable VersionedValue now) {
    if (now == null) {
      return true;
    }
    if (old == null || now.createRevision() != old.createRevision()) {
      return !keepsCreated && !Difference.areAlike(old, now);
    }
    return old.modRevision() != now.modRevision() && !Difference.areAlike(old, now);
  }

  @Override
  public Mode mode() {
    return Mode.EACH_KEY;
  }

  @Override
  public boolean hasMore() {
    return last != null;
  }

  @Override
  public void save(Cursor next) {
    next.add(last);
  }
}
