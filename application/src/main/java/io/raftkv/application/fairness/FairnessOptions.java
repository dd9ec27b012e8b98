package io.raftkv.application.fairness;

import io.raftkv.application.api.kv.PageQuery;
import java.time.Duration;

/**
 * The limits of a node's queues.
 *
 * @param underWayBytes the cost of the reads, and that of the writes, that may always be under way
 * @param fewKeys the most keys that a request may visit without being bulk work
 * @param scans the number of long scans at a time
 * @param waitingBytes the memory for the waiting requests of all classes
 * @param waitMax the time after which a waiting request of a lasting excess is refused
 */
public record FairnessOptions(
    long underWayBytes, int fewKeys, int scans, long waitingBytes, Duration waitMax) {
  /** Returns the limits for a machine. Long scans leave one core to the other work. */
  public static FairnessOptions of(int cores, long waitingBytes, Duration waitMax) {
    return new FairnessOptions(
        Math.max(2, cores) * (128L << 10),
        PageQuery.FEW_KEYS,
        Math.max(1, cores - 1),
        waitingBytes,
        waitMax);
  }
}
