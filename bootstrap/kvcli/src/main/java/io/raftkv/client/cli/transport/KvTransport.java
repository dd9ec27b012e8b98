package io.raftkv.client.cli.transport;

import io.raftkv.client.ByteSequence;
import io.raftkv.client.DeletedRange;
import io.raftkv.client.cli.io.CliException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Access to the keys of a store, over HTTP or gRPC. Each call blocks. A failed call throws a {@link
 * CliException} with the reason. Keys and prefixes are in the transport's {@link KeyEncoding}.
 */
public interface KvTransport extends AutoCloseable {
  /**
   * A value with its version and revision.
   *
   * @param version the version of the key, as {@code cas} expects it
   * @param revision the revision of the store that wrote the value
   */
  record Found(ByteSequence value, long version, long revision) {}

  /** Returns the store's time, or this machine's if the transport cannot ask for it. */
  default Instant now() {
    return Instant.now();
  }

  /** Makes the later writes belong to a change, and returns this transport. */
  KvTransport writing(CommandChange change);

  /** Makes later gets and lists read the keys as they were at this time. */
  void readAt(Instant time);

  /**
   * Returns the value of a key, or null if the key does not exist.
   *
   * @param stale whether the server may answer from its own state, which may be old
   * @param revision the revision of the store to read; 0 for the newest
   */
  @Nullable Found get(String key, boolean stale, long revision);

  /**
   * Writes a key.
   *
   * @param ttl the time to live in Go's notation, or null if the key never expires
   * @param lease the lease to attach the key to, in hexadecimal digits; null for none
   */
  void put(String key, byte[] value, @Nullable String ttl, @Nullable String lease);

  /** Removes a key, if it exists. */
  void delete(String key);

  /** Removes a key, and returns whether it existed. This needs the right to read the key. */
  boolean deleteExisting(String key);

  /** Deletes all keys with a prefix. An empty prefix deletes every key. */
  DeletedRange deletePrefix(String prefix);

  /**
   * The keys of a list, in ascending order.
   *
   * @param values the value of each key, in the same order; empty if only the keys were read
   * @param folders the folders, if the list is by folder
   * @param hasMore whether the limit has cut off further keys
   */
  record Listing(List<String> keys, List<Found> values, List<String> folders, boolean hasMore) {}

  /**
   * Returns keys in ascending order.
   *
   * @param limit the largest number of keys; all keys if it is not positive
   * @param stale whether the server may answer from its own state, which may be old
   * @param values whether to read the values as well
   */
  Listing list(String prefix, int limit, boolean stale, boolean values);

  /** Works as {@link #list}, but folds the keys that have the delimiter after the prefix. */
  default Listing list(String prefix, String delimiter, int limit, boolean stale, boolean values) {
    if (!delimiter.isEmpty()) {
      throw new CliException(CliException.USAGE, "--delimiter needs --protocol http");
    }
    return list(prefix, limit, stale, values);
  }

  /**
   * Writes a key if it has the expected version, and returns the new version. Version 0 means that
   * the key must not exist.
   */
  long compareAndSwap(String key, long expected, String value);

  /**
   * The remaining time to live of a key.
   *
   * @param fields the JSON fields that describe it, for programs
   * @param text the time in Go's notation, or null if the key never expires
   */
  record TimeLeft(Map<String, ?> fields, @Nullable String text) {}

  TimeLeft timeToLive(String key);

  /** Sets the time to live of a key, in Go's notation. {@code 0s} removes it. */
  TimeLeft setTimeToLive(String key, String ttl);

  @Override
  void close();

  /** Returns the exception for a key that has another version than expected. */
  static CliException mismatch(long current) {
    return new CliException(
        CliException.REFUSED, "version mismatch: the key is at version " + current);
  }
}
