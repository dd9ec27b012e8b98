package io.raftkv.adapters.raft.gossip;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which peers do not respond, and since when. One line in the log says that a node is away,
 * and one that it is back. A node that only restarts is not logged. Thread-safe.
 */
final class UnreachablePeers {
  /** The silence after which a node is reported. A restart takes less. */
  static final Duration REPORTED = Duration.ofSeconds(10);

  private static final Logger LOG = LogManager.getLogger(UnreachablePeers.class);

  private final Map<String, Since> silent = new ConcurrentHashMap<>();
  private final LongSupplier nanos;

  private record Since(long nanos, boolean reported) {}

  /** Creates an object for which all nodes answer. The clock counts nanoseconds. */
  UnreachablePeers(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /**
   * Notes that the node gave no response. Returns whether that was logged, which happens once.
   *
   * @param why the error of the call; null if the response made no sense
   */
  boolean begin(String nodeId, @Nullable Throwable why) {
    long now = nanos.getAsLong();
    Since since = silent.computeIfAbsent(nodeId, _ -> new Since(now, false));
    if (since.reported()
        || now - since.nanos() < REPORTED.toNanos()
        || !silent.replace(nodeId, since, new Since(since.nanos(), true))) {
      return false;
    }
    LOG.warn(
        "the node {} has not answered for {} seconds: {}",
        nodeId,
        REPORTED.toSeconds(),
        why == null ? "its answers make no sense" : why.getMessage());
    return true;
  }

  /** Notes that the node answers. Returns whether the log said that it was away. */
  boolean end(String nodeId) {
    Since since = silent.remove(nodeId);
    return since != null && since.reported();
  }
}
