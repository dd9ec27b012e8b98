package io.raftkv.adapters.raft.lifecycle;

import io.raftkv.adapters.raft.log.DroppedLog;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.StoredLog;
import io.raftkv.adapters.raft.log.VoteFile;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.application.port.Stored;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Lets a member start that has lost entries or its vote. It changes no file until the other members
 * have shown that they can replace what is lost. Used for one start.
 *
 * <ul>
 *   <li>Entries: some member's log must reach the last entry that this node may have acknowledged.
 *       The node then moves its log aside, and is a follower whose log has lost its end.
 *   <li>The vote: all members must answer, since any of them may have got it. The node then takes
 *       their highest term, and gives no vote in that term.
 * </ul>
 */
final class ReplicaRepair {
  private static final Logger LOG = LogManager.getLogger(ReplicaRepair.class);
  private static final Duration PAUSE = Duration.ofMillis(200);

  /**
   * The election timeouts for which a node waits. The others may be starting, or elect a leader.
   */
  private static final int TIMEOUTS = 5;

  private final PeerProbe probe;
  private final Member member;
  private final StartCheck.Decision.Damaged damage;
  private final Duration timeout;

  ReplicaRepair(RaftOptions options, PeerProbe probe, StartCheck.Decision.Damaged damage) {
    this.probe = probe;
    this.damage = damage;
    member = damage.log().member();
    // The host of a shard tries again by itself.
    timeout = options.electionTimeout().multipliedBy(options.isFirst() ? TIMEOUTS : 0);
  }

  /** Repairs the files. Returns why that is not possible now, or null. Blocks. */
  @Nullable String run() throws IOException {
    StoredLog log = damage.log();
    if (!log.hasPeers()) {
      return "no other member is known to have a copy";
    }
    LogPosition last = log.last();
    if (last.term() == 0 && last.index() >= 0 && log.vote() instanceof Stored.Valid(Long term)) {
      last = new LogPosition(term, last.index()); // the latest term that the entry may have
    }
    LogPosition missing = log.missing(last);
    boolean needsAll = damage.hasLostVote() || missing.isUnknown();
    LogPosition acknowledged = missing.isUnknown() ? last : last.orLater(missing);
    LogPosition needed = damage.hasLostEntries() ? acknowledged : LogPosition.NONE;
    long deadline = System.nanoTime() + timeout.toNanos();
    Map<String, PeerStatus> reports = reports();
    while (obstacle(reports, needed, needsAll) != null && System.nanoTime() - deadline < 0) {
      pause();
      reports = reports();
    }
    String obstacle = obstacle(reports, needed, needsAll);
    if (obstacle != null) {
      return obstacle;
    }
    LOG.error("{}; repairing that with the other members' data. Check the disk", damage.what());
    if (damage.hasLostVote()) { // first, since only the entries may show that the vote is too old
      long term = reports.values().stream().mapToLong(PeerStatus::term).reduce(0, Math::max);
      new VoteFile(log.folder()).replace(Math.max(term, last.term()), member.nodeId());
    }
    if (damage.hasLostEntries()) {
      new DroppedLog(log.folder()).drop(needsAll ? longestLog(reports) : needed);
    }
    return null;
  }

  /** Returns the reports of the members that accept this node, and whose replicas run. */
  private Map<String, PeerStatus> reports() {
    Map<String, PeerStatus> reports = new HashMap<>();
    probe
        .probe(member, damage.log().addresses())
        .responses()
        .forEach(
            (name, response) -> {
              PeerStatus report = response.report();
              if (response.rejectionReason().isEmpty()
                  && report.nodeId().equals(name)
                  && member.clusterId().equals(report.clusterId())
                  && report.lastLogTerm() >= 0) {
                reports.put(name, report);
              }
            });
    return reports;
  }

  private @Nullable String obstacle(
      Map<String, PeerStatus> reports, LogPosition needed, boolean needsAll) {
    PeerStatus newest =
        reports.values().stream().max(Comparator.comparing(ReplicaRepair::endOf)).orElse(null);
    if (newest == null) {
      return "no other member answers; start the others first";
    }
    if (!newest.members().contains(member.nodeId())) {
      return newest.nodeId() + " does not count this node as a member";
    }
    Set<String> silent = new TreeSet<>(newest.members());
    silent.remove(member.nodeId());
    silent.removeAll(reports.keySet());
    if (needsAll && !silent.isEmpty()) {
      return "the repair needs all other members; start "
          + String.join(", ", silent)
          + " first. If a majority is damaged, see raftkv recover";
    }
    return endOf(newest).isBefore(needed)
        ? "no member that answers has " + needed + "; start the others first"
        : null;
  }

  private static LogPosition longestLog(Map<String, PeerStatus> reports) {
    return reports.values().stream()
        .map(ReplicaRepair::endOf)
        .reduce(LogPosition.NONE, LogPosition::orLater);
  }

  private static LogPosition endOf(PeerStatus report) {
    return new LogPosition(report.lastLogTerm(), report.lastLogIndex());
  }

  private static void pause() throws InterruptedIOException {
    try {
      Thread.sleep(PAUSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the node stops");
    }
  }
}
