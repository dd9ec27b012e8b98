package io.raftkv.client;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A key with its value. Immutable.
 *
 * @param value the value; also empty if the query asked for keys only
 * @param version the number of writes since the key was created, from 1
 * @param createRevision the revision of the store that created the key
 * @param modRevision the revision of the store that last wrote the key
 * @param timeToLive the time from the read until the key expires; empty if it never expires
 * @param lease the lease with which the key ends; empty if there is none
 */
public record Entry(
    ByteSequence key,
    ByteSequence value,
    long version,
    long createRevision,
    long modRevision,
    Optional<Duration> timeToLive,
    OptionalLong lease) {
  /** Creates an entry without a lease. */
  public Entry(
      ByteSequence key,
      ByteSequence value,
      long version,
      long createRevision,
      long modRevision,
      Optional<Duration> timeToLive) {
    this(key, value, version, createRevision, modRevision, timeToLive, OptionalLong.empty());
  }

  /** Returns the value as UTF-8 text. */
  public String utf8() {
    return value.utf8();
  }
}
