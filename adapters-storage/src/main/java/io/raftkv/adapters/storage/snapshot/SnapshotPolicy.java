package io.raftkv.adapters.storage.snapshot;

import io.raftkv.application.batching.Adaptation;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/** Decides when a snapshot is due. For the log's thread, except for {@link #newestHas}. */
final class SnapshotPolicy {
  private static final int LOG_SHARE = 4;
  private static final long LONG_LOG_BYTES = 256L << 20;

  /**
   * The log that a start replays quickly. Up to this size, it may grow as large as the snapshot.
   */
  private static final long SHORT_LOG_BYTES = 64L << 20;

  /** The least part of that log for one of many groups. */
  private static final long PART_BYTES_MIN = 8L << 20;

  /**
   * The free space below which writes are counted instead. Such a disk may have no room for that
   * log, nor for early snapshots of large values.
   */
  private static final long SMALL_DISK_BYTES = 1L << 30;

  private static final long SMALL_DISK_WRITES = 10_000;

  /** The weight of an entry besides its bytes, since small entries are slow to replay. */
  private static final long ENTRY_BYTES = 6 << 10;

  /** Values that go to files pay for a snapshot once they are this many times its size. */
  private static final int VALUES_PER_SNAPSHOT = 4;

  /**
   * The most bytes of such values that a start should write again, unless the snapshot has more.
   */
  private static final long VALUE_BYTES_MAX = 1L << 30;

  /** The least bytes of such values that make a burst. */
  private static final long BURST_BYTES = 32L << 20;

  /** The number of appends in a row without such a value that end a burst. */
  private static final int QUIET_APPENDS = 100;

  /**
   * The part by which each interval is randomly shorter or longer. All nodes have the same log, and
   * would otherwise write their snapshots at once, so that no majority is quick.
   */
  private static final double JITTER = 0.2;

  /**
   * The time from which a cheap snapshot is due, for each MiB of the newest one and for each group.
   */
  private static final long OLD_SECONDS_PER_MIB = 10;

  private static final long OLD_SECONDS_MAX = 60;

  /** A snapshot is cheap if the log weighs this many times as much. */
  private static final int LOG_PER_CHEAP_SNAPSHOT = 4;

  /** The size below which a snapshot gets no cheaper. */
  private static final long SNAPSHOT_BYTES_MIN = 512 << 10;

  private final IntSupplier groups;

  private final LongSupplier nanos;
  private long startedNanos; // of the current interval
  private final DoubleSupplier random;
  private double factor; // of the current interval
  private final LongSupplier addedValueBytes;
  private volatile long newestBytes;
  private volatile long historyBytes;
  private long every;
  private long entriesSince;
  private long writesSince;
  private long logBytesSince;
  private long valueBytesBefore; // at the last snapshot
  private long valueBytesSince;
  private long quietAppends;

  /**
   * Creates the policy of one log.
   *
   * @param every the number of writes after which a snapshot is due, if it is worthwhile; 0 to go
   *     by the size of the log
   * @param groups supplies the number of groups on this node, which share that size
   * @param addedValueBytes supplies the bytes that this process has written to value files
   * @param random supplies numbers from 0 to 1; unused if {@code every} is set
   */
  SnapshotPolicy(
      long every,
      IntSupplier groups,
      LongSupplier addedValueBytes,
      DoubleSupplier random,
      LongSupplier nanos) {
    this.every = every;
    this.groups = groups;

    this.nanos = nanos;
    startedNanos = nanos.getAsLong();
    this.addedValueBytes = addedValueBytes;
    this.random = random;
    drawFactor();
  }

  private void drawFactor() {
    factor = every > 0 ? 1 : 1 + JITTER * (2 * random.getAsDouble() - 1);
  }

  static long longestInterval(long snapshotBytes) {
    return Math.max(LONG_LOG_BYTES, snapshotBytes);
  }

  /** Notes the size of the newest snapshot, and of the history in it; 0 if that is unknown. */
  void newestHas(long bytes, long history) {
    newestBytes = bytes;
    historyBytes = history;
  }

