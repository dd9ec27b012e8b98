package io.raftkv.adapters.raft.replica;

import io.raftkv.adapters.raft.log.StoredEntries;
import io.raftkv.adapters.raft.rpc.PeerChannel;
import io.raftkv.application.batching.Adaptation;
import io.raftkv.application.budget.SharedLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.impl.Followers;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Sends the leader's log to one follower. Several requests are under way at once, in the order of
 * the log.
 *
 * <p>While the follower keeps up, the thread that has added an entry also sends it. If entries are
 * rare, the committing thread announces their commit. The appender's own thread does the rest:
 * heartbeats, news of commits when no entry carries them, and all work for a follower that is
 * behind or does not respond.
 */
final class FollowerAppender extends LogAppenderBase {
  private static final Logger LOG = LogManager.getLogger(FollowerAppender.class);

  /** The largest number of requests with entries that are under way at once. */
  private static final int REQUESTS_MAX = 32;

  /**
   * The bytes under way from which no request follows. A slow follower holds them all in memory.
   */
  private static final int BYTES_MAX = 8 << 20;

  /** The number of entries by which a follower that keeps up may be behind. */
  private static final long BEHIND_MAX = 1_000;

  /** The time after which a follower learns of a commit if no further entry carries it. */
  private static final long COMMIT_MILLIS = 3;

  /** The number of failures in a row after which each attempt is followed by the longer pause. */
  private static final int QUICK_RETRIES = 10;

  private static final long QUICK_PAUSE_MILLIS = 1;
  private static final long PAUSE_MILLIS = 200;

  /** The first pause between two checks whether the follower has installed its snapshot. */
  private static final long INSTALLING_MILLIS = 20;

  /** The pause between two checks whether the connection has room for entries again. */
  private static final long ROOM_MILLIS = 50;

  private static final long NO_CALL = -1;

  private final Transport transport;
  private final StoredEntries stored;
  private final Consumer<LogAppender> acknowledged;
  private final RequestSize requestSize; // guarded by lock
  private final AtomicLong callIds = new AtomicLong();
  private final Semaphore wakeUps; // for the appender's own thread
  private final Object lock = new Object(); // also guards changes of the follower's next index
  private final Map<Long, Request> underWay = new HashMap<>(); // guarded by lock
  private int entriesUnderWay; // the number of requests with entries; guarded by lock
  private long progressSeen; // at the last check for overdue requests; guarded by lock
  private long bytesUnderWay; // of those requests; guarded by lock
  private @Nullable PeerChannel channel; // guarded by lock

  /** The time since which entries have been under way without any response. Guarded by lock. */
  private Timestamp unansweredSince = Timestamp.currentTime();

  private long installingMillis = INSTALLING_MILLIS; // only used by the appender's own thread
  private volatile boolean keepsUp;
  private volatile boolean sleeping;

  /** The last commit that the follower was told of without a response. Written under the lock. */
  private volatile long announced = RaftLog.INVALID_LOG_INDEX;

  private long confirmedNanos; // when the follower last confirmed entries; guarded by lock
  private boolean hasConfirmed; // since the thread last looked; guarded by lock
  private boolean areEntriesRare; // whether the last ones came after a pause; guarded by lock

  /** The call id of the last request if that is a heartbeat under way. Written under the lock. */
  private volatile long openHeartbeat = NO_CALL;

  /**
   * A request that is under way.
   *
   * @param first its first entry; {@link RaftLog#INVALID_LOG_INDEX} if it is a heartbeat
   * @param progress the channel's {@link PeerChannel#progressReports} when it was sent
   */
  private record Request(long first, int bytes, long progress) {
    boolean hasEntries() {
      return first != RaftLog.INVALID_LOG_INDEX;
    }
  }

  /** The connections to the followers. */
  interface Transport {
    /** Returns the channel to the member, at its present address. */
    PeerChannel channel(RaftPeerId member) throws IOException;

