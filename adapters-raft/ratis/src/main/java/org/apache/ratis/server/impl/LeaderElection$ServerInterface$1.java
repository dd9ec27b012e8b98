package org.apache.ratis.server.impl;

import java.io.IOException;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.TimeDuration;

/**
 * The view that one election has of its replica.
 *
 * <p>This class replaces an anonymous class of Ratis, and therefore has its name and constructor.
 * An election locks this view where it means to lock the replica. So it could raise the term while
 * the replica voted, and its write of the vote file could undo that vote. Here, an election changes
 * the replica only under the replica's lock, and only while the replica is its candidate.
 */
final class LeaderElection$ServerInterface$1 implements LeaderElection.ServerInterface {
  private final RaftServerImpl server;
  private final boolean preVote;
  private long electionTerm; // guarded by server

  LeaderElection$ServerInterface$1(RaftServerImpl server, boolean preVote) {
    this.server = server;
    this.preVote = preVote;
  }

  @Override
  public LeaderElection.ConfAndTerm initElection(LeaderElection.Phase phase) throws IOException {
    synchronized (server) {
      if (!isCandidate() || !isAlive()) {
        throw new IOException("the election is over"); // which Ratis ignores
      }
      LeaderElection.ConfAndTerm round = server.getState().initElection(phase);
      electionTerm = round.getTerm();
      return round;
    }
  }

  @Override
  public void changeToLeader() {
    synchronized (server) {
      if (isCandidate() && getCurrentTerm() == electionTerm) {
        Configurations.changeToLeader(server);
      }
    }
  }

  @Override
  public void rejected(long term, LeaderElection.ResultAndTerm result) throws IOException {
    synchronized (server) {
      if (isAlive()) { // else the vote file may belong to the next replica by now
        server.changeToFollowerAndPersistMetadata(term, false, result);
      }
    }
  }

  @Override
  public void shutdown() {
    server.close();
    server.getStateMachine().event().notifyServerShutdown(server.getRoleInfoProto(), false);
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    return server.getServerRpc().requestVote(request);
  }

  @Override
  public void onNewLeaderElectionCompletion() {
    server.getLeaderElectionMetrics().onNewLeaderElectionCompletion();
  }

  @Override
  public RaftGroupMemberId getMemberId() {
    return server.getMemberId();
  }

  @Override
  public boolean isAlive() {
    return server.getInfo().isAlive();
  }

  @Override
  public boolean isCandidate() {
    return server.getInfo().isCandidate();
  }

  @Override
  public long getCurrentTerm() {
    return server.getState().getCurrentTerm();
  }

  @Override
  public long getLastCommittedIndex() {
    return server.getRaftLog().getLastCommittedIndex();
  }

  @Override
  public TermIndex getLastEntry() {
    return server.getState().getLastEntry();
  }

  @Override
  public boolean isPreVoteEnabled() {
    return preVote;
  }

  @Override
  public Timekeeper getLeaderElectionTimer() {
    return server.getLeaderElectionMetrics().getLeaderElectionTimer();
  }

  @Override
  public TimeDuration getRandomElectionTimeout() {
    return server.getRandomElectionTimeout();
  }

  @Override
  public ThreadGroup getThreadGroup() {
    return server.getThreadGroup();
  }
}
