package io.raftkv.adapters.raft.lifecycle;

import io.raftkv.adapters.raft.log.ConfigurationFile;
import io.raftkv.adapters.raft.log.DroppedLog;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.LogScan;
import io.raftkv.adapters.raft.log.StoredLog;
import io.raftkv.application.port.Stored;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** Makes the changes to a log's files that a decision of {@link StartCheck} calls for. */
final class LogPreparation {
  private static final Logger LOG = LogManager.getLogger(LogPreparation.class);

  private LogPreparation() {}

  /**
   * Prepares the files for Ratis. Returns the number of bytes that were cut off the end.
   *
   * @param covered the last entry in a snapshot; -1 if there is none
   */
  static long run(StartCheck.Decision.Resume plan, long covered) throws IOException {
    StoredLog log = plan.log();
    report(plan);
    for (Path file : LogScan.removeLeftovers(log.folder())) {
      LOG.warn("removed {}, a leftover of an earlier copy: other files have its entries", file);
    }
    if (log.replacedDamage() != null) {
      LOG.error("{}; removing the segments that the snapshot has replaced", log.replacedDamage());
      LogScan.removeUpTo(log.folder(), covered);
    }
    if (plan.isDropped()) {
      new DroppedLog(log.folder()).mark();
    } else if (plan.required().equals(LogPosition.NONE)) {
      new DroppedLog(log.folder()).unmark();
    }
    if (log.members() instanceof Stored.Damaged(String why)) {
      LOG.error("{}; taking the members from the log or the leader. Check the disk", why);
      ConfigurationFile.setAside(log.folder());
    }
    long bytes = 0;
    if (log.entries() instanceof LogScan.Result.Sound(_, _, _, var torn) && torn != null) {
      bytes = Files.size(torn.file()) - torn.length();
      LogScan.cut(torn);
    }
    if (plan.end().index() > log.last().index()) {
      // Ratis drops only the closed segments before a snapshot, and could add nothing to the rest.
      LogScan.closeOpenSegment(log.folder(), log.last().index());
    }
    return bytes;
  }

  private static void report(StartCheck.Decision.Resume plan) {
    StoredLog log = plan.log();
    if (plan.required().isUnknown()) {
      LOG.warn(
          "{} may lack writes that this node has acknowledged. The node neither votes nor leads"
              + " until the other nodes have reported what it lacks",
          switch (log.mark()) {
            case Stored.Damaged(String why) -> why + ", so the log";
            case Stored.Valid(var mark) when mark.copied() ->
                log.folder() + " was restored from a copy, which";
            default -> log.folder();
          });
    } else if (!plan.required().equals(LogPosition.NONE)) {
      LOG.error(
          "{} ends with {}, but this node had acknowledged {}: the end of the log is damaged or"
              + " lost. Until the node has those entries again, it does not lead, and votes only"
              + " for a node that has them",
          log.folder(),
          plan.end(),
          plan.required());
    } else if (log.entries() instanceof LogScan.Result.Sound(_, _, _, var torn) && torn != null) {
      LOG.warn("{}: cut off a write that was never acknowledged", torn.file());
    }
  }
}