    /** Returns the time in which a node must answer. */
    Duration deadline();
  }

  FollowerAppender(
      RaftServer.Division server,
      LeaderState leader,
      FollowerInfo follower,
      Transport transport,
      StoredEntries stored) {
    this(
        server,
        leader,
        follower,
        transport,
        stored,
        appender -> Followers.acknowledged(server, appender),
        new Semaphore(0));
  }

  /**
   * Creates an appender that needs only the interfaces of Ratis's server.
   *
   * @param acknowledged commits what a majority has, after the follower has confirmed more entries
   * @param wakeUps a semaphore without permits, on which the appender's own thread sleeps
   */
  FollowerAppender(
      RaftServer.Division server,
      LeaderState leader,
      FollowerInfo follower,
      Transport transport,
      StoredEntries stored,
      Consumer<LogAppender> acknowledged,
      Semaphore wakeUps) {
    super(server, leader, follower);
    this.transport = transport;
    this.stored = stored;
    this.acknowledged = acknowledged;
    this.wakeUps = wakeUps;
    var limit =
        RaftServerConfigKeys.Log.Appender.bufferByteLimit(server.getRaftServer().getProperties());
    requestSize = new RequestSize(Math.min(BYTES_MAX / 2, limit.getSize()));
  }

  @Override
  public long getCallId() {
    return callIds.get();
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return Comparator.naturalOrder();
  }

  @Override
  public boolean hasPendingDataRequests() {
    synchronized (lock) {
      return entriesUnderWay > 0;
    }
  }

  /** Sends at once what is new, if the follower keeps up. Else wakes the thread. */
  @Override
  public void notifyLogAppender() {
    if (keepsUp && isRunning()) { // a response may come after the appender has been stopped
      try {
        synchronized (lock) {
          while (keepsUp && shouldSendAppendEntries() && !isFull() && send(false)) {
            // Goes on until everything has been sent.
          }
          if (areEntriesRare) {
            var _ = announceCommit();
          }
        }
      } catch (IOException | RuntimeException e) {
        LOG.debug("{}: the thread tries again", this, e);
        keepsUp = false;
      }
    }
    if (!keepsUp || (sleeping && (awaitsCommit() || shouldSendAppendEntries()))) {
      wakeUps.release();
    }
  }

  /** Does what no other thread does, until the node no longer leads. */
  @Override
  public void run() throws InterruptedException {
    try {
      while (isRunning()) {
        forgetOverdueRequests();
        sendIfDue();
        getLeaderState().checkHealth(getFollower());
        pause();
      }
    } catch (IOException | RuntimeException e) {
      if (isRunning()) { // Ratis would start a new appender, whose follower counts for no commit
        LOG.warn("the log cannot be sent to {}; this node steps down", getFollowerId(), e);
        Followers.stepDown(this);
      }
    } finally {
      keepsUp = false;
    }
  }

  private void sendIfDue() throws IOException, InterruptedException {
    try {
      if (shouldSendAppendEntries() || (lacksCommit() && !announceCommit())) {
        boolean onlyHeartbeat = notifyIfSnapshotNeeded();
        sendNext(onlyHeartbeat);
      }
    } catch (OutdatedMemberException _) {
      // The follower counts as silent, so that this node goes on leading the others.
      synchronized (lock) {
        forgetRequests();
      }
      getFollower().getErrorState().updateErrorCount(true);
    }
  }

  /**
   * Sends entries or a heartbeat. The entries count as unsent while they are read, since the
   * appenders of all groups may read from disk at once.
   */
  private void sendNext(boolean onlyHeartbeat) throws IOException {
    synchronized (lock) {
      SharedLimit.Share unsent = connect().unsent();
      boolean heartbeat = onlyHeartbeat || isFull() || !hasAppendEntries();
      if (heartbeat && lacksRoom() && openHeartbeat != NO_CALL && getHeartbeatWaitTimeMs() > 0) {
        return; // a heartbeat for each new entry would also fill the heap
      }
      if (heartbeat) {
        var _ = send(heartbeat);
        return;
      }
      long requestBytes = requestSize.bytes();
      unsent.add(requestBytes);
      try {
        var _ = send(false);
      } finally {
        unsent.add(-requestBytes);
      }
    }
  }

