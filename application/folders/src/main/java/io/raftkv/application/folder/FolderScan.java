package io.raftkv.application.folder;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Reads one page of a key listing in which a folder stands for all its keys. It consists of short
 * scans, each of which begins behind the last folder. So the size of a folder does not matter.
 *
 * <p>The entry of a folder has the folder's name as its key, and no meaningful value. The work for
 * a page is bounded, so a page can be shorter than its limit although more entries follow.
 */
public final class FolderScan {
  private static final int SCANS_MAX = 1_000;
  private static final int SCAN_KEYS_MAX = 1_000;

  /** The most bytes of values in a scan. Values from a shard on other nodes are copied. */
  private static final long SCAN_BYTES = 1L << 20;

  private static final VersionedValue UNREAD =
      VersionedValue.copy(Value.EMPTY, 0, 0, 0, Command.NO_DEADLINE, Command.NO_LEASE);

  private final KeyValueStore store;
  private final Executor pool;
  private final Folders folders;
  private final PageQuery query;
  private final boolean values;
  private final boolean isInOneShard;

  private final List<KeyEntry> entries = new ArrayList<>();
  private long bytes;
  private int scans;

  /**
   * Creates the scan.
   *
   * @param query its {@link PageQuery#valueBytes} limit names and values together
   * @param values whether the entries of keys need their values and versions
   * @param isInOneShard whether one shard has all keys of the query. Only then can the page be read
   *     at one revision, and only then may the query name one
   */
  public FolderScan(
      KeyValueStore store,
      Folders folders,
      PageQuery query,
      boolean values,
      boolean isInOneShard,
      Executor pool) {
    this.store = store;
    this.pool = pool;
    this.folders = folders;
    this.query = query;
    this.values = values;
    this.isInOneShard = isInOneShard;
  }

  /** Reads the page. Call this method once. */
  public CompletableFuture<PageReply> run() {
    return scan(query.ranges(), query.revision(), query.consistency(), 2, query.counts())
        .thenComposeAsync(
            reply ->
                reply instanceof PageReply.Page first
                    ? add(first, first)
                    : CompletableFuture.completedFuture(reply),
            pool);
  }

  private CompletableFuture<PageReply> scan(
      List<KeyRange> ranges, long revision, ReadConsistency consistency, int keys, boolean counts) {
    scans++;
    return store.scan(
        new PageQuery(ranges, revision, query.reverse(), keys, SCAN_BYTES, consistency, counts)
            .at(query.atMillis())
            .withRetained(query.retained()));
  }

  private CompletableFuture<PageReply> add(PageReply.Page page, PageReply.Page first) {
    int before = entries.size();
    for (KeyEntry entry : page.entries()) {
      Key folder = folders.of(entry.key());
      if (!entries.isEmpty() && entries.getLast().key().equals(folder)) {
        continue;
      }
      if (entries.size() == query.limit() || (!entries.isEmpty() && bytes >= query.valueBytes())) {
        return end(first, true);
      }
      KeyEntry shown =
          folder == null && values
              ? entry
              : new KeyEntry(folder == null ? entry.key() : folder, UNREAD);
      entries.add(shown);
      bytes += (long) shown.key().size() + shown.versioned().value().size();
    }
    return page.hasMore() && scans < SCANS_MAX
        ? next(first, Math.min(2 * (entries.size() - before), SCAN_KEYS_MAX))
        : end(first, page.hasMore());
  }

  /** Scans on. Scans grow among plain keys, and stay short among large folders. */
  private CompletableFuture<PageReply> next(PageReply.Page first, int keys) {
    Key last = entries.getLast().key();
    List<KeyRange> rest =
        query.ranges().stream()
            .map(range -> folders.after(last, range, query.reverse()))
            .filter(range -> !range.isEmpty())
            .toList();
    if (rest.isEmpty()) {
      return end(first, false);
    }
    // A revision that has been read once needs no further barrier.
    return (isInOneShard
            ? scan(rest, first.storeRevision(), ReadConsistency.STALE, keys, false)
            : scan(rest, 0, query.consistency(), keys, false))
        .thenComposeAsync(
            reply ->
                switch (reply) {
                  case PageReply.Page page -> add(page, first);
                  // The history was compacted, or the keys have moved. The next page begins anew.
                  case ReadFailure.Compacted _, ReadFailure.NotYet _ -> end(first, true);
                  case ReadFailure failure -> CompletableFuture.completedFuture(failure);
                },
            pool);
  }

  private CompletableFuture<PageReply> end(PageReply.Page first, boolean hasMore) {
    return CompletableFuture.completedFuture(
        new PageReply.Page(
            entries, hasMore, first.storeRevision(), first.total(), first.currentRevision()));
  }
}
