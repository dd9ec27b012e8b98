package io.raftkv.adapters.raft.lifecycle;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.FdExhaustion;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.log.DroppedLog;
import io.raftkv.adapters.raft.log.FlushMark;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.VoteLimit;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.replica.AppliedIndex;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaNetwork;
import io.raftkv.adapters.raft.replica.ReplicaOptions;
import io.raftkv.adapters.raft.replica.ReplicaPorts;
import io.raftkv.adapters.raft.support.DurableFiles;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.hash.AppliedState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Opens this node's replica of a group, and supervises it. The supervisor closes the replica while
 * the disk is full, or while the process can open no more files. It restarts the replica from its
 * files if its log has failed, if it has closed itself, or if it stands still while its leader goes
 * on. The state in memory stays, and no entry is applied twice.
 */
public final class ReplicaSupervisor {
  private static final Logger LOG = LogManager.getLogger(ReplicaSupervisor.class);
  private static final int MIB = 1 << 20;

  /** The least free space. It is enough for writes under way and for what Ratis allocates. */
  private static final long FREE_BYTES_MIN = 32L * MIB;

  /** The free space at which the node returns: more, so that it does not come and go. */
  private static final long FREE_BYTES_TO_RETURN = 64L * MIB;

  /** The shortest time between two starts of the replica. */
  private static final Duration RESTART_INTERVAL = Duration.ofSeconds(30);

  /** The failures of the log in a row from which the node recovers without a new process. */
  static final int RECOVERIES_MAX = 3;

  /** The time without a failure of the log after which earlier ones no longer count. */
  private static final Duration FAILURES_FORGOTTEN = Duration.ofMinutes(1);

  private final LocalIdentity identity;
  private final ServingState serving;
  private final CurrentReplica current;
  private final RaftOptions options;
  private final SnapshotStore snapshots;
  private final AppliedIndex applied;
  private final PeerStatusTable reports;
  private final VoteLimit limit;
  private final PeerNetwork network;
  private @Nullable ReplicaPorts ports; // guarded by this
  private long openedNanos; // guarded by this
  private int failures; // guarded by this
  private long failedNanos; // guarded by this
  private boolean isRecovering; // guarded by this
  private final FollowerStall stall = new FollowerStall();
  private BooleanSupplier canApply = () -> true; // guarded by this

  public ReplicaSupervisor(
      GroupContext context,
      PeerNetwork network,
      SnapshotStore snapshots,
      PeerStatusTable reports,
      VoteLimit limit) {
    this.network = network;
    this.identity = context.identity();
    this.serving = context.serving();
    this.current = context.current();
    this.options = context.options();
    this.snapshots = snapshots;
    this.applied = context.applied();
    this.reports = reports;
    this.limit = limit;
  }

  /** Sets what each replica works with. Must be called once, before any other method. */
  synchronized void prepare(ReplicaPorts with) {
    ports = with;
  }

  /** Opens the replica with the log in the folder. Returns the bytes that were cut off its end. */
  synchronized long resume(StartCheck.Decision.Resume decision) throws IOException {
    AppliedState snapshot = snapshots.newest();
    long torn = LogPreparation.run(decision, snapshot == null ? -1 : snapshot.appliedIndex());
    limit.require(decision.required());
    open(decision.log().member().clusterId(), decision.members(), decision.end());
    identity.noteFlushMark();
    return torn;
  }

  /** Opens the replica without a log, so that other nodes can reach this one. */
  synchronized void listen() throws IOException {
    open(null, Map.of(), LogPosition.NONE);
  }

  private void open(@Nullable UUID recovered, Map<String, String> members, LogPosition end)
      throws IOException {
    ReplicaPorts with = ports;
    if (with == null) {
      throw new IllegalStateException("not prepared");
    }
    // Ratis creates it later than the check needs it.
    DurableFiles.createPrivateFolder(options.raftFolder());
    Replica replica =
        Replica.open(
            new ReplicaOptions(
                identity.nodeId(),
                options.raftFolder(),
                options.heartbeatTimeout(),
                options.electionTimeout(),
                options.entryBytesMax(),
                options.segmentBytes(),
                end,
                identity.incarnation().admitted()),
            with,
            new ReplicaNetwork(
                identity.address(), options.group(), network.groups(), network.connections()),
            recovered,
            members);
    current.set(replica);
    openedNanos = System.nanoTime();
    stall.begin(openedNanos);
    network.listen(); // not before: a node without a replica would refuse to join a cluster
  }

