package io.raftkv.adapters.raft.rpc;

import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * A filter that takes the list of members out of a late notice of a snapshot. Ratis takes the
 * members of every notice, even of one that it refuses, and drops all later lists. The node would
 * then count its quorums among former members. For one thread at a time.
 */
final class NoticeFilter {
  private final RaftServer.Division division;

  /** The leader's term in the last notice whose members this replica has taken. */
  private long takenTerm;

  NoticeFilter(RaftServer.Division division) {
    this.division = division;
  }

  /** Returns the notice as Ratis may see it. */
  InstallSnapshotRequestProto filter(InstallSnapshotRequestProto notice) {
    if (!notice.hasLastRaftConfigurationLogEntryProto()) {
      return notice;
    }
    if (notice.getLeaderTerm() < division.getInfo().getCurrentTerm() || isOvertaken(notice)) {
      return notice.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
    }
    takenTerm = notice.getLeaderTerm();
    return notice;
  }

  /**
   * Returns whether the notice's own leader has sent later members since. Later members from an
   * earlier leader are no reason: this leader lacks them, so they were never committed.
   */
  private boolean isOvertaken(InstallSnapshotRequestProto notice) {
    long known = division.getRaftConf().getLogEntryIndex();
    if (known <= notice.getLastRaftConfigurationLogEntryProto().getIndex()) {
      return false;
    }
    TermIndex entry = division.getRaftLog().getTermIndex(known);
    return takenTerm == notice.getLeaderTerm()
        || (entry != null && entry.getTerm() == notice.getLeaderTerm());
  }
}
