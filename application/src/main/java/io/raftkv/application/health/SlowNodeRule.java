package io.raftkv.application.health;

import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.NodeCondition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node is slow in comparison with the other voters. A slow node avoids the
 * leadership until it has been well for a while. One thread calls the methods every {@link
 * HealthEvaluator#PERIOD}.
 */
public final class SlowNodeRule {
  /** The least delay that is worth a new leader. */
  static final long SLOW_MILLIS = 40;

  /** The factor by which another node must be faster. */
  static final int FACTOR = 4;

  /** The time for which a slow node must be well. It doubles if the node soon is slow again. */
  static final Duration WELL_MIN = Duration.ofSeconds(30);

  private static final Duration WELL_MAX = Duration.ofMinutes(8);

  /** The time without slowness after which earlier slowness is forgotten. */
  private static final Duration FORGOTTEN = WELL_MAX.multipliedBy(2);

  private final String nodeId;
  private final RecentDelays syncs = new RecentDelays();
  private final RecentDelays pauses = new RecentDelays();
  private Duration well = Duration.ZERO;
  private long slowNanos;
  private @Nullable String reason;

  /**
   * The delays of a node's writes in one period.
   *
   * @param syncMillis the usual time of a sync of the log
   * @param pauseMillis the usual time for which the process stood still
   */
  public record Delays(long syncMillis, long pauseMillis) {}

  public SlowNodeRule(String nodeId) {
    this.nodeId = nodeId;
  }

  /** Returns the delay that other nodes compare with theirs; -1 if there were no recent writes. */
  public long delayMillis() {
    return Math.max(syncs.usual(), pauses.usual());
  }

  /**
   * Returns why the node should not lead, and what to do; null if it may lead.
   *
   * @param delays those of the last period; null if it had no writes
   * @param members the members by their latest reports
   */
  public @Nullable String evaluate(@Nullable Delays delays, List<Member> members, long nanoTime) {
    if (delays != null) {
      syncs.add(delays.syncMillis(), nanoTime);
      pauses.add(delays.pauseMillis(), nanoTime);
    }
    syncs.expire(nanoTime);
    pauses.expire(nanoTime);
    // Only a new delay counts: an idle node may have recovered long ago.
    List<String> faster = delays == null ? List.of() : fasterVoters(members);
    if (!faster.isEmpty()) {
      if (reason == null) {
        boolean isAgain = well.isPositive() && nanoTime - slowNanos < FORGOTTEN.toNanos();
        well = !isAgain ? WELL_MIN : well.equals(WELL_MAX) ? well : well.multipliedBy(2);
      }
      slowNanos = nanoTime;
      reason = describe(faster);
    } else if (nanoTime - slowNanos >= well.toNanos()) {
      reason = null;
    }
    return reason;
  }

  /** Returns the much faster voters if they are at least half of the others, or else none. */
  private List<String> fasterVoters(List<Member> members) {
    long own = Math.max(syncs.lasting(), pauses.lasting());
    List<String> faster = new ArrayList<>();
    int others = 0;
    for (Member member : members) {
      if (own >= SLOW_MILLIS && member.voter() && !member.id().equals(nodeId)) {
        others++;
        NodeCondition condition = member.condition();
        if (condition != null
            && member.unavailableReason() == null
            && condition.delayMillis() >= 0
            && condition.delayMillis() * FACTOR <= own) {
          faster.add(member.id());
        }
      }
    }
    return 2 * faster.size() >= others ? faster : List.of();
  }

  private String describe(List<String> faster) {
    // A pause also lengthens a sync.
    boolean isDisk = syncs.lasting() > 2 * pauses.lasting();
    return (isDisk
            ? "this node's syncs of the log took " + syncs.usual()
            : "this node's process stood still again and again for about " + pauses.usual())
        + " ms, far longer than at "
        + Quorum.names(faster)
        + (isDisk ? "; check its disk" : "; give it more CPU time or memory")
        + ". It leaves the leadership to others until it has been well for "
        + well.toSeconds()
        + " s";
  }
}