  /** Returns whether the follower may not know of the last commit, and no entry tells it now. */
  private boolean lacksCommit() {
    return hasNewsOfCommit()
        && getFollower().getLastRpcSendTime().elapsedTimeMs() >= COMMIT_MILLIS
        && !hasPendingDataRequests(); // else it could not use the news
  }

  /**
   * Tells a follower that keeps up of the last commit, without a response. Returns whether it did.
   */
  private boolean announceCommit() throws IOException {
    synchronized (lock) {
      if (channel == null || !awaitsCommit() || hasAppendEntries()) {
        return false;
      }
      AppendEntriesRequestProto heartbeat =
          newAppendEntriesRequest(callIds.getAndIncrement(), true);
      if (heartbeat == null || !channel.announce(heartbeat)) {
        return false;
      }
      announced = heartbeat.getLeaderCommit();
      return true;
    }
  }

  /** Returns whether no more entries may be sent now. The caller holds the lock. */
  private boolean isFull() {
    return entriesUnderWay >= REQUESTS_MAX
        || bytesUnderWay >= BYTES_MAX
        || lacksRoom()
        || (entriesUnderWay > 0 && (!keepsUp || channel == null || !channel.isFlowing()));
  }

  /**
   * Returns whether too many bytes of all groups wait for the follower's node. The caller holds the
   * lock.
   */
  private boolean lacksRoom() {
    return channel != null && channel.unsent().isExceeded();
  }

  /** Returns the channel to the follower's present address. The caller holds the lock. */
  private PeerChannel connect() throws IOException {
    PeerChannel present = transport.channel(getFollowerId());
    if (!present.equals(channel)) { // it has another address
      forgetRequests();
      channel = present;
    }
    return present;
  }

  /** Sends a request, if there is something to send. The caller holds the lock. */
  private boolean send(boolean heartbeat) throws IOException {
    PeerChannel present = connect();
    long callId = callIds.getAndIncrement();
    long next = getFollower().getNextIndex();
    AppendEntriesRequestProto request;
    try {
      request = newAppendEntriesRequest(callId, heartbeat);
      if (request == null) {
        return false;
      }
      request = stored.toSend(request);
      if (!keepsUp && getServer().getStateMachine() instanceof ReplicaStateMachine machine) {
        request = request.toBuilder().setUnknownFields(machine.commits().asFields()).build();
      }
    } catch (IOException | RuntimeException e) {
      getFollower().setNextIndex(next); // the reading has moved it
      throw e;
    }
    resetHeartbeatTrigger();
    int entries = request.getEntriesCount();
    long first = entries == 0 ? RaftLog.INVALID_LOG_INDEX : request.getEntries(0).getIndex();
    if (entries > 0) {
      getFollower().increaseNextIndex(first + entries);
      areEntriesRare =
          entriesUnderWay == 0
              && System.nanoTime() - confirmedNanos >= TimeUnit.MILLISECONDS.toNanos(COMMIT_MILLIS);
      if (!areEntriesRare) {
        Adaptation.DELAYED_COMMIT.note();
      }
      if (entriesUnderWay++ == 0) {
        unansweredSince = Timestamp.currentTime();
      }
    }
    int bytes = entries == 0 ? 0 : request.getSerializedSize();
    bytesUnderWay += bytes;
    openHeartbeat = entries == 0 ? callId : NO_CALL;
    underWay.put(callId, new Request(first, bytes, present.progressReports()));
    getFollower().updateLastRpcSendTime(entries == 0);
    present.append(
        request,
        (reply, error) -> {
          if (reply == null) {
            failed(callId, error);
          } else {
            handle(callId, reply);
          }
        });
    return true;
  }

