package org.apache.ratis.server.impl;

import static io.raftkv.races.Fields.allocate;
import static io.raftkv.races.Fields.set;

import io.raftkv.races.Race;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * The replica n1, which changes its role and term by Ratis's own code. The constructors never run,
 * since they would start threads and open files.
 */
public final class ThreadlessServer extends RaftServerImpl {
  private static final RaftPeerId SELF = RaftPeerId.valueOf("n1");
  private static final RaftConfigurationImpl FIRST_MEMBERS = members(0);
  private static final RaftConfigurationImpl LATER_MEMBERS = members(11);

  static {
    Race.trace(ThreadlessServer.class, Info.class, State.class, RoleInfo.class);
  }

  private RaftLog log;
  private volatile boolean hasLaterMembers;

  /** Whether a change of members has begun after {@link #changeMembers}. */
  public volatile boolean hasReplacedLaterMembers;

  private ThreadlessServer() throws IOException {
    super(null, null, null, null);
  }

  private static RaftConfigurationImpl members(long index) {
    RaftPeer self = RaftPeer.newBuilder().setId(SELF).setAddress("n1:" + index).build();
    return RaftConfigurationImpl.newBuilder()
        .setConf(List.of(self))
        .setLogEntryIndex(index)
        .build();
  }

  /** Returns a replica in term 1 with this leader. If that is n1, it is ready. */
  public static ThreadlessServer ledBy(RaftPeerId leaderId, RaftLog log, StateMachine machine) {
    State state = allocate(State.class);
    set(state, "memberId", RaftGroupMemberId.valueOf(SELF, RaftGroupId.emptyGroupId()));
    set(state, "currentTerm", new AtomicLong(1));
    state.leader = leaderId;
    RoleInfo role =
        new RoleInfo(SELF) {
          @Override
          void startFollowerState(RaftServerImpl server, Object reason) {}
        };
    role.transitionRole(leaderId.equals(SELF) ? RaftPeerRole.LEADER : RaftPeerRole.FOLLOWER);
    if (leaderId.equals(SELF)) {
      set(role, "leaderState", new AtomicReference<>(leaderOf(1)));
    }
    ThreadlessServer server = allocate(ThreadlessServer.class);
    server.log = log;
    set(server, "state", state);
    set(server, "role", role);
    set(server, "stateMachine", machine);
    set(server, "info", server.new Info());
    set(server, "lifeCycle", new LifeCycle(SELF));
    set(server, "firstElectionSinceStartup", new AtomicBoolean());
    return server;
  }

  private static Leader leaderOf(long term) {
    Leader leader = allocate(Leader.class);
    set(leader, "currentTerm", term);
    return leader;
  }

  /** Makes a follower the ready leader of a later term, in one step. */
  public void lead(long term) {
    var _ =
        Race.untraced(
            () -> {
              set(getState(), "currentTerm", new AtomicLong(term));
              getRole().transitionRole(RaftPeerRole.LEADER);
              set(getRole(), "leaderState", new AtomicReference<>(leaderOf(term)));
              return this;
            });
  }

  /** Replaces the members of entry 0 by those of entry 11, under the lock that Ratis holds then. */
  public synchronized void changeMembers() {
    hasLaterMembers = true;
  }

  @Override
  public synchronized CompletableFuture<RaftClientReply> setConfigurationAsync(
      SetConfigurationRequest request) {
    hasReplacedLaterMembers = hasLaterMembers;
    return new CompletableFuture<>();
  }

  @Override
  <R> CompletableFuture<R> executeSubmitServerRequestAsync(
      CheckedSupplier<CompletableFuture<R>, IOException> request) {
    try {
      return request.get();
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Takes the steps with which a replica accepts the first message of a new leader. */
  public void follow(RaftPeerId leaderId, long term) {
    try {
      var _ = changeToFollowerAndPersistMetadata(term, true, "a new leader");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    getState().setLeader(leaderId, "a new leader");
  }

  @Override
  public RaftLog getRaftLog() {
    return log;
  }

  @Override
  public RaftConfigurationImpl getRaftConf() {
    return hasLaterMembers ? LATER_MEMBERS : FIRST_MEMBERS;
  }

  private static final class State extends ServerState {
    private volatile RaftPeerId leader;

    State() {
      super(null, null, null, null, null, null);
    }

    @Override
    RaftPeerId getLeaderId() {
      return leader;
    }

    @Override
    void setLeader(RaftPeerId next, Object reason) {
      leader = next;
    }

    @Override
    void persistMetadata() {}
  }

  private static final class Leader extends LeaderStateImpl {
    Leader() {
      super(null);
    }

    @Override
    boolean isReady() {
      return true;
    }

    @Override
    CompletableFuture<Void> stop() {
      return CompletableFuture.completedFuture(null);
    }
  }
}
