package io.raftkv.adapters.storage.wal;

/**
 * The settings of a write-ahead log.
 *
 * @param segmentBytes the size of a segment; a larger entry gets a segment of its own size
 * @param syncOnWrite whether each batch is synced before it is acknowledged; if not, a power loss
 *     can lose acknowledged writes
 * @param snapshotEvery the number of applied writes after which a snapshot is due; 0 to go by the
 *     size of the log
 * @param compaction whether entries are removed from the log once snapshots hold them
 * @param compactionMargin the number of entries before the older kept snapshot that stay in the log
 */
public record WalOptions(
    int segmentBytes,
    boolean syncOnWrite,
    long snapshotEvery,
    boolean compaction,
    long compactionMargin) {
  /** The smallest segment, in bytes. */
  public static final int MIN_SEGMENT_BYTES = 4_096;

  /** Checks that segments can hold an entry, and that the numbers are in range. */
  public WalOptions {
    if (segmentBytes < MIN_SEGMENT_BYTES) {
      throw new IllegalArgumentException(
          "a segment has at least " + MIN_SEGMENT_BYTES + " bytes, not " + segmentBytes);
    }
    if (snapshotEvery < 0 || compactionMargin < 0) {
      throw new IllegalArgumentException(
          "snapshots every " + snapshotEvery + " commands, with a margin of " + compactionMargin);
    }
  }
}
