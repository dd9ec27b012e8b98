package io.raftkv.adapters.raft.rpc;

import io.raftkv.adapters.raft.log.StoredEntries;
import java.io.IOException;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Elections;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A wrapper through which Raft's messages of both transports reach a replica. It adds the rules
 * that Ratis lacks (ADR 1). Messages that may change the log or the term come one after the other.
 * An entry is confirmed only when it is on disk. Votes and appends also pass a {@link SafetyCheck}.
 * Thread-safe.
 */
final class GuardedReplica {
  /** Polls the flush index again. Only repeated entries and a full backlog wait for this. */
  private static final Executor SOON = CompletableFuture.delayedExecutor(2, TimeUnit.MILLISECONDS);

  /** The longest wait of entries for their response. The leader then sends them once more. */
  private static final long FLUSH_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /** The longest wait of the closing for the notice of a snapshot, in case the disk hangs. */
  private static final long NOTICE_SECONDS_MAX = 10;

  private static final String NOT_APPLIED = "earlier entries are not applied yet";

  private final RaftServer server;
  private final RaftServer.Division division;
  private final StoredEntries stored;
  private final LongSupplier flushIndex;
  private final Supplier<@Nullable TermIndex> fetchedFor;
  private final PeerHandler handler;
  private final SafetyCheck safety;
  private final LeaderCheck leaders;
  private final NoticeFilter notices;
  private final Collection<GuardedReplica> ofNode;
  private final ApplyBacklog backlog;

  /** Ends the appends that have no response yet. */
  private final Set<Runnable> unanswered = ConcurrentHashMap.newKeySet();

  /**
   * Ratis checks the term of an append first, and adds its entries later. Without this lock, a vote
   * could miss those entries, or they could come after the entries of the next leader.
   */
  private final ReentrantLock order = new ReentrantLock();

  private volatile boolean closed;

  /** Completes when Ratis has handled the latest notice of a snapshot. */
  private volatile CompletableFuture<Boolean> notice = CompletableFuture.completedFuture(true);

  /**
   * Creates the guard of a replica.
   *
   * @param division the replica itself, within the server
   * @param flushIndex returns the index up to which the disk has the log's present entries
   * @param fetchedFor returns the first entry of the notice whose snapshot is fetched, but not
   *     installed; null if there is none
   * @param ofNode a view of all replicas of this node, which share the limit for unapplied entries
   * @param backlogBytes returns that limit
   */
  GuardedReplica(
      RaftServer server,
      RaftServer.Division division,
      StoredEntries stored,
      LongSupplier flushIndex,
      Supplier<@Nullable TermIndex> fetchedFor,
      PeerHandler handler,
      SafetyCheck safety,
      LeaderCheck leaders,
      Collection<GuardedReplica> ofNode,
      LongSupplier backlogBytes) {
    backlog = new ApplyBacklog(backlogBytes);
    this.server = server;
    this.division = division;
    this.stored = stored;
    this.flushIndex = flushIndex;
    this.fetchedFor = fetchedFor;
    this.handler = handler;
    this.safety = safety;
    this.leaders = leaders;
    this.notices = new NoticeFilter(division);
    this.ofNode = ofNode;
  }

  RaftServer server() {
    return server;
  }

  PeerHandler handler() {
    return handler;
  }

  /** Returns whether a message waits for the end of an earlier one. */
  boolean hasQueuedMessages() {
    return order.hasQueuedThreads();
  }

  /** Handles a candidate that names no timeline. An unknown one may be of an earlier cluster. */
  RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
    if (division.getRaftConf().getPeer(candidate, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
        == null) {
      throw new IOException(candidate + " is no member that this node knows");
    }
    return requestVoteInTimeline(request);
  }

  /** Handles a candidate that has the history of this node. */
  RequestVoteReplyProto requestVoteInTimeline(RequestVoteRequestProto request) throws IOException {
    Elections.allowVotes(division);
    return request.getPreVote() // changes nothing and promises nothing
        ? server.requestVote(request)
        : inOrder(() -> vote(request));
  }

