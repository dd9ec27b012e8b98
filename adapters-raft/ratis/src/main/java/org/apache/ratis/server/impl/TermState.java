package org.apache.ratis.server.impl;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/**
 * A term of a replica, with the replica's role and leader in that term. Ratis's own methods return
 * these one by one, so a leader that steps down meanwhile seems to lead its successor's term.
 *
 * @param leaderId null if the replica knows no leader
 * @param isReady whether the replica leads, and has applied an entry of the term
 */
public record TermState(long term, RaftPeerRole role, RaftPeerId leaderId, boolean isReady) {
  /** Returns the present state. Takes no lock, since its holder may wait for the disk. */
  public static TermState of(RaftServer.Division division) {
    RaftPeerId self = division.getId();
    DivisionInfo info = division.getInfo();
    while (true) {
      long term = info.getCurrentTerm();
      RaftPeerRole role = info.getCurrentRole();
      RaftPeerId leaderId = info.getLeaderId();
      LeaderStateImpl leader = ((RaftServerImpl) division).getRole().getLeaderState().orElse(null);
      if (leader != null) {
        return new TermState(leader.currentTerm, RaftPeerRole.LEADER, self, leader.isReady());
      }
      if (term == info.getCurrentTerm()) {
        boolean isChangingRole = role == RaftPeerRole.LEADER || self.equals(leaderId);
        return isChangingRole
            ? new TermState(term, RaftPeerRole.FOLLOWER, null, false)
            : new TermState(term, role, leaderId, false);
      }
    }
  }

  /** Returns whether the replica is the leader of the term. */
  public boolean leads() {
    return role == RaftPeerRole.LEADER;
  }
}
