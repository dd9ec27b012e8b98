package org.apache.ratis.server.impl;

import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState.StepDownReason;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;

/**
 * Takes the steps of an election timeout earlier or later. Raft is safe whenever a timeout ends.
 * This class is in Ratis's package because only that package can access a replica's state. The
 * steps take the replica's lock, and so may wait for the disk.
 */
public final class Elections {
  private static final String ADMITTED = "raftkv.elections.admitted";

  private Elections() {}

  /**
   * Lets a replica vote that has missed the end of its own join, or has lost its list of members.
   * Ratis would wait for a leader, whose election may need this vote.
   */
  public static void allowVotes(RaftServer.Division division) {
    if (division instanceof RaftServerImpl server && !server.isRunning()) {
      synchronized (server) {
        if ((server.getRaftConf().getLogEntryIndex() >= 0 || hasLostMembers(server))
            && !abstains(server)
            && server.lifeCycle.compareAndTransition(
                LifeCycle.State.STARTING, LifeCycle.State.RUNNING)) {
          server.getRole().startFollowerState(server, "a candidate counts it as a voter");
        }
      }
    }
  }

  /** Returns whether the replica has entries or a snapshot, but no list of members. */
  static boolean hasLostMembers(RaftServerImpl server) {
    return server.getRaftConf().getCurrentPeers().isEmpty()
        && server.getState().getLastEntry() != null;
  }

  /** Keeps a replica out of elections until its log has the entry at which it was admitted. */
  public static void abstainBefore(RaftProperties properties, long admitted) {
    properties.setLong(ADMITTED, admitted);
  }

  /**
   * Returns whether the replica neither votes nor stands. Entries before its admission may name an
   * earlier node with its name, whose data are lost. No majority needs such a replica, since a
   * leader adds a node only once the node has that entry.
   */
  static boolean abstains(RaftServerImpl server) {
    long admitted = server.getRaftServer().getProperties().getLong(ADMITTED, -1L);
    if (server.getRaftConf().getLogEntryIndex() >= admitted) {
      return false; // the usual case takes no lock of the log
    }
    TermIndex last = server.getState().getLastEntry();
    return last == null || last.getIndex() < admitted;
  }

  /**
   * Makes a follower of this leader and term grant pre-votes, until it hears from a leader. Returns
   * whether it was such a follower.
   */
  public static boolean forgetLeader(RaftServer.Division division, String leader, long term) {
    RaftServerImpl server = (RaftServerImpl) division;
    synchronized (server) {
      ServerState state = server.getState();
      if (server.getInfo().isFollower()
          && state.getCurrentTerm() == term
          && RaftPeerId.valueOf(leader).equals(state.getLeaderId())) {
        state.setLeader(null, "the leader cannot be reached");
        return true;
      }
      return false;
    }
  }

  /**
   * Starts a pre-vote if the replica is a voting follower without a leader.
   *
   * @param quietMillis the time for which the replica must have neither voted nor got entries
   */
  public static void campaign(RaftServer.Division division, long quietMillis) {
    RaftServerImpl server = (RaftServerImpl) division;
    synchronized (server) {
      FollowerState follower = server.getRole().getFollowerState().orElse(null);
      if (follower != null
          && server.isRunning()
          && server.getInfo().isFollower()
          && server.getState().getLeaderId() == null
          && server.getRaftConf().containsInConf(server.getId())
          && !abstains(server)
          && follower.getOutstandingOp() == 0
          && follower.getLastRpcTime().elapsedTimeMs() >= quietMillis) {
        server.changeToCandidate(false);
      }
    }
  }

  /**
   * Makes a leader step down without a successor, and leave the next election to the others. Ratis
   * waits only after this reason. Otherwise the former leader's timer would end first, and it would
   * win again each time. Does not block.
   */
  public static void resign(RaftServer.Division division) {
    ((RaftServerImpl) division)
        .getRole()
        .getLeaderState()
        .ifPresent(leader -> leader.submitStepDownEvent(StepDownReason.LOST_MAJORITY_HEARTBEATS));
  }

  /** Returns how long ago a follower heard from the leader that it knows; else 0. Takes no lock. */
  public static long contactMillis(RaftServer.Division division) {
    RaftServerImpl server = (RaftServerImpl) division;
    FollowerState follower = server.getRole().getFollowerState().orElse(null);
    return follower == null || server.getState().getLeaderId() == null
        ? 0
        : follower.getLastRpcTime().elapsedTimeMs();
  }
}
