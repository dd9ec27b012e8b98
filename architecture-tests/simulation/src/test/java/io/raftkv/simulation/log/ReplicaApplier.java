package io.raftkv.simulation.log;

import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The apply thread of a replica, with its snapshots. It checks that the replica computes the same
 * outcomes and the same hash as the reference, whatever snapshot it began with.
 */
final class ReplicaApplier {

  private final SimulatedReplica replica;
  private final SimulatedGroup group;
  private final Simulator simulator;
  private final ReplicatedState state;
  private long appliedIndex;
  private long commitIndex;
  private long snapshotBegunAt;
  private boolean isScheduled;

  ReplicaApplier(SimulatedReplica replica, ReplicatedState state) {
    this.replica = replica;
    this.group = replica.group;
    this.simulator = group.simulator;
    this.state = state;
  }

  long appliedIndex() {
    return appliedIndex;
  }

  /** Loads the newest snapshot, or the older one and the log between them. */
  void recover() {
    ReplicaDisk files = replica.files();
    if (files != null && files.newest != null) {
      simulator.count(RareEvent.RESTART_FROM_SNAPSHOT);
      install(files.older != null && simulator.random().nextBoolean() ? files.older : files.newest);
      while (appliedIndex < files.snapshotIndex()) {
        applyNext();
      }
    }
  }

  void applyUpTo(long index) {
    commitIndex = Math.max(commitIndex, index);
    boolean isHeld = group.holdsFollowers && replica.ledTerm() == null;
    if (!isScheduled && !isHeld && appliedIndex < commitIndex) {
      isScheduled = true;
      replica.process().runAfter(replica.diskDelay(), this::applySome);
    }
  }

  /** Applies some entries, so that other threads see states in between. */
  private void applySome() {
    ReplicaDisk files = replica.requireFiles();
    if (!replica.takesPart()) {
      return;
    }
    if (appliedIndex < files.purgedIndex) {
      simulator.count(RareEvent.SNAPSHOT_INSTALLED);
      install(Objects.requireNonNull(files.newest));
    } else {
      long last = simulator.random().nextLong(appliedIndex, commitIndex) + 1;
      while (appliedIndex < last) {
        applyNext();
      }
    }
    if (appliedIndex - snapshotBegunAt >= group.options.snapshotEvery()) {
      var _ = takeSnapshot();
    }
    isScheduled = false;
    applyUpTo(commitIndex);
  }

  private void install(StoredSnapshot snapshot) {
    snapshot.installInto(state);
    try (StateImage installed = state.image()) {
      simulator.countIf(!installed.history().isEmpty(), RareEvent.HISTORY_FROM_SNAPSHOT);
    }
    appliedIndex = snapshot.index();
    snapshotBegunAt = appliedIndex;
    replica.applied(appliedIndex, new AppendReply.Unknown("a snapshot has replaced its entry"));
  }

  private void applyNext() {
    long index = appliedIndex + 1;
    SimulatedGroup.Entry entry = group.entry(index);
    CommandBatch batch = entry.batch();
    if (batch != null) {
      List<Outcome> outcomes = state.apply(new LogEntry(entry.term(), index, batch));
      simulator.check(
          outcomes.equals(entry.outcomes()) && state.view().equals(entry.view()),
          () ->
              "%s differs after entry %d of group %d: %s and %s instead of %s and %s"
                  .formatted(
                      replica.name(),
                      index,
                      group.id,
                      outcomes,
                      state.view(),
                      entry.outcomes(),
                      entry.view()));
    }
    appliedIndex = index;
    replica.applied(index, new AppendReply.Applied(index, entry.outcomes()));
  }

  /** Takes an image now, and writes it a little later while the replica goes on. */
  CompletableFuture<SnapshotReply> takeSnapshot() {
    snapshotBegunAt = appliedIndex;
    replica.beforeSnapshot.run();
    StateImage image = state.image();
    return replica
        .process()
        .after(replica.diskDelay().multipliedBy(20))
        .thenApply(_ -> write(image));
  }

  private SnapshotReply write(StateImage image) {
    try (image) {
      StoredSnapshot snapshot = StoredSnapshot.of(image);
      if (!image.history().isEmpty()) {
        replica.requireFiles().add(StoredSnapshot.withHistory(image));
      } else {
        snapshot.verify(); // now, since most snapshots are never loaded
        replica.requireFiles().add(snapshot);
      }
      return new SnapshotReply.Taken(snapshot.asSnapshot());
    } catch (IOException isVoid) {
      return new SnapshotReply.Failed(isVoid.toString());
    }
  }
}
