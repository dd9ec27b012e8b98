package org.apache.ratis.server.impl;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState.StepDownReason;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Gives access to what a Ratis leader knows of its followers, and to its connections. This class is
 * in Ratis's package because only that package can access a leader's state. Thread-safe.
 */
public final class Followers {
  private Followers() {}

  /**
   * Makes the leader find out again how much of its log a follower has. Ratis never lowers the last
   * index that a follower has acknowledged. If the follower then loses the end of its log, the
   * leader would still count it for the lost entries and never send them again.
   *
   * @param last the last entry that the follower's log has now
   */
  public static void forgetMatch(RaftServer.Division division, String follower, long last) {
    appenders(division, follower)
        .map(LogAppender::getFollower)
        .forEach(
            info -> {
              info.setSnapshotIndex(RaftLog.INVALID_LOG_INDEX);
              info.setNextIndex(last + 1);
            });
  }

  /**
   * Makes the leader send the follower a heartbeat, which carries the commit index. Ratis drops the
   * heartbeat if it is just sending something else. While an entry is on its way to the follower,
   * the heartbeat carries no usable commit index. So a caller that depends on it has to repeat
   * this.
   */
  public static void sendHeartbeat(RaftServer.Division division, String follower) {
    appenders(division, follower).forEach(LogAppender::triggerHeartbeat);
  }

  /** Sends now the heartbeats that are due within this time, to followers that lack no entry. */
  public static void sendHeartbeats(RaftServer.Division division, long dueWithinMillis) {
    long flushed = division.getRaftLog().getFlushIndex();
    appenders(division)
        .filter(appender -> appender.getFollower().getMatchIndex() == flushed)
        .filter(appender -> appender.getHeartbeatWaitTimeMs() <= dueWithinMillis)
        .forEach(LogAppender::triggerHeartbeat);
  }

  /**
   * Makes the leader commit what a majority has, now that the follower has more of the log. Ratis
   * itself leaves that to another thread, whose waking would delay each write.
   */
  public static void acknowledged(RaftServer.Division division, LogAppender appender) {
    LeaderStateImpl leader = (LeaderStateImpl) appender.getLeaderState();
    if (leader.isFollowerBootstrapping(appender.getFollower())) {
      leader.onFollowerSuccessAppendEntries(appender.getFollower());
      return;
    }
    RaftServerImpl server = (RaftServerImpl) division;
    synchronized (server) {
      if (leader.isRunning()) {
        leader.updateCommit();
      }
    }
    server.getTransferLeadership().onFollowerAppendEntriesReply(appender.getFollower());
  }

  /**
   * Ends the transfer of the leadership. Ratis leaves one open that has failed at once, and then
   * refuses all writes and transfers until another node leads.
   */
  public static void endTransfer(RaftServer.Division division) {
    ((RaftServerImpl) division)
        .getTransferLeadership()
        .complete(TransferLeadership.Result.DIFFERENT_LEADER);
  }

  /** Returns the last matching entry by follower; empty if the node does not lead. */
  public static Map<String, Long> matchIndexes(RaftServer.Division division) {
    Map<String, Long> indexes = new HashMap<>();
    appenders(division)
        .map(LogAppender::getFollower)
        .forEach(follower -> indexes.put(follower.getId().toString(), follower.getMatchIndex()));
    return indexes;
  }

  /**
   * Returns the followers that have confirmed all entries that they were sent, and more than the
   * leader's own disk has. Takes no lock.
   */
  public static List<String> aheadOfLeader(RaftServer.Division division) {
    long flushed = division.getRaftLog().getFlushIndex();
    return appenders(division)
        .map(LogAppender::getFollower)
        .filter(follower -> follower.getMatchIndex() > flushed)
        .filter(follower -> follower.getMatchIndex() + 1 == follower.getNextIndex())
        .map(follower -> follower.getId().toString())
        .toList();
  }

  /** Makes the leader of the appender step down soon. Does not block. */
  public static void stepDown(LogAppender appender) {
    ((LeaderStateImpl) appender.getLeaderState()).submitStepDownEvent(StepDownReason.FORCE);
  }

  /** Returns the leader's connections to the follower; none if the node does not lead. */
  private static Stream<LogAppender> appenders(RaftServer.Division division, String follower) {
    RaftPeerId id = RaftPeerId.valueOf(follower);
    return appenders(division).filter(appender -> appender.getFollowerId().equals(id));
  }

  private static Stream<LogAppender> appenders(RaftServer.Division division) {
    return ((RaftServerImpl) division)
        .getRole().getLeaderState().stream().flatMap(LeaderStateImpl::getLogAppenders);
  }
}
