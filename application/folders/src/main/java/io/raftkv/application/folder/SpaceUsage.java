package io.raftkv.application.folder;

import io.raftkv.domain.key.Key;
import java.util.List;

/**
 * The space that the keys below a prefix take. Immutable.
 *
 * @param entries the largest folders and keys directly below the prefix, with their history
 * @param rest the part of the total that no entry has
 * @param largestKeys the largest existing keys at any depth, without their history
 */
public record SpaceUsage(Amount total, List<Entry> entries, Amount rest, List<Entry> largestKeys) {
  public SpaceUsage {
    entries = List.copyOf(entries);
    largestKeys = List.copyOf(largestKeys);
  }

  /** The numbers of keys and of old versions, each with the bytes of their names and values. */
  public record Amount(long keys, long bytes, long versions, long historyBytes) {
    public static final Amount NONE = new Amount(0, 0, 0, 0);

    Amount plus(Amount other) {
      return new Amount(
          keys + other.keys,
          bytes + other.bytes,
          versions + other.versions,
          historyBytes + other.historyBytes);
    }

    Amount minus(Amount other) {
      return new Amount(
          keys - other.keys,
          bytes - other.bytes,
          versions - other.versions,
          historyBytes - other.historyBytes);
    }
  }

  /** A name with its amount. */
  public record Entry(Key name, Kind kind, Amount amount) {}

  /** The meaning of a name. */
  public enum Kind {
    KEY,
    FOLDER,
    /** The beginning of one or more long names. */
    TRUNCATED
  }
}
