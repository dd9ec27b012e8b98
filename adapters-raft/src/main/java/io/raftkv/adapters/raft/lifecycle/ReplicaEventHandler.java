package io.raftkv.adapters.raft.lifecycle;

import io.raftkv.adapters.raft.gossip.DivergenceDetector;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.ElectionHistory;
import io.raftkv.adapters.raft.group.FdExhaustion;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.options.RaftObserver;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.AppliedIndex;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaEvents;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.StoredValue;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Handles the events of this node's replica: new leaders, applied entries, log failures and
 * snapshots to fetch.
 */
public final class ReplicaEventHandler implements ReplicaEvents {
  private static final Logger LOG = LogManager.getLogger(ReplicaEventHandler.class);

  /** The longest time in which a snapshot is loaded, unless its replica has closed meanwhile. */
  private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(10);

  private final String group;
  private final LocalIdentity identity;
  private final ServingState serving;
  private final CurrentReplica current;
  private final PeerCalls peers;
  private final SnapshotStore snapshots;
  private final AppliedIndex applied;
  private final DivergenceDetector divergence;
  private final ReplicaSupervisor supervisor;
  private final Runnable leaveAsOldCopy;
  private final RaftThreads threads;
  private final RaftObserver observer;
  private final ElectionHistory elections = new ElectionHistory();
  private volatile Runnable onNewLeader = () -> {};

  public ReplicaEventHandler(
      GroupContext context,
      SnapshotStore snapshots,
      DivergenceDetector divergence,
      ReplicaSupervisor supervisor,
      Runnable leaveAsOldCopy,
      RaftObserver observer) {
    this.group = context.options().group();
    this.identity = context.identity();
    this.serving = context.serving();
    this.current = context.current();
    this.peers = context.peers();
    this.snapshots = snapshots;
    this.applied = context.applied();
    this.divergence = divergence;
    this.supervisor = supervisor;
    this.leaveAsOldCopy = leaveAsOldCopy;
    this.threads = context.threads();
    this.observer = observer;
  }

  @Override
  public void leaderChanged(String leaderId) {
    Replica replica = current.get();
    long term = replica == null ? 0 : replica.term();
    if (elections.recordLeader(leaderId, term)) {
      LOG.info("{} leads {}in term {}", leaderId, group.isEmpty() ? "" : group + " ", term);
      onNewLeader.run();
    }
  }

  /** Sets what runs when there is a new leader. It must not block. */
  public void onNewLeader(Runnable action) {
    onNewLeader = action;
  }

  /** Returns the leaders since this node's start. */
  public ElectionHistory elections() {
    return elections;
  }

  @Override
  public void applied(AppliedState view, int commands) {
    divergence.applied(view);
    if (commands > 0) {
      observer.batchApplied(commands);
    }
  }

  @Override
  public void writing() {
    current.usingDisk(true);
    observer.writing();
  }

  @Override
  public void synced(long nanos) {
    observer.synced(nanos);
  }

  @Override
  public void written() {
    current.usingDisk(false);
    observer.written();
  }

  /** Takes the node out of Raft: a voter whose promises are not on disk would be a danger. */
  @Override
  public void logFailed(@Nullable Throwable error) {
    LOG.error("the log of this node cannot be written", error);
    threads.work(
        () -> {
          try {
            if (supervisor.isDiskFull()) {
              supervisor.stopForFullDisk();
            } else if (FdExhaustion.explains(error)) {
              supervisor.stopForFileShortage();
            } else {
              supervisor.stopForFailedLog(
                  "its log cannot be written ("
                      + (error == null ? "no reason given" : error.getMessage())
                      + ")");
            }
          } catch (IOException e) {
            LOG.warn("the replica could not be closed cleanly", e);
          }
        });
  }

  @Override
  public void cannotApply(long index, Throwable error) {
    if (error instanceof NewerFormatException newer) {
      stopOutdated(newer.in("entry " + index + " of the log"));
      return;
    }
    LOG.fatal(
        "entry {} cannot be applied and must not be skipped; this node stops serving",
        index,
        error);
    serving.stop(
        Refusal.LOG_FAILED,
        "entry "
            + index
            + " cannot be applied ("
            + error.getMessage()
            + "); this version cannot continue, see the log of the node");
  }

