package org.apache.ratis.server.impl;

import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * A replica's decision on one request for a vote. The caller holds the replica's lock.
 *
 * <p>This class replaces Ratis's class of the same name, and has its rules. In addition, a
 * candidate with a newer log gets a vote even if it is no known voter. This replica may have missed
 * its join or promotion, and the cluster may have no majority without it. Source: D. Ongaro,
 * "Consensus: Bridging Theory and Practice" (2014), section 4.1.
 */
final class VoteContext {
  private final RaftServerImpl server;
  private final LeaderElection.Phase phase;
  private final RaftPeerId candidateId;

  VoteContext(RaftServerImpl server, LeaderElection.Phase phase, RaftPeerId candidateId) {
    this.server = server;
    this.phase = phase;
    this.candidateId = candidateId;
  }

  /**
   * Returns the candidate, or null if the term, an earlier vote or a working leader rule it out.
   */
  @SuppressWarnings("NullAway") // Ratis expects null, and this module has no annotation for it
  RaftPeer recognizeCandidate(long term) {
    return !Elections.abstains(server) && isOpen(term)
        ? RaftPeer.newBuilder().setId(candidateId).build()
        : null;
  }

  private boolean isOpen(long term) {
    if (phase == LeaderElection.Phase.PRE_VOTE) {
      return !hasOtherLeader();
    }
    long current = server.getState().getCurrentTerm();
    RaftPeerId votedFor = server.getState().getVotedFor();
    return term > current
        || (term == current
            && (votedFor == null || votedFor.equals(candidateId))
            && !hasOtherLeader());
  }

  private boolean hasOtherLeader() {
    if (server.getInfo().isLeader()
        && server.getRole().getLeaderState().filter(LeaderStateImpl::checkLeadership).isPresent()) {
      return true;
    }
    RaftPeerId leader = server.getState().getLeaderId();
    return server.getInfo().isFollower()
        && leader != null
        && !leader.equals(candidateId)
        && server
            .getRole()
            .getFollowerState()
            .filter(FollowerState::isCurrentLeaderValid)
            .isPresent();
  }

  /**
   * Returns whether the result of {@link #recognizeCandidate} gets the vote. All voters have the
   * same priority.
   */
  boolean decideVote(RaftPeer recognized, TermIndex candidateLastEntry) {
    int order = ServerState.compareLog(server.getState().getLastEntry(), candidateLastEntry);
    RaftConfigurationImpl members = server.getRaftConf();
    boolean areMembers =
        members.containsInConf(candidateId) && members.getPeer(server.getId()) != null;
    return recognized != null
        && (order < 0 || (order == 0 && (areMembers || Elections.hasLostMembers(server))));
  }
}
