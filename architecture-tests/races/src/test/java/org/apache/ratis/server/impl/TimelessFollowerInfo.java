package org.apache.ratis.server.impl;

import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.Timestamp;

/**
 * A leader's record of a follower, for a clock that stands still: every pause is over already. The
 * indexes are Ratis's own, whose class only this package can access.
 */
public final class TimelessFollowerInfo extends FollowerInfoImpl {
  private static final RaftPeer PEER = RaftPeer.newBuilder().setId("follower").build();
  private static final RaftGroupMemberId LEADER =
      RaftGroupMemberId.valueOf(
          RaftPeer.newBuilder().setId("leader").build().getId(), RaftGroupId.emptyGroupId());

  private final ErrorState withoutPause =
      new ErrorStateImpl() {
        @Override
        public synchronized int getErrorCountToDelay() {
          return 0;
        }
      };

  /** Creates the record of a follower that needs entry 1 next. */
  public TimelessFollowerInfo() {
    super(LEADER, PEER, _ -> PEER, Timestamp.currentTime(), 1, true);
  }

  @Override
  public Timestamp getLastRpcSendTime() {
    return Timestamp.currentTime().addTimeMs(-1_000);
  }

  @Override
  public ErrorState getErrorState() {
    return withoutPause;
  }
}
