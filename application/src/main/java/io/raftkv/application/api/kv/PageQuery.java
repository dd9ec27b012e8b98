package io.raftkv.application.api.kv;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.List;

/**
 * A query for one page of keys.
 *
 * @param ranges the ranges to scan, ascending and disjoint
 * @param revision the revision at which to read the keys; 0 for the current one
 * @param limit the greatest number of keys, at least 1
 * @param valueBytes the greatest total size of the values, in bytes. The first key is returned
 *     whatever its size. This limit is for scans whose values are sent.
 * @param counts whether to count all keys of the ranges, even those beyond the limits
 * @param atMillis the time at which to read the keys, in milliseconds since the epoch; 0 for none.
 *     It replaces the revision: each group finds its own
 * @param retained whether an admin may read a revision that clients have compacted, as at any time
 */
public record PageQuery(
    List<KeyRange> ranges,
    long revision,
    boolean reverse,
    int limit,
    long valueBytes,
    ReadConsistency consistency,
    boolean counts,
    long atMillis,
    boolean retained) {
  /** The revision of every read at a time. No store reaches it. */
  static final long BY_TIME = Long.MAX_VALUE;

  /** The most keys of a scan that is short enough for any thread. */
  public static final int FEW_KEYS = 1_000;

  public PageQuery {
    ranges = List.copyOf(ranges);
    revision = atMillis == 0 ? revision : BY_TIME;
  }

  /** Creates a query that obeys compactions, unless it has a time. */
  public PageQuery(
      List<KeyRange> ranges,
      long revision,
      boolean reverse,
      int limit,
      long valueBytes,
      ReadConsistency consistency,
      boolean counts,
      long atMillis) {
    this(ranges, revision, reverse, limit, valueBytes, consistency, counts, atMillis, false);
  }

  /** Creates a query without a time. */
  public PageQuery(
      List<KeyRange> ranges,
      long revision,
      boolean reverse,
      int limit,
      long valueBytes,
      ReadConsistency consistency,
      boolean counts) {
    this(ranges, revision, reverse, limit, valueBytes, consistency, counts, 0);
  }

  /** Creates a query that does not count. */
  public PageQuery(
      List<KeyRange> ranges,
      long revision,
      boolean reverse,
      int limit,
      long valueBytes,
      ReadConsistency consistency) {
    this(ranges, revision, reverse, limit, valueBytes, consistency, false);
  }

  /** Creates a query for one range at the current revision. */
  public PageQuery(
      KeyRange range, boolean reverse, int limit, long valueBytes, ReadConsistency consistency) {
    this(List.of(range), 0, reverse, limit, valueBytes, consistency);
  }

  /** Returns the same query for other ranges. */
  public PageQuery withRanges(List<KeyRange> others) {
    return new PageQuery(
        others, revision, reverse, limit, valueBytes, consistency, counts, atMillis, retained);
  }

  /** Returns the same query without a count. */
  public PageQuery withoutCount() {
    return new PageQuery(
        ranges, revision, reverse, limit, valueBytes, consistency, false, atMillis, retained);
  }

  /** Returns the same query with another consistency. */
  public PageQuery withConsistency(ReadConsistency other) {
    return new PageQuery(
        ranges, revision, reverse, limit, valueBytes, other, counts, atMillis, retained);
  }

  /** Returns the same query at a time, or this query for the time 0. */
  public PageQuery at(long millis) {
    return millis == 0
        ? this
        : new PageQuery(ranges, revision, reverse, limit, valueBytes, consistency, counts, millis);
  }

  /** Returns the same query, with or without an admin's access to compacted revisions. */
  public PageQuery withRetained(boolean wanted) {
    return new PageQuery(
        ranges, revision, reverse, limit, valueBytes, consistency, counts, atMillis, wanted);
  }

  /** Returns the ranges that are left to scan after this key. */
  public List<KeyRange> rangesAfter(Key last) {
    return ranges.stream()
        .map(range -> reverse ? range.to(last, false) : range.from(last, false))
        .filter(range -> !range.isEmpty())
        .toList();
  }
}