  /**
   * Returns the next request, or null if there is none. The caller holds the lock.
   *
   * <p>Ratis's own method drops the entries if the disk took until the next heartbeat to give them.
   * It also reads beyond the follower's next index, where the cache keeps no segment (ADR 1, hole
   * 37).
   */
  @Override
  public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
      throws RaftLogIOException {
    if (heartbeat || getHeartbeatWaitTimeMs() <= 0) {
      return super.newAppendEntriesRequest(callId, true);
    }
    FollowerInfo follower = getFollower();
    long first = follower.getNextIndex();
    TermIndex previous = getPrevious(first);
    if (previous == null && shouldInstallSnapshot(true)) {
      return null;
    }
    List<LogEntryProto> entries = readFrom(first);
    return entries.isEmpty()
        ? null
        : getLeaderState().newAppendEntriesRequestProto(follower, entries, previous, callId);
  }

  @Override
  public InstallSnapshotRequestProto newInstallSnapshotNotificationRequest(TermIndex first) {
    InstallSnapshotRequestProto notice = super.newInstallSnapshotNotificationRequest(first);
    return getServer().getStateMachine() instanceof ReplicaStateMachine machine
        ? notice.toBuilder().setUnknownFields(machine.commits().asFields()).build()
        : notice;
  }

  /** Returns the entries for one request, and moves the follower's next index along. */
  private List<LogEntryProto> readFrom(long first) throws RaftLogIOException {
    List<LogEntryProto> entries = new ArrayList<>();
    long end = getRaftLog().getNextIndex();
    long bytes = 0;
    for (long index = first; index < end; index++) {
      getFollower().increaseNextIndex(index);
      LogEntryProto entry = getRaftLog().get(index);
      bytes += entry == null ? 0 : entry.getSerializedSize();
      if (entry == null || (bytes > requestSize.bytes() && index > first)) {
        break;
      }
      entries.add(entry);
      if (getServer().getStateMachine() instanceof ReplicaStateMachine machine) {
        machine.used(entry);
      }
    }
    return entries;
  }

  /** Makes the entries of all requests under way be sent again. The caller holds the lock. */
  private void forgetRequests() {
    OptionalLong first =
        underWay.values().stream().filter(Request::hasEntries).mapToLong(Request::first).min();
    clear();
    if (first.isPresent()) {
      FollowerInfo follower = getFollower();
      follower.setNextIndex(Math.max(first.getAsLong(), follower.getMatchIndex() + 1));
    }
  }

  /**
   * Sends entries again whose response is overdue although the connection works. Ratis drops some
   * appends without a response, for example when it installs a snapshot.
   */
  private void forgetOverdueRequests() {
    long deadline = transport.deadline().toMillis();
    synchronized (lock) {
      if (entriesUnderWay == 0) {
        return;
      }
      long before = progressSeen;
      progressSeen = channel == null ? before : channel.progressReports();
      if (channel == null || !channel.isFlowing() || progressSeen != before) {
        unansweredSince = Timestamp.currentTime(); // the follower has not got everything yet
      } else if (unansweredSince.elapsedTimeMs() > deadline) {
        forgetRequests();
      }
    }
  }

  private void clear() {
    underWay.clear();
    announced = RaftLog.INVALID_LOG_INDEX;
    openHeartbeat = NO_CALL;
    entriesUnderWay = 0;
    bytesUnderWay = 0;
    keepsUp = false;
  }

  private @Nullable Request end(long callId) {
    if (callId == openHeartbeat) {
      openHeartbeat = NO_CALL;
    }
    Request request = underWay.remove(callId);
    if (request != null && request.hasEntries()) {
      entriesUnderWay--;
      confirmedNanos = System.nanoTime();
      hasConfirmed = true;
      bytesUnderWay -= request.bytes();
      requestSize.answered(
          request.bytes(), channel != null && channel.progressReports() != request.progress());
      unansweredSince = Timestamp.currentTime();
    }
    return request;
  }