  /**
   * Stores the identity of the node and creates its log. The periodic check has to wait for that,
   * since it would restart a replica without a log.
   *
   * @param members the initial members of a new cluster; empty if the node joins an existing one
   * @return false if the node has become a member in another way meanwhile, and nothing was done
   * @throws IOException if the disk fails, or the node takes no part in Raft now
   */
  synchronized boolean create(Member member, Map<String, String> members) throws IOException {
    Replica replica = current.get();
    if (replica == null) {
      throw new IOException("the node takes no part in Raft now");
    }
    Member present = identity.member();
    if (present != null && !present.pending()) {
      return false;
    }
    identity.store(member);
    replica.abstainBefore(identity.incarnation().admitted());
    replica.createGroup(member.clusterId(), members);
    identity.change(Member::withLogCreated);
    return true;
  }

  /** Closes the replica, if there is one. Blocks until it is closed. */
  public synchronized void closeReplica() throws IOException {
    Replica replica = current.get();
    current.set(null);
    if (replica != null) {
      replica.close();
    }
  }

  /**
   * Checks the replica, and restarts or closes it if necessary. Called every second by one thread;
   * may block.
   */
  public void tick() {
    try {
      check();
    } catch (IOException e) {
      if (FdExhaustion.explains(e)) {
        refuseForFileShortage();
      } else {
        noteFailure("its folders cannot be used: " + e.getMessage());
      }
    }
  }

  /** Takes the node out of Raft until the next check has opened the replica from its files. */
  synchronized void stopForFailedLog(String reason) throws IOException {
    if (!isRecovering) { // each write that waited reports the same failure
      noteFailure(reason);
    }
    closeReplica();
  }

  private synchronized void noteFailure(String reason) {
    long now = System.nanoTime();
    failures = failures > 0 && now - failedNanos < FAILURES_FORGOTTEN.toNanos() ? failures + 1 : 1;
    failedNanos = now;
    if (failures <= RECOVERIES_MAX) {
      isRecovering = true;
      serving.stop(Refusal.LOG_STALLED, reason + "; the node tries again, but check its disk");
    } else {
      serving.logFailed(reason + "; repair its disk");
    }
  }

  private void check() throws IOException {
    Member member = identity.member();
    ServingState.UnavailableReason unavailableReason = serving.unavailableReason();
    if (serving.isClosed() || member == null) {
      return;
    }
    if (unavailableReason != null) {
      if (unavailableReason.refusal() == Refusal.DISK_FULL
          && usableBytes() > FREE_BYTES_TO_RETURN
          && isPauseOver()) {
        reopen("there is room again");
      } else if (unavailableReason.refusal() == Refusal.LOG_STALLED
          && !FdExhaustion.isNow()
          && isPauseOver()) {
        reopen("its files may be usable again");
      } else {
        closeReplica(); // a node that does not serve must not lead
      }
      return;
    }
    if (serving.isDiskStalled()) {
      stall.begin(System.nanoTime()); // a new replica would hang as well
      return;
    }
    Path log = options.logFolder(member.clusterId());
    if (current.get() != null && !member.pending() && Files.notExists(log)) {
      serving.logFailed(log + " has vanished; mount its disk, or bring the folder back");
      return;
    }
    if (usableBytes() < FREE_BYTES_MIN) {
      stopForFullDisk();
      return;
    }
    Replica replica = current.get();
    if (replica == null || !replica.isOpen()) {
      reopenIfClosed();
    } else if (isStuck(replica)) {
      reopen("it stands still while its leader goes on");
    }
  }

  /**
   * Takes the node out of Raft until its next entry can be applied. Waits for a restart of the
   * replica, which would else put the node back into service.
   */
  synchronized void pause(Refusal refusal, String reason, BooleanSupplier until) {
    canApply = until;
    serving.stop(refusal, reason);
  }

  /**
   * A pause also ends from time to time, since the leader may send a snapshot in place of the
   * entry.
   */
  private synchronized boolean isPauseOver() {
    return canApply.getAsBoolean() || System.nanoTime() - openedNanos > RESTART_INTERVAL.toNanos();
  }

