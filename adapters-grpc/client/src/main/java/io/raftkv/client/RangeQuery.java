package io.raftkv.client;

/** A query for a range of keys. Immutable: the methods that change a setting return a copy. */
public final class RangeQuery {
  /** The largest size of a page, in keys. */
  public static final int PAGE_SIZE_MAX = 10_000;

  private static final int PAGE_SIZE = 100;

  private final KeyRange range;
  private final int pageSize;
  private final boolean reverse;
  private final boolean keysOnly;
  private final boolean counting;
  private final ReadOptions reading;

  private RangeQuery(
      KeyRange range,
      int pageSize,
      boolean reverse,
      boolean keysOnly,
      boolean counting,
      ReadOptions reading) {
    this.range = range;
    this.pageSize = pageSize;
    this.reverse = reverse;
    this.keysOnly = keysOnly;
    this.counting = counting;
    this.reading = reading;
  }

  /**
   * Creates a query for the keys of a range and their values, in ascending order, in pages of 100.
   */
  public static RangeQuery of(KeyRange range) {
    return new RangeQuery(range, PAGE_SIZE, false, false, false, ReadOptions.DEFAULT);
  }

  /** Creates a query for the keys with this prefix and their values. */
  public static RangeQuery prefix(String prefix) {
    return of(KeyRange.prefix(prefix));
  }

  /**
   * Returns a copy with at most this many keys in a page. Large values make a page shorter.
   *
   * @throws IllegalArgumentException if the number is not from 1 to {@link #PAGE_SIZE_MAX}
   */
  public RangeQuery pageSize(int keys) {
    if (keys < 1 || keys > PAGE_SIZE_MAX) {
      throw new IllegalArgumentException(
          "pageSize: it is from 1 to " + PAGE_SIZE_MAX + ", not " + keys);
    }
    return new RangeQuery(range, keys, reverse, keysOnly, counting, reading);
  }

  /** Returns a copy that reads from the last key to the first. */
  public RangeQuery descending() {
    return new RangeQuery(range, pageSize, true, keysOnly, counting, reading);
  }

  /** Returns a copy that reads the keys without their values. */
  public RangeQuery keysOnly() {
    return new RangeQuery(range, pageSize, reverse, true, counting, reading);
  }

  /**
   * Returns a copy whose first page has the {@linkplain Page#total number} of all keys in the
   * range.
   */
  public RangeQuery counting() {
    return new RangeQuery(range, pageSize, reverse, keysOnly, true, reading);
  }

  /** Returns a copy that reads at another revision, or with another consistency. */
  public RangeQuery reading(ReadOptions options) {
    return new RangeQuery(range, pageSize, reverse, keysOnly, counting, options);
  }

  /**
   * Returns the query for the keys that follow the last key of a page, at the revision of the page.
   */
  RangeQuery after(ByteSequence last, long revision) {
    KeyRange rest =
        reverse
            ? KeyRange.between(range.start(), last)
            : KeyRange.between(new KeyRange.Single(last).end(), range.end());
    ReadOptions same = reading.atMillis() == 0 ? reading.atRevision(revision) : reading;
    return new RangeQuery(rest, pageSize, reverse, keysOnly, false, same);
  }

  /** Returns the range of keys. */
  public KeyRange range() {
    return range;
  }

  /** Returns the largest number of keys in a page. */
  public int pageSize() {
    return pageSize;
  }

  /** Returns whether the query reads from the last key to the first. */
  public boolean isDescending() {
    return reverse;
  }

  /** Returns whether the query leaves out the values. */
  public boolean isKeysOnly() {
    return keysOnly;
  }

  /** Returns whether the first page has the number of all keys. */
  public boolean isCounting() {
    return counting;
  }

  /** Returns the revision and the consistency of the read. */
  public ReadOptions reading() {
    return reading;
  }
}
