package io.raftkv.client;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A page of a range. Immutable.
 *
 * @param revision the revision of the store that the entries show, on this page and the next ones.
 *     Over several shards, it is that of the last entry's shard
 * @param entries the entries, in the order of the query
 * @param next the query for the next page; empty on the last page
 * @param total the number of keys in the range of the query; empty unless the query is {@linkplain
 *     RangeQuery#counting counting}
 */
public record Page(
    long revision, List<Entry> entries, Optional<RangeQuery> next, OptionalLong total) {
  /** Copies the list. */
  public Page {
    entries = List.copyOf(entries);
  }

  /** Creates a page without a total. */
  public Page(long revision, List<Entry> entries, Optional<RangeQuery> next) {
    this(revision, entries, next, OptionalLong.empty());
  }

  /** Returns whether another page follows. */
  public boolean hasMore() {
    return next.isPresent();
  }
}