  private void pause() throws InterruptedException {
    int failures = getFollower().getErrorState().getErrorCountToDelay();
    if (failures > 0) {
      rest(failures <= QUICK_RETRIES ? QUICK_PAUSE_MILLIS : longPauseMillis());
    }
    if (awaitsCommit() || areEntriesFrequent()) {
      awaitWakeUp(COMMIT_MILLIS);
      return;
    }
    sleeping = true; // before the check of what is to be sent, so that nothing is missed
    boolean isIdle;
    boolean awaitsRoom;
    synchronized (lock) {
      isIdle = isFull() || !shouldSendAppendEntries();
      awaitsRoom = entriesUnderWay == 0 && hasAppendEntries(); // no response will wake the thread
    }
    if (isIdle && !awaitsCommit()) {
      awaitWakeUp(Math.min(getHeartbeatWaitTimeMs(), awaitsRoom ? ROOM_MILLIS : Long.MAX_VALUE));
    }
    sleeping = false;
  }

  /**
   * Returns a pause that ends before the next heartbeat is due. Else the follower would get only
   * heartbeats, and each refused one takes its next index back by just one entry.
   */
  private long longPauseMillis() {
    return Math.clamp(
        getServer().properties().minRpcTimeoutMs() / 3, QUICK_PAUSE_MILLIS, PAUSE_MILLIS);
  }

  /** Returns whether to look for commits regularly, which costs less than a wake-up for each. */
  private boolean areEntriesFrequent() {
    synchronized (lock) {
      boolean areFrequent = keepsUp && !areEntriesRare && hasConfirmed;
      hasConfirmed = false;
      return areFrequent;
    }
  }

  /**
   * Returns whether the follower has confirmed all entries, but may not know of the last commit.
   */
  private boolean awaitsCommit() {
    return keepsUp && hasNewsOfCommit() && !hasPendingDataRequests();
  }

  /** Returns false while a heartbeat is under way: more would make a slow follower slower. */
  private boolean hasNewsOfCommit() {
    return openHeartbeat == NO_CALL
        && getRaftLog().getLastCommittedIndex()
            > Math.max(announced, getFollower().getCommitIndex());
  }

  private void awaitWakeUp(long millis) throws InterruptedException {
    if (wakeUps.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
      wakeUps.drainPermits();
    }
  }

