package io.raftkv.application.batching;

import java.util.concurrent.atomic.LongAdder;

/**
 * The ways in which a node adapts to its load, with a count of each for the metrics. The counts are
 * those of the process, like the JVM's own. Thread-safe.
 */
@SuppressWarnings("ImmutableEnumChecker") // the counts are its purpose
public enum Adaptation {
  /** An entry has begun to wait for further commands. */
  GATHERED_ENTRY,
  /** A group has begun to wait for the entries of other groups. */
  WRITE_TURN,
  /** Entries for a follower come so closely that the next one is to announce a commit. */
  DELAYED_COMMIT,
  /** The next segment of a standalone server's log is not filled with zeros. */
  SPARSE_SEGMENT,
  /** A small store has begun a snapshot after a minute, although its log is short. */
  EARLY_SNAPSHOT,
  /** Events for many watches wait for further ones. */
  DELAYED_EVENTS,
  /** A message of a watch stream waits for further ones. */
  DELAYED_MESSAGES,
  /** A gRPC connection has had its share of its event loop. */
  READ_TURN,
  /** A large gRPC message arrives before its turn, since a proxy would hold up others. */
  BUFFERED_MESSAGE,
  /** A connection's excess of requests has been refused on arrival for one more tick. */
  SHEDDING,
  /** The account of the load counts only a sample, for up to two seconds. */
  SAMPLED_LOAD,
  /** An idle shard has left out an exchange of reports. */
  IDLE_ROUND,
  /** The server has asked for a collection of the old generation. */
  HEAP_COLLECTION;

  private final LongAdder count = new LongAdder();

  /** Counts one occurrence. */
  public void note() {
    count.increment();
  }

  public long count() {
    return count.sum();
  }
}