  private long usableBytes() throws IOException {
    Path folder = options.raftFolder();
    long bytes = folder.toFile().getUsableSpace(); // opens no file; 0 if it fails
    return bytes > 0 ? bytes : Files.getFileStore(folder).getUsableSpace();
  }

  /** Takes the node out of service before a write fails because the disk is full. */
  void stopForFullDisk() throws IOException {
    serving.stop(
        Refusal.DISK_FULL,
        "the disk of "
            + options.raftFolder()
            + " has less than "
            + FREE_BYTES_MIN / MIB
            + " MiB left; make room, and the node comes back by itself");
    closeReplica();
  }

  /** Takes the node out of Raft until files can be opened again. Called when its log has failed. */
  void stopForFileShortage() throws IOException {
    refuseForFileShortage();
    closeReplica();
  }

  private void refuseForFileShortage() {
    serving.stop(
        Refusal.LOG_STALLED,
        "the process has reached its limit of open files, and cannot write its log; raise the"
            + " limit (ulimit -n) or close connections, and the node comes back by itself");
  }

  private synchronized void reopenIfClosed() throws IOException {
    Replica replica = current.get();
    if (replica != null && replica.isOpen()) {
      return; // it was opened meanwhile
    }
    if (System.nanoTime() - openedNanos < RESTART_INTERVAL.toNanos()) {
      return; // it may have been removed: the others will report that
    }
    reopen("it has closed itself");
  }

  /**
   * Stores how far a candidate's log must reach to get this node's vote, and restarts the replica.
   * The limit is lifted if the log on disk reaches that far.
   */
  synchronized void setVoteLimit(LogPosition required) throws IOException {
    UUID clusterId = identity.clusterId();
    if (clusterId != null && !serving.isClosed()) {
      closeReplica(); // an open replica writes the mark itself
      FlushMark.storeLimit(options.logFolder(clusterId), required);
      reopen("the limit on its votes has changed");
    }
  }

  /** Returns whether the node gets its whole log again, so that its members may be former ones. */
  boolean hasDroppedLog() {
    UUID clusterId = identity.clusterId();
    return clusterId != null && new DroppedLog(options.logFolder(clusterId)).isMarked();
  }

  /** Opens the replica anew from its files, as after a restart of the process. */
  private synchronized void reopen(String why) throws IOException {
    LOG.warn("restarting the replica: {}", why);
    closeReplica();
    Member member = identity.member();
    if (member == null || serving.isClosed()) {
      return;
    }
    switch (new StartCheck(options, identity)
        .decide(StoredReplica.read(options, identity, snapshots.newest(), List.of()))) {
      case StartCheck.Decision.Resume same -> {
        var _ = resume(same);
        serveAgain();
      }
      case StartCheck.Decision.Refused(String reason) -> {
        serveAgain();
        serving.stop(Refusal.LOG_FAILED, reason);
      }
      case StartCheck.Decision.Damaged damaged -> {
        serveAgain();
        serving.stopUntilRestart(damaged.what() + "; restart it, so that it is repaired");
      }
      case StartCheck.Decision.Create _, StartCheck.Decision.AwaitAdmission _ -> {
        serveAgain();
        serving.stopUntilRestart("its log is missing; restart it");
      }
    }
  }

  private void serveAgain() {
    isRecovering = false;
    canApply = () -> true;
    serving.resume(Refusal.DISK_FULL);
    serving.resume(Refusal.LOG_STALLED);
  }

  /** Returns whether this follower has long applied nothing while its leader commits more. */
  private boolean isStuck(Replica replica) {
    long at = applied.get();
    String leader = replica.leaderId();
    PeerStatus report = leader == null ? null : reports.recent(leader);
    boolean isBusy = serving.refusal() == Refusal.RECOVERING;
    boolean behind = report != null && report.commitIndex() > at && !isBusy;
    return stall.check(behind, at, System.nanoTime());
  }

  /** Returns whether the disk has too little room for the log. */
  boolean isDiskFull() {
    try {
      return usableBytes() < FREE_BYTES_MIN;
    } catch (IOException e) {
      LOG.warn("the free space of the disk cannot be read", e);
      return false;
    }
  }
}
