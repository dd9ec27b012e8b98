package io.raftkv.adapters.raft.gossip;

import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.application.api.admin.NodeCondition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The last status report of each other node in a group, with its time of arrival. Thread-safe. */
public final class PeerStatusTable {
  /** The greatest age of a report that shows that a node is alive. */
  private static final Duration RECENT = Duration.ofSeconds(3);

  /** The time from the first to the fifth report of a node. */
  private static final Duration STEADY = Duration.ofSeconds(4);

  /** The reported delay of writes from which a node is not worth waiting for. */
  private static final Duration SICK_DELAY = Duration.ofMillis(500);

  private final ConcurrentMap<String, Received> received = new ConcurrentHashMap<>();
  private final InboundReachability reachability = new InboundReachability();
  private final LongSupplier nanoTime;
  private volatile long skippedNanos;

  /** The last report of each node that had another address than the report after it. */
  private final ConcurrentMap<String, Received> replaced = new ConcurrentHashMap<>();

  private record Received(PeerStatus report, long atNanos, long sinceNanos) {}

  public PeerStatusTable() {
    this(System::nanoTime);
  }

  PeerStatusTable(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    skippedNanos = nanoTime.getAsLong() - RECENT.toNanos();
  }

  /** Notes that nobody is asked in this second. Reports then count for twice as long. */
  void skipRound() {
    skippedNanos = nanoTime.getAsLong();
    reachability.skipRound();
  }

  void add(PeerStatus report) {
    long now = nanoTime.getAsLong();
    Received last = recent(report.nodeId()) == null ? null : received.get(report.nodeId());
    if (last != null && !last.report().address().equals(report.address())) {
      replaced.put(report.nodeId(), last);
    }
    received.put(
        report.nodeId(), new Received(report, now, last == null ? now : last.sinceNanos()));
  }

  /** Returns whether the node has had a {@link #recent} report throughout the last seconds. */
  public boolean isSteady(String nodeId) {
    Received last = recent(nodeId) == null ? null : received.get(nodeId);
    return last != null && nanoTime.getAsLong() - last.sinceNanos() >= STEADY.toNanos();
  }

  /** Returns whether the node has reported, but not within this time. */
  public boolean isSilentFor(String nodeId, Duration time) {
    Received last = received.get(nodeId);
    return last != null && nanoTime.getAsLong() - last.atNanos() > time.toNanos();
  }

  /** Returns in which directions the calls for reports get through. */
  public InboundReachability reachability() {
    return reachability;
  }

  void forget(String nodeId) {
    received.remove(nodeId);
    replaced.remove(nodeId);
  }

  /** Returns the last report of the node, however old; null if there is none. */
  public @Nullable PeerStatus last(String nodeId) {
    Received last = received.get(nodeId);
    return last == null ? null : last.report();
  }

  /** Returns the last report of the node; null if it is too old to show that the node lives. */
  public @Nullable PeerStatus recent(String nodeId) {
    Received last = received.get(nodeId);
    long now = nanoTime.getAsLong();
    long ageMax = RECENT.toNanos() * (now - skippedNanos < RECENT.toNanos() ? 2 : 1);
    return last == null || now - last.atNanos() > ageMax ? null : last.report();
  }

  /**
   * Returns an address besides the given one that a recent report under this name has; null if
   * there is none. The reports of two servers with one name replace each other.
   */
  public @Nullable String otherAddress(String nodeId, String known) {
    PeerStatus newest = recent(nodeId);
    if (newest != null && !newest.address().equals(known)) {
      return newest.address();
    }
    Received former = replaced.get(nodeId);
    return former != null
            && nanoTime.getAsLong() - former.atNanos() <= RECENT.toNanos()
            && !former.report().address().equals(known)
        ? former.report().address()
        : null;
  }

  /** Returns whether the node has missed a report, or says that it is slow or its disk is sick. */
  public boolean isSick(String nodeId) {
    Received last = received.get(nodeId);
    NodeCondition condition = last == null ? null : last.report().condition();
    return last == null
        || nanoTime.getAsLong() - last.atNanos() > RECENT.toNanos() / 2
        || last.report().unavailableReason().equals(LocalStatus.DISK_STALLED)
        || last.report().lacksLog()
        || (condition != null && condition.delayMillis() >= SICK_DELAY.toMillis())
        || PeerStatus.isSlow(condition);
  }

  /** Returns the last report of each node, however old. */
  public List<PeerStatus> all() {
    return received.values().stream().map(Received::report).toList();
  }
}