  private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    RequestVoteReplyProto response = server.requestVote(request);
    if (response.getServerReply().getSuccess()) {
      safety.voted(
          request.getCandidateTerm(),
          request.getServerRequest().getRequestorId().toStringUtf8(),
          division.getRaftStorage().getMetadataFile().getMetadata()); // from memory
    }
    return response;
  }

  /** Stands for election, since the leader asks for that. Blocks. */
  StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return inOrder(() -> server.startLeaderElection(request));
  }

  /** Takes the leader's notice that this replica needs a snapshot. Blocks. */
  InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return inOrder(() -> handleNotice(request));
  }

  /** Ratis writes the vote file for a notice even if the replica has closed in the meantime. */
  private InstallSnapshotReplyProto handleNotice(InstallSnapshotRequestProto request)
      throws IOException {
    CompletableFuture<Boolean> handled = new CompletableFuture<>();
    notice = handled;
    try {
      if (closed) { // checked after the notice was noted, so that no close misses it
        throw new IOException("the group restarts");
      }
      leaders.check(request);
      return server.installSnapshot(notices.filter(request));
    } finally {
      handled.complete(true);
    }
  }

  /** Takes entries or a heartbeat. Does not wait for the disk. */
  CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(AppendEntriesRequestProto request) {
    CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
    Runnable end =
        () -> reply.completeExceptionally(new IllegalStateException("the group restarts"));
    unanswered.add(end);
    var _ = reply.whenComplete((_, _) -> unanswered.remove(end));
    if (closed) { // checked after the append was added, so that no close misses it
      end.run();
      return reply;
    }
    if (request.getEntriesCount() > 0 && mustApplyFirst(backlog.hardLimit())) {
      refuseOnceApplied(System.nanoTime(), reply);
      return reply;
    }
    long term = request.getLeaderTerm();
    try {
      AppendEntriesRequestProto toStore = stored.toStore(withProvenCommit(request));
      var _ =
          inOrder(() -> append(toStore))
              .thenAccept(response -> confirm(response, term, System.nanoTime(), reply))
              .exceptionally(
                  error -> {
                    reply.completeExceptionally(error);
                    return null;
                  });
    } catch (IOException | RuntimeException e) {
      reply.completeExceptionally(e);
    }
    return reply;
  }

  /**
   * Returns the request with a commit index that ends at its last entry, if it names no previous
   * one. Ratis would also commit the follower's next entry, which may be of another leader.
   */
  private static AppendEntriesRequestProto withProvenCommit(AppendEntriesRequestProto request) {
    int count = request.getEntriesCount();
    long last = count == 0 ? RaftLog.INVALID_LOG_INDEX : request.getEntries(count - 1).getIndex();
    return request.hasPreviousLog() || request.getLeaderCommit() <= last
        ? request
        : request.toBuilder().setLeaderCommit(last).build();
  }

  private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
      throws IOException {
    leaders.check(request);
    installFetchedSnapshot(request);
    if (!request.hasPreviousLog() && request.getEntriesCount() > 0) {
      SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
      long next = snapshot == null ? 0 : snapshot.getIndex() + 1;
      long first = request.getEntries(0).getIndex();
      if (first > 0 && first != next) { // Ratis would throw, and get the same entries for ever
        return CompletableFuture.completedFuture(inconsistent(request, next));
      }
    }
    // Ask the division itself: the server's own method would block another thread meanwhile.
    var flushed = ((RaftServerAsynchronousProtocol) division).appendEntriesAsync(request);
    long term = request.getLeaderTerm();
    String leader = request.getServerRequest().getRequestorId().toStringUtf8();
    long votedTerm = safety.votedTerm();
    return flushed.thenApply(
        response -> {
          if (response.getResult() == AppendResult.SUCCESS) {
            safety.accepted(term, leader, votedTerm);
            backlog.add(request.getEntriesList());
          }
          return response;
        });
  }

  /**
   * Repeats the notice of a fetched snapshot in the name of the request's leader. Ratis installs
   * the snapshot only for a further notice, and refuses all entries until then. A leader sends none
   * if its log seems to reach back far enough.
   */
  private void installFetchedSnapshot(AppendEntriesRequestProto request) throws IOException {
    TermIndex first = fetchedFor.get();
    if (first != null) {
      InstallSnapshotRequestProto.Builder repeated =
          InstallSnapshotRequestProto.newBuilder()
              .setServerRequest(request.getServerRequest())
              .setLeaderTerm(request.getLeaderTerm());
      repeated.getNotificationBuilder().setFirstAvailableTermIndex(first.toProto());
      var _ = handleNotice(repeated.build());
    }
  }

  /**
   * Passes on Ratis's response once it is true. Ratis waits for the flush only of entries that are
   * new to it. The response to a heartbeat has no match index and confirms no entry, so it never
   * waits. The wait holds neither a thread nor the lock.
   */
  private void confirm(
      AppendEntriesReplyProto response,
      long leaderTerm,
      long sinceNanos,
      CompletableFuture<AppendEntriesReplyProto> reply) {
    if (response.getResult() != AppendResult.SUCCESS || response.getMatchIndex() < 0) {
      reply.complete(response);
      return;
    }
    // The term is read second: while it is the leader's, nobody else has replaced the entries.
    boolean isOnDisk = flushIndex.getAsLong() >= response.getMatchIndex();
    long term = division.getInfo().getCurrentTerm();
    if (term > leaderTerm) {
      reply.complete(notLeader(response, term));
    } else if (isOnDisk && !mustApplyFirst(backlog.softLimit())) {
      reply.complete(response);
    } else if (System.nanoTime() - sinceNanos > FLUSH_NANOS_MAX) {
      reply.completeExceptionally(
          new IOException(isOnDisk ? NOT_APPLIED : "the disk has not taken the entries yet"));
    } else if (!reply.isDone()) {
      SOON.execute(() -> confirm(response, leaderTerm, sinceNanos, reply));
    }
  }

  /** Refuses entries late, so that the leader sends heartbeats meanwhile instead of the entries. */
  private void refuseOnceApplied(long sinceNanos, CompletableFuture<?> reply) {
    if (!mustApplyFirst(backlog.softLimit()) || System.nanoTime() - sinceNanos > FLUSH_NANOS_MAX) {
      reply.completeExceptionally(new IOException(NOT_APPLIED));
    } else if (!reply.isDone()) {
      SOON.execute(() -> refuseOnceApplied(sinceNanos, reply));
    }
  }

  /**
   * Returns whether the unapplied entries of all groups exceed the limit, and this group has more
   * than an equal part. Uncommitted entries alone hold up nothing, since their commit may need a
   * response.
   */
  private boolean mustApplyFirst(long bytesMax) {
    return unappliedBytes() * ofNode.size() > bytesMax
        && division.getInfo().getLastAppliedIndex() < division.getRaftLog().getLastCommittedIndex()
        && ofNode.stream().mapToLong(GuardedReplica::unappliedBytes).sum() > bytesMax;
  }

  private long unappliedBytes() {
    return backlog.bytesAfter(division.getInfo().getLastAppliedIndex());
  }

  /** Returns the response that makes the leader go on with another entry. */
  private AppendEntriesReplyProto inconsistent(AppendEntriesRequestProto request, long next) {
    RaftRpcRequestProto header = request.getServerRequest();
    return AppendEntriesReplyProto.newBuilder()
        .setServerReply(
            RaftRpcReplyProto.newBuilder()
                .setRequestorId(header.getRequestorId())
                .setReplyId(header.getReplyId())
                .setRaftGroupId(header.getRaftGroupId())
                .setCallId(header.getCallId()))
        .setResult(AppendResult.INCONSISTENCY)
        .setTerm(division.getInfo().getCurrentTerm())
        .setNextIndex(next)
        .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
        .build();
  }

  private static AppendEntriesReplyProto notLeader(AppendEntriesReplyProto response, long term) {
    return response.toBuilder()
        .setServerReply(response.getServerReply().toBuilder().setSuccess(false))
        .setResult(AppendResult.NOT_LEADER)
        .setTerm(term)
        .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
        .build();
  }

  private <T> T inOrder(CheckedSupplier<T, IOException> message) throws IOException {
    order.lock();
    try {
      return message.get();
    } finally {
      order.unlock();
    }
  }

  /**
   * Ends all appends, since Ratis gives no response to those that a closed server gets. Blocks
   * while Ratis handles the notice of a snapshot.
   */
  void close() {
    closed = true;
    unanswered.forEach(Runnable::run);
    var _ = notice.copy().completeOnTimeout(false, NOTICE_SECONDS_MAX, TimeUnit.SECONDS).join();
  }
}
