package io.raftkv.adapters.raft.options;

import io.raftkv.application.batching.WriteTurns;
import java.time.Duration;

/**
 * The limits up to which a leader merges the batches of several nodes into one entry.
 *
 * @param commands the most commands in such an entry; 1 merges nothing
 * @param bytes the greatest size of such an entry
 * @param delay the longest time that a batch waits for the entry before it
 * @param turns lengthens the delay while the node is busy
 */
public record BatchLimits(int commands, long bytes, Duration delay, WriteTurns turns) {
  /** The limits of a server with default settings. */
  public static final BatchLimits DEFAULT = new BatchLimits(100, 1 << 20, Duration.ofMillis(10));

  /** Creates limits with a fixed delay. */
  public BatchLimits(int commands, long bytes, Duration delay) {
    this(commands, bytes, delay, WriteTurns.neverBusy());
  }

  /** Returns the limits for a log whose entries have at most this size. */
  public BatchLimits within(int entryBytesMax) {
    return new BatchLimits(commands, Math.min(bytes, entryBytesMax), delay, turns);
  }
}
