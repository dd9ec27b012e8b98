package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.disk.NoSpaceException;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Snapshot;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.SnapshotObserver;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.snapshot.StateImage;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Takes snapshots when they are due, one at a time, and keeps the newest two. Tells the log which
 * entries the older of them makes unnecessary. For one thread at a time; the executor writes the
 * snapshots.
 */
public final class Snapshotter {
  private static final Logger LOG = LogManager.getLogger(Snapshotter.class);

  /** The number of further images to try if keys move from shard to shard. */
  private static final int ATTEMPTS = 100;

  private final SnapshotFolder snapshots;
  private final CompactableLog log;
  private final SnapshotPolicy policy;
  private final SnapshotObserver observer;
  private final ReplicatedState state;
  private final Executor executor;
  private final Runnable whenEnded;
  private final List<CompletableFuture<SnapshotReply>> waiting = new ArrayList<>();
  private List<CompletableFuture<SnapshotReply>> currentCallers = List.of();
  private @Nullable Snapshot newest; // used by the executor's thread only
  private boolean hasUnusedFiles;
  private boolean running;
  private volatile boolean closing;

  /** A log that can drop the entries that snapshots hold. Called on the executor's thread. */
  @FunctionalInterface
  public interface CompactableLog {
    /** Called when a new snapshot is durable. */
    default void snapshotTaken(AppliedState newest) {}

    /**
     * Drops entries up to this one, since no kept snapshot needs them.
     *
     * @throws IOException if the entries could not be dropped; nothing is lost, and the next
     *     snapshot tries again
     */
    void compact(long oldestSnapshotIndex) throws IOException;
  }

  /**
   * Creates a snapshotter for a recovered log.
   *
   * @param every the least number of writes between two snapshots; 0 to go by the size of the log
   * @param groups supplies the number of groups on this node, which share that size
   * @param whenEnded called on the executor's thread when a snapshot has ended; must cause a call
   *     of {@link #snapshotEnded} on the log's thread
   */
  public Snapshotter(
      SnapshotFolder snapshots,
      CompactableLog log,
      long every,
      IntSupplier groups,
      SnapshotObserver observer,
      ReplicatedState state,
      Executor executor,
      Runnable whenEnded) {
    this.snapshots = snapshots;
    this.log = log;
    policy =
        new SnapshotPolicy(
            every, groups, () -> snapshots.values().addedBytes(), Math::random, System::nanoTime);

    this.observer = observer;
    this.state = state;
    this.executor = executor;
    this.whenEnded = whenEnded;
  }

  /** Counts applied writes and their bytes in the log, and starts a snapshot if it is due. */
  public void applied(long writes, long logBytes) {
    policy.applied(Long.signum(logBytes), writes, logBytes);
    if (!running && (policy.isDue() || hasUnusedFiles)) {
      startSnapshot();
    }
  }

  /**
   * Returns by how many bytes the log grows at most until a snapshot is due, besides values that go
   * to files.
   *
   * @param snapshotBytes the size of the newest snapshot
   */
  public static long longestInterval(long snapshotBytes) {
    return SnapshotPolicy.longestInterval(snapshotBytes);
  }

  /** Counts the entries that the start found after the newest snapshot, each as one write. */
  public void recovered(long entries, long logBytes) throws IOException {
    List<SnapshotFolder.Stored> stored = snapshots.newestFirst();
    if (!stored.isEmpty()) {
      policy.newestHas(snapshots.bytes(stored.getFirst()), 0);
    }
    observer.snapshots(stored.size(), policy.newestBytes());
    hasUnusedFiles = snapshots.values().hasUnused(); // only a snapshot lets these files go
    policy.diskHas(snapshots.files().usableBytes());
    policy.applied(entries, entries, logBytes);
  }

  /**
   * Lets the next snapshot be written even if nothing was applied since the last one, whose file is
   * lost. Call this on the executor's thread.
   */
  public void forgetNewest() {
    newest = null;
  }

  /** Requests a snapshot of everything that has been applied by now. */
  public void request(CompletableFuture<SnapshotReply> reply) {
    waiting.add(reply);
    if (!running) {
      startSnapshot();
    }
  }

  /**
   * Notes that the current snapshot has ended, and starts the next one if a caller waits for it.
   */
  public void snapshotEnded() {
    running = false;
    if (!waiting.isEmpty()) {
      startSnapshot();
    }
  }

  /** Refuses the callers that wait for the next snapshot, because the log is closing. */
  public void close() {
    closing = true;
    waiting.forEach(reply -> reply.complete(new SnapshotReply.Refused(Refusal.SHUTTING_DOWN)));
    waiting.clear();
  }

