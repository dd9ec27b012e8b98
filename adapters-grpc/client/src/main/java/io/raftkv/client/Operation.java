package io.raftkv.client;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** An operation of a transaction. Immutable. */
public sealed interface Operation {
  /**
   * A write of a key.
   *
   * @param timeToLive the time until the key expires; empty if it never expires
   * @param lease the lease with which the key ends; empty for none
   */
  record Put(
      ByteSequence key, ByteSequence value, Optional<Duration> timeToLive, OptionalLong lease)
      implements Operation {
    /** Refuses a time to live that no key can have. */
    public Put {
      timeToLive.ifPresent(TimesToLive::millis);
    }

    /** Creates a write without a lease. */
    public Put(ByteSequence key, ByteSequence value, Optional<Duration> timeToLive) {
      this(key, value, timeToLive, OptionalLong.empty());
    }
  }

  /** A deletion of a key, which need not exist. */
  record Delete(ByteSequence key) implements Operation {}

  /** A read of a key, after all writes of the transaction. */
  record Get(ByteSequence key) implements Operation {}

  /** Returns a write of a key that never expires. */
  static Operation put(String key, String value) {
    return put(ByteSequence.utf8(key), ByteSequence.utf8(value));
  }

  /** Returns a write of a key that never expires. */
  static Operation put(ByteSequence key, ByteSequence value) {
    return new Put(key, value, Optional.empty());
  }

  /**
   * Returns a write of a key that expires after a time.
   *
   * @throws IllegalArgumentException if the time to live is not positive
   */
  static Operation put(ByteSequence key, ByteSequence value, Duration timeToLive) {
    return new Put(key, value, Optional.of(timeToLive));
  }

  /** Returns a write of a key that ends with a {@linkplain Lease#id lease}. */
  static Operation put(String key, String value, long lease) {
    return put(ByteSequence.utf8(key), ByteSequence.utf8(value), lease);
  }

  /** Returns a write of a key that ends with a {@linkplain Lease#id lease}. */
  static Operation put(ByteSequence key, ByteSequence value, long lease) {
    return new Put(key, value, Optional.empty(), OptionalLong.of(lease));
  }

  /** Returns a deletion of a key. */
  static Operation delete(String key) {
    return delete(ByteSequence.utf8(key));
  }

  /** Returns a deletion of a key. */
  static Operation delete(ByteSequence key) {
    return new Delete(key);
  }

  /** Returns a read of a key, after all writes of the transaction. */
  static Operation get(String key) {
    return get(ByteSequence.utf8(key));
  }

  /** Returns a read of a key, after all writes of the transaction. */
  static Operation get(ByteSequence key) {
    return new Get(key);
  }
}
