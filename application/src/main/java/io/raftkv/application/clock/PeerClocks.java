package io.raftkv.application.clock;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The recent readings of the other nodes' clocks. An older reading proves nothing: this node's own
 * monotonic clock, by which it would be carried forward, may have stood still. Thread-safe.
 */
final class PeerClocks {
  /** The age up to which a reading counts. Nodes compare their clocks every second. */
  private static final long RECENT_MICROS = StoreClock.PRECISION.toNanos() / 1_000;

  private final String ownName;
  private final Map<String, Reading> readings = new ConcurrentHashMap<>();

  /**
   * The clocks of one node.
   *
   * @param store its store's time; null if the node has none yet
   * @param isConfirmed whether a majority's clocks have ever agreed with that time
   * @param isCorrecting whether that time has just jumped forward
   * @param askedMicros the monotonic time before the node was asked
   */
  record Reading(
      Offset wall,
      @Nullable Offset store,
      boolean isConfirmed,
      boolean isCorrecting,
      long askedMicros) {}

  PeerClocks(String ownName) {
    this.ownName = ownName;
  }

  void put(String name, Reading reading) {
    readings.put(name, reading);
  }

  boolean contains(String name) {
    return readings.containsKey(name);
  }

  /** Returns the voters' clocks as far as they are known at this monotonic time. */
  VoterClocks of(Collection<String> voters, Offset ownWall, long nowMicros) {
    Map<String, Reading> others = new TreeMap<>();
    for (String voter : voters) {
      Reading reading = readings.get(voter);
      if (reading != null
          && !voter.equals(ownName)
          && nowMicros - reading.askedMicros() <= RECENT_MICROS) {
        others.put(voter, reading);
      }
    }
    return new VoterClocks(voters.size(), voters.contains(ownName) ? ownWall : null, others);
  }
}