  /** Waits for the whole time, whatever happens, unless the node no longer leads. */
  private void rest(long millis) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    for (long left = millis; left > 0 && isRunning(); ) {
      awaitWakeUp(left);
      left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
    }
  }

  private void failed(long callId, Throwable error) {
    synchronized (lock) {
      if (!underWay.containsKey(callId)) {
        return; // it is sent again already
      }
      forgetRequests(); // with the failed one, whose entries may be the first to be sent again
    }
    LOG.debug("{}: the follower gave no answer", this, error);
    getFollower().getErrorState().updateErrorCount(true);
    wakeUps.release();
  }

  /** Ratis's own reads and its leader lease are not used, so they learn of no response. */
  private void handle(long callId, AppendEntriesReplyProto reply) {
    FollowerInfo follower = getFollower();
    boolean isAccepted = reply.getResult() == AppendResult.SUCCESS;
    boolean logsDiffer = reply.getResult() == AppendResult.INCONSISTENCY;
    follower.updateLastRpcResponseTime();
    follower.getErrorState().updateErrorCount(logsDiffer);
    boolean hasMore;
    synchronized (lock) {
      Request request = end(callId);
      hasMore = isAccepted && advance(request, provenMatch(reply));
      if (logsDiffer && request != null) { // else an earlier request has had the same response
        clear();
        follower.setNextIndex(getNextIndexForInconsistency(request.first(), reply.getNextIndex()));
      }
    }
    // These calls may take the server's lock, which must come before ours.
    if (isAccepted) {
      getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
    } else if (!logsDiffer && onFollowerTerm(reply.getTerm())) {
      return;
    }
    if (hasMore) {
      acknowledged.accept(this);
    }
    if (!keepsUp || hasAppendEntries() || awaitsCommit()) {
      notifyLogAppender();
    }
  }

  /**
   * Returns the last entry that the response shows the follower to have. A follower refuses entries
   * that it has committed or has in a snapshot, and so never confirms them; its commit index does.
   * Only entries that this leader has committed count that way. The caller holds the lock.
   */
  private long provenMatch(AppendEntriesReplyProto reply) {
    long committed = Math.min(reply.getFollowerCommit(), getRaftLog().getLastCommittedIndex());
    return Math.max(reply.getMatchIndex(), Math.min(committed, getFollower().getNextIndex() - 1));
  }

  /**
   * Notes that the follower has the log up to the index, and returns whether that is new. The
   * caller holds the lock.
   *
   * @param request null if its entries are sent again already; the next index may then jump
   */
  private boolean advance(@Nullable Request request, long matchIndex) {
    FollowerInfo follower = getFollower();
    boolean isNew = follower.updateMatchIndex(matchIndex);
    if (isNew) {
      follower.updateNextIndex(matchIndex + 1);
    }
    keepsUp =
        request != null && follower.getMatchIndex() + BEHIND_MAX >= getRaftLog().getNextIndex();
    return isNew;
  }

  /**
   * Tells the follower to fetch a snapshot, if it needs entries that the log no longer has. Returns
   * whether it does. Blocks until the response.
   */
  private boolean notifyIfSnapshotNeeded() throws IOException, InterruptedException {
    TermIndex first = shouldNotifyToInstallSnapshot();
    if (first == null) {
      installingMillis = INSTALLING_MILLIS;
      return false;
    }
    var notice = newInstallSnapshotNotificationRequest(first);
    if (!isRunning()) {
      return true; // the notice has the replica's present term, which may be the next leader's
    }
    try {
      getFollower().updateLastRpcSendTime(false);
      handle(
          transport
              .channel(getFollowerId())
              .notifyInstallSnapshot(notice, transport.deadline())
              .get(),
          first.getIndex());
    } catch (ExecutionException e) {
      LOG.debug("{}: the follower gave no answer about its snapshot", this, e);
      getFollower().getErrorState().updateErrorCount(true);
    }
    return true;
  }

  private void handle(InstallSnapshotReplyProto reply, long first) throws InterruptedException {
    FollowerInfo follower = getFollower();
    follower.updateLastRpcResponseTime();
    follower.getErrorState().updateErrorCount(false);
    switch (reply.getResult()) {
      case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> {
        long index = reply.getSnapshotIndex();
        synchronized (lock) {
          clear();
          follower.setSnapshotIndex(index);
        }
        follower.setAttemptedToInstallSnapshot();
        getLeaderState().onFollowerCommitIndex(follower, index);
      }
      case SNAPSHOT_UNAVAILABLE -> { // it needs none
        if (first > RaftLog.LEAST_VALID_LOG_INDEX) { // so it has applied the log's first entry
          synchronized (lock) {
            follower.updateNextIndex(first + 1);
          }
        }
        follower.setAttemptedToInstallSnapshot();
      }
      case IN_PROGRESS -> {
        // Each check costs the follower two syncs, but also holds off its election.
        rest(installingMillis);
        long longest = getServer().properties().minRpcTimeoutMs() / 4;
        installingMillis = Math.min(2 * installingMillis, longest);
      }
      case NOT_LEADER -> {
        var _ = onFollowerTerm(reply.getTerm());
      }
      default -> LOG.warn("{}: the follower says {}", this, reply.getResult());
    }
  }
}