  long newestBytes() {
    return newestBytes;
  }

  void diskHas(long freeBytes) {
    if (every == 0 && freeBytes < SMALL_DISK_BYTES) {
      every = SMALL_DISK_WRITES;
      drawFactor();
    }
  }

  void applied(long entries, long writes, long logBytes) {
    entriesSince += entries;
    writesSince += writes;
    logBytesSince += logBytes;
    long valueBytes = addedValueBytes.getAsLong() - valueBytesBefore;
    quietAppends = valueBytes == valueBytesSince ? quietAppends + 1 : 0;
    valueBytesSince = valueBytes;
  }

  void snapshotStarted() {
    if (isDueByAge() && !isDueBySize()) {
      Adaptation.EARLY_SNAPSHOT.note();
    }
    startedNanos = nanos.getAsLong();
    drawFactor();
    entriesSince = 0;
    writesSince = 0;
    logBytesSince = 0;
    valueBytesSince = 0;
    valueBytesBefore = addedValueBytes.getAsLong();
  }

  boolean isDue() {
    return isDueBySize() || isDueByAge();
  }

  private boolean isDueBySize() {
    return hasManyWrites() || isLogLong() || hasManyNewValues();
  }

  /**
   * Returns whether a small store has been written for a while. Its log would take many minutes to
   * make a snapshot due, and a start would have to replay all of it.
   */
  private boolean isDueByAge() {
    return every == 0
        && weight() >= LOG_PER_CHEAP_SNAPSHOT * Math.max(SNAPSHOT_BYTES_MIN, newestBytes)
        && (double) TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong() - startedNanos)
            >= factor * (double) oldSeconds();
  }

  /**
   * Returns the time after the last snapshot, or after the start, from which a cheap one is due.
   */
  private long oldSeconds() {
    long mebibytes = 1 + (newestBytes >> 20);
    return Math.min(OLD_SECONDS_MAX, OLD_SECONDS_PER_MIB * mebibytes * groups.getAsInt());
  }

  private long weight() {
    return logBytesSince + ENTRY_BYTES * entriesSince;
  }

  private boolean hasManyWrites() {

    boolean isEnough =
        every > 0
            ? writesSince >= every
            : (double) weight()
                >= factor * (double) Math.max(PART_BYTES_MIN, SHORT_LOG_BYTES / groups.getAsInt());
    return isEnough && (isWorthwhile() || valueBytesSince >= worthwhileValueBytes());
  }

  /** Returns whether a few large writes have made the log too long for a quick start. */
  private boolean isLogLong() {
    return otherBytesSince() >= longestInterval(newestBytes);
  }

  /**
   * Returns whether a start would write many values again. During a burst the limit is higher,
   * since each snapshot shortens the log from which a slow follower can catch up.
   */
  private boolean hasManyNewValues() {
    long least = quietAppends >= QUIET_APPENDS ? BURST_BYTES : LONG_LOG_BYTES;
    return valueBytesSince >= Math.max(least, worthwhileValueBytes());
  }

  private long worthwhileValueBytes() {
    long snapshot = newestBytes;
    return Math.max(snapshot, Math.min(VALUES_PER_SNAPSHOT * snapshot, VALUE_BYTES_MAX));
  }

  /** Returns the growth of the log without the values that went to files. */
  private long otherBytesSince() {
    return Math.max(0, logBytesSince - valueBytesSince);
  }

  /**
   * Returns whether the log has grown by a quarter of the newest snapshot's state, and by all of
   * its history. If a large state changes little, more snapshots would write far more than the log
   * itself.
   */
  private boolean isWorthwhile() {
    long history = historyBytes;
    long least = history == 0 && every > 0 ? 0 : Math.min(newestBytes, SHORT_LOG_BYTES);
    return (double) otherBytesSince()
        >= factor * (double) Math.max(least, (newestBytes - history) / LOG_SHARE + history);
  }
}
