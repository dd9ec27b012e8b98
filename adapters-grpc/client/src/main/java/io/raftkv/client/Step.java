package io.raftkv.client;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** A step of an {@link OrderedTransaction}. Immutable. */
public sealed interface Step {
  /**
   * A write of a key. A write that keeps something needs the key to exist. Otherwise the whole
   * transaction fails with {@code key_not_found}.
   *
   * @param value the new value; empty to keep the value
   * @param lifetime the new limits of the key's life; empty to keep them
   */
  record Put(ByteSequence key, Optional<ByteSequence> value, Optional<Lifetime> lifetime)
      implements Step {}

  /**
   * The limits of a key's life. The key ends with whichever ends first.
   *
   * @param timeToLive the time until the key expires; empty if it never expires
   * @param lease the lease with which the key ends; empty for none
   */
  record Lifetime(Optional<Duration> timeToLive, OptionalLong lease) {
    private static final Lifetime ENDLESS = new Lifetime(Optional.empty(), OptionalLong.empty());

    /** Refuses a time to live that no key can have. */
    public Lifetime {
      timeToLive.ifPresent(TimesToLive::millis);
    }

    private static Lifetime of(Duration timeToLive) {
      return new Lifetime(Optional.of(timeToLive), OptionalLong.empty());
    }

    private static Lifetime of(long lease) {
      return new Lifetime(Optional.empty(), OptionalLong.of(lease));
    }
  }

  /** A deletion of all keys of a range. */
  record Delete(KeyRange range) implements Step {}

  /**
   * A read of a range. The methods that change a setting return a copy.
   *
   * @param limit the largest number of keys to return, from 1 to 10,000
   * @param reverse whether to read from the last key to the first
   * @param counts whether to count all keys of the range, even those beyond the limit
   */
  record Read(KeyRange range, int limit, boolean reverse, boolean counts) implements Step {
    /** Refuses a limit that servers refuse. */
    public Read {
      if (limit < 1 || limit > RangeQuery.PAGE_SIZE_MAX) {
        throw new IllegalArgumentException(
            "limit: it is from 1 to " + RangeQuery.PAGE_SIZE_MAX + ", not " + limit);
      }
    }

    /** Returns a copy that returns at most this many keys. */
    public Read limit(int keys) {
      return new Read(range, keys, reverse, counts);
    }

    /** Returns a copy that reads from the last key to the first. */
    public Read descending() {
      return new Read(range, limit, true, counts);
    }

    /** Returns a copy that also counts all keys of the range. */
    public Read counting() {
      return new Read(range, limit, reverse, true);
    }
  }

  /** A transaction within the transaction. */
  record Nested(OrderedTransaction transaction) implements Step {}

  /** Returns a write of a key that never expires. */
  static Step put(String key, String value) {
    return put(ByteSequence.utf8(key), ByteSequence.utf8(value));
  }

  /** Returns a write of a key that never expires. */
  static Step put(ByteSequence key, ByteSequence value) {
    return new Put(key, Optional.of(value), Optional.of(Lifetime.ENDLESS));
  }

  /**
   * Returns a write of a key that expires after a time.
   *
   * @throws IllegalArgumentException if the time to live is not positive
   */
  static Step put(ByteSequence key, ByteSequence value, Duration timeToLive) {
    return new Put(key, Optional.of(value), Optional.of(Lifetime.of(timeToLive)));
  }

  /** Returns a write of a key that ends with a {@linkplain Lease#id lease}. */
  static Step put(String key, String value, long lease) {
    return put(ByteSequence.utf8(key), ByteSequence.utf8(value), lease);
  }

  /** Returns a write of a key that ends with a {@linkplain Lease#id lease}. */
  static Step put(ByteSequence key, ByteSequence value, long lease) {
    return new Put(key, Optional.of(value), Optional.of(Lifetime.of(lease)));
  }

  /** Returns a write that replaces only the value. The key keeps its time to live and its lease. */
  static Step putValue(String key, String value) {
    return putValue(ByteSequence.utf8(key), ByteSequence.utf8(value));
  }

  /** Returns a write that replaces only the value. The key keeps its time to live and its lease. */
  static Step putValue(ByteSequence key, ByteSequence value) {
    return new Put(key, Optional.of(value), Optional.empty());
  }

  /** Returns a write that attaches a key to a {@linkplain Lease#id lease}, and keeps the value. */
  static Step putLease(ByteSequence key, long lease) {
    return new Put(key, Optional.empty(), Optional.of(Lifetime.of(lease)));
  }

  /**
   * Returns a write that replaces only the time to live, and keeps the value.
   *
   * @throws IllegalArgumentException if the time to live is not positive
   */
  static Step putTimeToLive(ByteSequence key, Duration timeToLive) {
    return new Put(key, Optional.empty(), Optional.of(Lifetime.of(timeToLive)));
  }

  /** Returns a deletion of a key, which need not exist. */
  static Step delete(String key) {
    return delete(KeyRange.key(key));
  }

  /** Returns a deletion of all keys of a range. */
  static Step delete(KeyRange range) {
    return new Delete(range);
  }

  /** Returns a read of a key. */
  static Read read(String key) {
    return read(KeyRange.key(key));
  }

  /** Returns a read of the first 100 keys of a range. */
  static Read read(KeyRange range) {
    return new Read(range, 100, false, false);
  }

  /** Returns a transaction within the transaction. */
  static Step run(OrderedTransaction transaction) {
    return new Nested(transaction);
  }
}
