package io.raftkv.adapters.raft.gossip;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.domain.command.CommandBatch;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * The clock that stamps the batches in a group's log. It is this node's clock, unless other members
 * that form a majority contradict it by more than clocks may differ. Thread-safe.
 */
public final class ClusterClock implements InstantSource {
  private static final Logger LOG = LogManager.getLogger(ClusterClock.class);

  private final LocalIdentity identity;
  private final CurrentReplica current;
  private final InstantSource clock;
  private final PeerStatusTable reports;
  private boolean loggedWrong; // guarded by this

  public ClusterClock(
      LocalIdentity identity,
      CurrentReplica current,
      InstantSource clock,
      PeerStatusTable reports) {
    this.identity = identity;
    this.current = current;
    this.clock = clock;
    this.reports = reports;
  }

  @Override
  public Instant instant() {
    long mine = clock.millis(); // once: the clock may be set at any moment
    long ahead = aheadMillis(mine);
    return Instant.ofEpochMilli(isFar(ahead) ? mine - ahead : mine);
  }

  /**
   * Returns by how many milliseconds, at least, this clock is ahead of those of a majority. The
   * number is negative if the clock is behind, and 0 if no majority says either.
   */
  public long aheadMillis() {
    return aheadMillis(clock.millis());
  }

  private long aheadMillis(long mine) {
    Set<String> others = current.members().voters();
    others.remove(identity.nodeId());
    return ofMajority(others.stream().map(other -> reports.aheadMillis(other, mine)).toList());
  }

  private static boolean isFar(long ahead) {
    return Math.abs(ahead) > CommandBatch.CLOCKS_APART_MILLIS;
  }

  /**
   * Returns how far a clock is ahead of a majority, given how far it is ahead of each other member.
   * With two members nobody can tell which clock is wrong, and the result is 0.
   */
  static long ofMajority(List<Long> ahead) {
    int majority = (ahead.size() + 1) / 2 + 1;
    if (majority > ahead.size()) {
      return 0;
    }
    List<Long> ascending = ahead.stream().sorted().toList();
    long aheadOfMost = ascending.get(ahead.size() - majority);
    long behindMost = ascending.get(majority - 1);
    return aheadOfMost > 0 ? aheadOfMost : Math.min(0, behindMost);
  }

  /** Logs when the clock becomes wrong, and when it is right again. Called every second. */
  public synchronized void tick() {
    long ahead = aheadMillis();
    boolean wrong = isFar(ahead);
    if (wrong && !loggedWrong) {
      LOG.error(
          "the clock of this node is wrong: {} {} the clocks of most members; correct it. Until"
              + " then the cluster uses their time, and this node may take valid credentials for"
              + " expired ones",
          Duration.ofMillis(Math.abs(ahead)).truncatedTo(ChronoUnit.SECONDS),
          ahead > 0 ? "ahead of" : "behind");
    } else if (!wrong && loggedWrong) {
      LOG.info("the clock of this node agrees with those of most members again");
    }
    loggedWrong = wrong;
  }
}