  /** Refuses the callers whose snapshot never began because the executor was stopped. */
  public void refuseUnstarted() {
    currentCallers.forEach(
        reply -> reply.complete(new SnapshotReply.Refused(Refusal.SHUTTING_DOWN)));
  }

  private void startSnapshot() {
    policy.snapshotStarted();
    hasUnusedFiles = false;
    List<CompletableFuture<SnapshotReply>> callers = List.copyOf(waiting);
    currentCallers = callers;
    waiting.clear();
    StateImage image;
    try {
      image = state.image();
    } catch (IllegalStateException halfApplied) {
      callers.forEach(caller -> caller.complete(new SnapshotReply.Refused(Refusal.LOG_FAILED)));
      throw halfApplied;
    }
    running = true;
    executor.execute(
        () -> {
          SnapshotReply reply;
          try (image) {
            reply = collectOrTake(image);
            for (int i = 0; reply == null && i < ATTEMPTS; i++) {
              try (StateImage next = state.image()) {
                reply = take(next);
              }
            }
            if (reply == null) {
              reply = new SnapshotReply.Failed("keys moved from shard to shard all the time");
            }
          } catch (RuntimeException | Error error) { // the callers need a reply in either case
            LOG.error("a snapshot failed unexpectedly; the log goes on", error);
            reply = new SnapshotReply.Failed("the snapshot failed; see the log of the node");
          }
          for (CompletableFuture<SnapshotReply> caller : callers) {
            caller.complete(reply);
          }
          whenEnded.run();
        });
  }

  /** Returns null if garbage was collected first. An image would keep its history all that time. */
  private @Nullable SnapshotReply collectOrTake(StateImage image) {
    if (!snapshots.values().hasFullFiles()) {
      return take(image);
    }
    image.close();
    snapshots.values().collect(state);
    return null;
  }

  /** Writes a snapshot. Returns null if keys moved meanwhile, so that it needs another image. */
  private @Nullable SnapshotReply take(StateImage image) {
    Snapshot last = newest;
    if (last != null && last.index() == image.view().appliedIndex()) {
      return new SnapshotReply.Taken(last);
    }
    long began = System.nanoTime();
    Snapshot taken;
    try {
      SnapshotFolder.Written written = snapshots.writeOwn(image, System.currentTimeMillis());
      policy.newestHas(written.bytes(), written.historyBytes());
      SnapshotFolder.Stored stored = written.stored();
      taken =
          new Snapshot(
              stored.name(),
              image.view().appliedIndex(),
              image.view().revision(),
              image.view().keys(),
              written.wholeBytes(),
              () -> open(stored));
    } catch (IOException e) {
      if (image.isSpoiled()) {
        return null;
      }
      if (closing) {
        LOG.info("the shutdown interrupted a snapshot; the log still holds all its entries");
        return new SnapshotReply.Refused(Refusal.SHUTTING_DOWN);
      }
      LOG.error("a snapshot could not be written; the log keeps all its entries", e);
      if (e instanceof NoSpaceException) {
        return new SnapshotReply.Refused(Refusal.DISK_FULL);
      }
      return new SnapshotReply.Failed("the snapshot could not be written: " + e.getMessage());
    }
    newest = taken;
    log.snapshotTaken(image.view());

    observer.snapshotTaken(System.nanoTime() - began);
    LOG.debug("snapshot {} of {} keys, {} bytes", taken.name(), taken.keys(), policy.newestBytes());
    removeUnneeded();
    return new SnapshotReply.Taken(taken);
  }

  private InputStream open(SnapshotFolder.Stored stored) throws IOException {
    try {
      return snapshots.open(stored);
    } catch (NoSuchFileException gone) {
      throw new FileNotFoundException(stored.name());
    }
  }

  /**
   * Removes old snapshots and unneeded log entries. After a failure, the next snapshot tries again.
   */
  private void removeUnneeded() {
    try {
      snapshots.keepNewest(SnapshotFolder.KEPT);
      List<SnapshotFolder.Stored> kept = snapshots.newestFirst();
      observer.snapshots(kept.size(), policy.newestBytes());
      if (kept.size() == SnapshotFolder.KEPT) {
        log.compact(kept.getLast().index());
      }
      new SnapshotValues(snapshots).removeUnused();
    } catch (IOException e) {
      LOG.warn(
          "old snapshots, segments or value files could not be removed; trying again later", e);
    }
  }
}