  @Override
  public void cannotWriteValues(Throwable error) {
    Refusal refusal =
        Objects.requireNonNullElse(snapshots.valuesUnavailableReason(), Refusal.LOG_STALLED);
    if (refusal == Refusal.LOG_FAILED) {
      serving.logFailed(error.getMessage() + "; repair its disk");
      return;
    }
    String reason =
        error.getMessage()
            + "; make room on the disk of storage.data_dir or repair it, and the node comes back by itself";
    threads.work(
        () -> supervisor.pause(refusal, reason, () -> snapshots.valuesUnavailableReason() == null));
  }

  @Override
  public void cannotReadValue(long index, StoredValue value, Throwable error) {
    String reason =
        "entry "
            + index
            + " needs a value, but "
            + error.getMessage()
            + "; the node comes back by itself with the copy of another member. If its log says that no other node has the value, replace this node";
    threads.work(() -> supervisor.pause(Refusal.LOG_STALLED, reason, value::isReadable));
  }

  @Override
  public void diverged() {
    if (group.isEmpty() && current.members().replicas().equals(Set.of(identity.nodeId()))) {
      leaveAsOldCopy.run(); // after a restart it would lead alone again
      return;
    }
    serving.stop(
        Refusal.DIVERGED,
        "it has applied writes that the cluster has lost; see WritesLost in the runbook");
  }

  @Override
  public void ruleBroken(String violation) {
    serving.stop(
        Refusal.LOG_FAILED,
        violation
            + "; please report this fault. Remove the node from the cluster, move its folders away"
            + " and let it join again");
  }

  /** Takes the node out of service. Its data are intact, and a later version can read them. */
  private void stopOutdated(NewerFormatException error) {
    serving.stop(Refusal.OUTDATED, String.valueOf(error.getMessage()));
  }

  /**
   * Drops the entries up to this one, which no snapshot needs, but keeps that many of the newest.
   */
  public void snapshotTaken(long oldest, int kept) {
    Replica replica = current.get();
    if (replica != null && oldest >= 0) {
      long began = System.nanoTime();
      var _ =
          replica
              .purge(oldest, kept)
              .thenAccept(
                  entries -> {
                    if (entries > 0) {
                      observer.compacted(entries, System.nanoTime() - began);
                    }
                  });
    }
  }

  @Override
  public CompletableFuture<@Nullable AppliedState> fetchSnapshot(String leader, long firstIndex) {
    // The leader cannot send its first entry, since it does not know the term of the one before.
    if (firstIndex <= applied.get()) {
      return CompletableFuture.completedFuture(null); // Ratis asks this of each new member
    }
    CompletableFuture<@Nullable AppliedState> fetched = new CompletableFuture<>();
    serving.installing(true);
    threads.work(
        () -> {
          try {
            AppliedState view = fetch(leader, firstIndex);
            fetched.complete(view);
            // The node applies nothing until the snapshot has replaced its state, which takes a
            // while.
            var _ =
                applied
                    .reached(view.appliedIndex())
                    .orTimeout(LOAD_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .whenComplete((_, _) -> serving.installing(false));
          } catch (NewerFormatException error) {
            stopOutdated(error.in("the snapshot of " + leader));
            fetched.completeExceptionally(error);
            serving.installing(false);
          } catch (IOException | MalformedBytesException | RuntimeException error) {
            LOG.warn(
                "no snapshot{} could be fetched from {}; trying again", ofGroup(), leader, error);
            fetched.completeExceptionally(error);
            serving.installing(false);
          }
        });
    return fetched;
  }

  private AppliedState fetch(String leader, long firstIndex)
      throws IOException, MalformedBytesException {
    UUID clusterId = identity.clusterId();
    if (clusterId == null || leader.isEmpty()) {
      throw new IOException("the address of the leader is not known yet");
    }
    AppliedState newest = snapshots.newest();
    if (newest != null && newest.appliedIndex() >= firstIndex - 1) {
      return newest; // fetched before a restart, or taken since
    }
    long began = System.nanoTime();
    LOG.info(
        "fetching a snapshot{} from {}: its log begins at entry {}", ofGroup(), leader, firstIndex);
    long term = current.term();
    try (InputStream in =
        peers.snapshot(
            leader,
            new PeerMessage.FetchSnapshot(clusterId, firstIndex - 1, true),
            () -> current.term() == term)) {
      AppliedState view = snapshots.adopt(in);
      observer.installed(System.nanoTime() - began);
      LOG.info(
          "fetched a snapshot of {} keys{}, up to entry {}",
          view.keys(),
          ofGroup(),
          view.appliedIndex());
      return view;
    }
  }

  /** Returns the words that name a shard in a line of the log; none for the first group. */
  private String ofGroup() {
    return group.isEmpty() ? "" : " of " + group;
  }
}
