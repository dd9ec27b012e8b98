package io.raftkv.adapters.raft.replica;

import io.raftkv.adapters.raft.log.FlushMark;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.LogSync;
import io.raftkv.adapters.raft.log.VoteLimit;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.log.BatchCipher;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.snapshot.StateLoader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Terms;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Connects Ratis's state machine to ours: it decodes entries, applies them and reports them.
 *
 * <p>It never throws an exception into Ratis's apply thread, which would close the group on every
 * replica, and again at each restart. An entry that cannot be applied takes the node out of service
 * with a message. It is never skipped.
 */
final class ReplicaStateMachine extends BaseStateMachine {
  private static final long FIRST_TERM = 1;

  private final ReplicatedState state;
  private final SnapshotStore snapshots;
  private final BatchCodec codec;
  private final BatchCipher cipher;
  private final AppliedIndex applied;
  private final ReplicaEvents events;
  private final PendingProposals proposals;
  private final VoteLimit limit;
  private final LogPosition end;
  private final ReplicaPorts.Losses losses;
  private volatile @Nullable FlushTracker flushes;
  private volatile @Nullable CommitTracker commits;
  private volatile RaftServer.@Nullable Division division;
  private volatile @Nullable CacheTrimmer cache; // null until the log is open
  private volatile boolean stuck;
  private volatile @Nullable TermIndex fetchedFor;
  private @Nullable StoredValue unreadable; // apply thread only

  /**
   * Creates the state machine of one replica.
   *
   * @param end the last entry that the node has when the replica starts
   */
  ReplicaStateMachine(ReplicaPorts ports, PendingProposals proposals, LogPosition end) {
    this.proposals = proposals;
    this.end = end;
    limit = ports.limit();
    losses = ports.losses();
    state = ports.state();
    snapshots = ports.snapshots();
    codec = ports.codec();
    cipher = ports.cipher();
    applied = ports.applied();
    events = ports.events();
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage)
      throws IOException {
    getLifeCycle()
        .startAndTransition(
            () -> {
              super.initialize(server, groupId, storage);
              RaftServer.Division open = server.getDivision(groupId);
              division = open;
              LogSync.syncOpenSegment(storage.getStorageDir().getCurrentDir().toPath());
              FlushMark mark =
                  FlushMark.create(
                      storage.getStorageDir().getRoot().toPath(), end, limit.required());
              commits =
                  new CommitTracker(
                      mark,
                      () -> open.getInfo().getCurrentTerm(),
                      () -> Math.max(applied.get(), open.getRaftLog().getLastCommittedIndex()),
                      losses,
                      events);
              FlushTracker tracker = new FlushTracker(mark, storage.getMetadataFile(), events);
              flushes = tracker;
              RatisMeasurements.observeSyncs(
                  RaftGroupMemberId.valueOf(server.getId(), groupId), tracker);
              startFromSnapshot();
            });
  }

  @Override
  public DataApi data() {
    FlushTracker tracker = flushes;
    return tracker == null ? DataApi.DEFAULT : tracker;
  }

  CommitTracker commits() {
    return Objects.requireNonNull(commits, "Ratis has opened no log");
  }

  void limitCache(CacheTrimmer trimmer) {
    trimmer.emptyIfIdle(); // Ratis has read the last segment
    cache = trimmer;
  }

  /** Notes that the entry was taken from the log's cache. */
  void used(LogEntryProto entry) {
    CacheTrimmer trimmer = cache;
    if (trimmer != null) {
      trimmer.used(entry.getSerializedSize());
    }
  }

  void emptyIdleCache() {
    CacheTrimmer trimmer = cache;
    if (trimmer != null) {
      trimmer.emptyIfIdle();
    }
  }

  /** Returns whether Ratis's flush index may count entries that the log no longer has. */
  boolean isTruncating() {
    FlushTracker tracker = flushes;
    return tracker != null && tracker.isTruncating();
  }

  @Override
  public void close() throws IOException {
    super.close();
    FlushTracker tracker = flushes;
    if (tracker != null) {
      tracker.close();
    }
  }

  /**
   * Starts from the newest snapshot. If only Ratis was restarted, the state may be further, or may
   * be behind a snapshot that was fetched but not installed.
   */
  private void startFromSnapshot() throws IOException {
    AppliedState newest = snapshots.newest();
    if (newest != null && newest.appliedIndex() > state.view().appliedIndex()) {
      loadSnapshot();
    } else if (newest != null) {
      continueAfter(newest);
    }
  }

  private void continueAfter(AppliedState snapshot) {
    if (snapshot.appliedTerm() >= FIRST_TERM) {
      commits().committed(new LogPosition(snapshot.appliedTerm(), snapshot.appliedIndex()), false);
    }
    setLastAppliedTermIndex(positionOf(snapshot));
    applied.advance(snapshot.appliedIndex());
  }

  /**
   * Returns the position of the state, in the first term at least. A restored state, with which a
   * cluster begins, has no term. Ratis would take a log after such a state for an empty one, and
   * count no vote of the node. Several such nodes would never have a leader.
   */
  private static TermIndex positionOf(AppliedState view) {
    return TermIndex.valueOf(Math.max(FIRST_TERM, view.appliedTerm()), view.appliedIndex());
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    AppliedState newest = snapshots.newest();
    return newest == null ? null : new SnapshotPosition(positionOf(newest));
  }

  /** The position of a snapshot. Ratis neither sends nor keeps any of its files. */
  private record SnapshotPosition(TermIndex position) implements SnapshotInfo {
    @Override
    public TermIndex getTermIndex() {
      return position;
    }

    @Override
    public List<FileInfo> getFiles() {
      return List.of();
    }
  }

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) {
    return TransactionContext.newBuilder()
        .setStateMachine(this)
        .setClientRequest(request)
        .setStateMachineContext(request.getMessage())
        .build();
  }

  /** Notes a proposal just before its entry is added to the log. Called in the order of the log. */
  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction) {
    if (transaction.getStateMachineContext() instanceof Proposal proposal) {
      proposal.noteAppending(transaction);
      proposals.add(proposal);
    }
    return transaction;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    long index = entry.getIndex();
    used(entry);
    if (stuck) { // no entry may be applied after a failed one
      // Ratis would log each failure. The proposer takes an empty reply for an unknown outcome.
      return CompletableFuture.completedFuture(Message.EMPTY);
    }
    try {
      Object context = transaction.getStateMachineContext();
      commits().committed(new LogPosition(entry.getTerm(), index), context instanceof Proposal);
      AppliedReply reply = apply(entry, context);
      updateLastAppliedTermIndex(entry.getTerm(), index);
      applied.advance(index);
      proposals.applied(entry.getTerm(), index, reply);
      return CompletableFuture.completedFuture(reply == null ? Message.EMPTY : reply);
    } catch (MalformedBytesException | RuntimeException error) {
      stuck = true;
      if (unreadable != null) {
        events.cannotReadValue(index, unreadable, error);
      } else if (error instanceof UncheckedIOException) { // the state is unchanged
        events.cannotWriteValues(error);
      } else {
        events.cannotApply(index, error);
      }
      return CompletableFuture.failedFuture(error);
    }
  }

  private @Nullable AppliedReply apply(LogEntryProto entry, @Nullable Object context)
      throws MalformedBytesException {
    var data = entry.getStateMachineLogEntry().getLogData();
    if (entry.getIndex() <= state.view().appliedIndex()) {
      return null; // applied before Ratis was restarted within this process
    }
    CommandBatch batch =
        context instanceof Proposal proposal
            ? proposal.batch()
            : codec.decode(cipher.decrypt(data.asReadOnlyByteBuffer()));
    loadValues(batch);
    List<Outcome> outcomes = state.apply(new LogEntry(entry.getTerm(), entry.getIndex(), batch));
    int writes = 0;
    for (Command command : batch.commands()) {
      writes += Command.writes(command);
    }
    snapshots.applied(writes, data.size());
    events.applied(state.view(), batch.commands().size());
    return new AppliedReply(entry.getIndex(), outcomes);
  }

  /**
   * Reads the values that the batch may need while the state is unchanged, so that the entry can
   * wait for the repair of a damaged value. A lone member gets no repair, and tries the entry
   * anyway.
   */
  private void loadValues(CommandBatch batch) {
    for (StoredValue value : state.neededValues(batch)) {
      try {
        value.cache(value.unsafeArray());
      } catch (UnreadableValueException e) {
        if (e.isPassing()
            || Members.of(Objects.requireNonNull(division).getRaftConf()).names().size() > 1) {
          unreadable = value;
          throw e;
        }
      }
    }
  }

  /** Notes an entry of Ratis's own, such as a change of the members. */
  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    if (!stuck) {
      commits().committed(new LogPosition(term, index), false);
      super.notifyTermIndexUpdated(term, index);
      applied.advance(index);
      proposals.applied(term, index, null);
    }
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
    Terms.storeBeforeFollowing(Objects.requireNonNull(division));
    events.leaderChanged(leader.toString());
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failedEntry) {
    if (failedEntry != null && failedEntry.hasConfigurationEntry()) {
      stuck = true; // after a later snapshot, the next replica would not store these members
    }
    events.logFailed(cause);
  }

  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex first) {
    String leader = role.getFollowerInfo().getLeaderInfo().getId().getAddress();
    return events
        .fetchSnapshot(leader, first.getIndex())
        .thenApply(
            view -> {
              fetchedFor = view == null ? null : first;
              return view == null ? null : positionOf(view);
            });
  }

  /** Returns the first entry of the notice whose snapshot waits to be installed; null if none. */
  @Nullable TermIndex fetchedFor() {
    return fetchedFor;
  }

  @Override
  public void pause() {
    fetchedFor = null;
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  @Override
  public void notifySnapshotInstalled(InstallSnapshotResult result, long index, RaftPeer peer) {
    if (result == InstallSnapshotResult.SNAPSHOT_INSTALLED) {
      Objects.requireNonNull(flushes).snapshotInstalled();
    }
  }

  /** Replaces the state with the fetched snapshot, on the apply thread. */
  @Override
  public void reinitialize() throws IOException {
    getLifeCycle().transition(LifeCycle.State.STARTING);
    loadSnapshot();
    proposals.abandon("a snapshot has replaced its entry");
    getLifeCycle().transition(LifeCycle.State.RUNNING);
  }

  private void loadSnapshot() throws IOException {
    StateLoader loader = state.loader();
    AppliedState view;
    try {
      view = snapshots.load(loader);
    } catch (MalformedBytesException e) {
      throw new IOException("the snapshot that was fetched is damaged: " + e.getMessage(), e);
    }
    if (view.appliedIndex() > state.view().appliedIndex()) {
      state.install(loader, view);
      events.applied(view, 0);
    }
    continueAfter(view);
  }
}
