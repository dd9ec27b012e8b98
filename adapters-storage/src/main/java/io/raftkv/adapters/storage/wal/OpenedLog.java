package io.raftkv.adapters.storage.wal;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.recovery.HistoryReplay;
import io.raftkv.adapters.storage.recovery.Recovery;
import io.raftkv.adapters.storage.recovery.RecoveryTarget;
import io.raftkv.adapters.storage.recovery.SegmentEntries;
import io.raftkv.adapters.storage.recovery.StartPreview;
import io.raftkv.adapters.storage.segment.DurableMark;
import io.raftkv.adapters.storage.segment.Segment;
import io.raftkv.adapters.storage.segment.SegmentFile;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.adapters.storage.snapshot.SnapshotValues;
import io.raftkv.adapters.storage.snapshot.Snapshotter;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.UnreadableValueException;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A recovered write-ahead log: its writer, its snapshots and its lock. It has no thread of its own,
 * so tests can run it step by step. For one thread, except for {@link #unavailableReason()}.
 */
final class OpenedLog {
  private static final Logger LOG = LogManager.getLogger(OpenedLog.class);

  private final LogWriter writer;
  private final Snapshotter snapshotter;
  private final WalThreads threads;
  private final GroupValues values;
  private final Closeable lock;
  private long countedWrites;
  private long countedBytes;

  private OpenedLog(
      LogWriter writer,
      Snapshotter snapshotter,
      WalThreads threads,
      GroupValues values,
      Closeable lock) {
    this.values = values;
    this.writer = writer;
    this.snapshotter = snapshotter;
    this.threads = threads;
    this.lock = lock;
  }

  /** The result of opening a log. */
  sealed interface Result {
    /** The log cannot be used, and nothing in it was changed. */
    record Refused(String reason) implements Result {}

    /** The state is up to date, and the log takes new entries. */
    record Opened(OpenedLog log, LogStart.Ready ready) implements Result {}
  }

  /**
   * Locks the folder, recovers the state, and prepares the log for new entries.
   *
   * @param snapshotEnded called on the snapshot thread; must cause a call of {@link
   *     #snapshotEnded()} on the log's thread
   */
  static Result open(
      WalEnvironment environment,
      WalOptions options,
      WalObserver observer,
      ReplicatedState state,
      Runnable snapshotEnded)
      throws IOException {
    Folder folder = environment.log();
    Closeable lock = folder.tryLock(DataDirectory.LOCK);
    if (lock == null) {
      return new Result.Refused(
          folder.describe("") + " is in use by another process; stop that one first");
    }
    boolean opened = false;
    if (!options.syncOnWrite()) {
      LOG.warn("storage.sync_on_write is false: a power loss can lose the last second of writes");
    }
    GroupValues values = environment.values();
    try {
      SnapshotFolder snapshots = new SnapshotFolder(environment.snapshots(), values);
      openValues(folder, snapshots);
      SnapshotHeader reached =
          new HistoryReplay(snapshots, state, new SegmentEntries(folder)).run();
      RecoveryTarget target = RecoveryTarget.of(state, reached);
      return switch (new Recovery(folder, snapshots, target).run()) {
        case Recovery.Result.Refused refused -> new Result.Refused(refused.reason());
        case Recovery.Result.Recovered recovered -> {
          warnOfMissingLog(folder, state.view());
          OpenedLog log =
              assemble(
                  environment,
                  options,
                  observer,
                  state,
                  snapshotEnded,
                  lock,
                  values,
                  snapshots,
                  recovered);
          opened = true;
          yield new Result.Opened(log, ready(recovered));
        }
      };
    } catch (UnreadableBytesException e) {
      return new Result.Refused(String.valueOf(e.getMessage()));
    } catch (UncheckedIOException | UnreadableValueException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      if (!opened) {
        try (lock) {
          values.discard();
        }
      }
    }
  }

  private static OpenedLog assemble(
      WalEnvironment environment,
      WalOptions options,
      WalObserver observer,
      ReplicatedState state,
      Runnable snapshotEnded,
      Closeable lock,
      GroupValues values,
      SnapshotFolder snapshots,
      Recovery.Result.Recovered recovered)
      throws IOException {
    Folder folder = environment.log();
    Segment segment = resume(folder, recovered);
    setAside(snapshots, recovered);
    WalThreads threads = environment.threads();
    SegmentSet segments = SegmentSet.of(folder, observer);
    SegmentAllocator allocator =
        new SegmentAllocator(folder, options.segmentBytes(), threads.allocation());
    allocator.removeLeftovers();
    allocator.prepare();
    LogWriter writer =
        new LogWriter(
            folder,
            options,
            observer,
            state,
            segments,
            allocator,
            DurableMark.open(folder),
            environment.salts(),
            segment,
            recovered.lastIndex());
    Snapshotter snapshotter =
        new Snapshotter(
            snapshots,
            new LogCompaction(folder, segments, options, observer),
            options.snapshotEvery(),
            () -> 1,
            observer,
            state,
            threads.snapshots(),
            snapshotEnded);
    snapshotter.recovered(recovered.replayed(), recovered.replayedBytes());
    values.scrub(state);
    return new OpenedLog(writer, snapshotter, threads, values, lock);
  }

  /** Makes room for the values in the log, but only if the log is known to have them. */
  private static void openValues(Folder log, SnapshotFolder snapshots)
      throws IOException, UnreadableBytesException {
    SnapshotValues files = new SnapshotValues(snapshots);
    files.open();
    if (files.lacksRoom() && StartPreview.ofStandalone(log, snapshots) == null) {
      files.removeUnlisted();
    }
  }

  /** A snapshot that was copied by hand serves as a backup, so this is no reason to refuse. */
  private static void warnOfMissingLog(Folder log, AppliedState loaded) throws IOException {
    if (DurableMark.firstBadSlot(log) >= 0) {
      LOG.warn(
          "{} is damaged, so nothing proves that the log is complete",
          log.describe(DurableMark.NAME));
    }
    if (loaded.appliedIndex() > 0 && !loaded.restored() && SegmentFile.list(log).isEmpty()) {
      LOG.warn(
          "{} has no log, so the store goes on from a snapshot of revision {}, without any later"
              + " writes. If the copy of this folder is unfinished, stop now and copy it again,"
              + " into an empty folder",
          log.describe(""),
          loaded.revision());
    }
  }

  private static LogStart.Ready ready(Recovery.Result.Recovered recovered) {
    Recovery.OpenEnd end = recovered.end();
    return new LogStart.Ready(
        recovered.lastIndex(),
        recovered.snapshotIndex(),
        recovered.replayed(),
        end == null ? 0 : end.dirtyBytes());
  }

  /**
   * Opens the last segment, if it takes more entries, and erases any unfinished write at its end.
   *
   * <p>An earlier process may have been killed between a write or rename and its sync, or its sync
   * may have failed. So what recovery has read is first made durable.
   */
  private static @Nullable Segment resume(Folder folder, Recovery.Result.Recovered recovered)
      throws IOException {
    Recovery.Unproven unproven = recovered.unproven();
    if (unproven != null) {
      Segment.rewrite(folder, unproven.segment(), unproven.from(), unproven.to());
    }
    folder.sync();
    Recovery.OpenEnd end = recovered.end();
    if (end == null) {
      return null;
    }
    Segment segment = Segment.resume(folder, end.segment(), end.offset(), end.chain());
    if (end.dirtyBytes() > 0) {
      segment.erase(end.dirtyBytes());
      LOG.warn(
          "{}: cut off {} bytes of a write that was never acknowledged",
          folder.describe(end.segment().name()),
          end.dirtyBytes());
    }
    return segment;
  }

  private static void setAside(SnapshotFolder snapshots, Recovery.Result.Recovered recovered)
      throws IOException {
    recovered
        .skipped()
        .forEach(bad -> LOG.error("{}; the start used older data instead", bad.reason()));
    snapshots.setAside(recovered.skipped());
    snapshots.removeUnfinished();
    new SnapshotValues(snapshots).removeUnlisted();
  }

  /** Returns why appends are refused now, or null if they can succeed. Thread-safe. */
  @Nullable Refusal unavailableReason() {
    return writer.unavailableReason();
  }

  /** Works as {@link LogWriter#loss}. Thread-safe. */
  @Nullable String loss() {
    return writer.loss();
  }

  /** Adds the entry to the next write. */
  void add(LogWriter.Entry entry) {
    writer.add(entry);
  }

  /** Makes all added entries durable, applies them and replies to their callers. */
  void flush() {
    writer.flush();
    if (writer.unavailableReason() == Refusal.LOG_FAILED) {
      return; // the error may have left the state half changed, so take no snapshot of it
    }
    long writes = writer.appliedWrites();
    long bytes = writer.appliedBytes();
    snapshotter.applied(writes - countedWrites, bytes - countedBytes);
    countedWrites = writes;
    countedBytes = bytes;
  }

  /** Takes a snapshot that includes all entries added before. */
  void snapshot(CompletableFuture<SnapshotReply> reply) {
    writer.flush();
    snapshotter.request(reply);
  }

  /**
   * Notes that the current snapshot has ended, and starts the next one if a caller waits for it.
   */
  void snapshotEnded() {
    snapshotter.snapshotEnded();
  }

  /** Returns whether {@link #maintain} has anything to do. */
  boolean needsMaintenance() {
    return writer.needsMaintenance();
  }

  /** Marks how far the log is durable, and retries after a full disk. Runs every second. */
  void maintain() {
    writer.maintain();
  }

  /** Stops the log after an internal error. The outcome of all added entries is unknown. */
  void abandon(Throwable error) {
    writer.abandon(error);
  }

  /** Makes all entries durable, closes the log and unlocks the folder. */
  void close() throws IOException {
    snapshotter.close();
    threads.close();
    snapshotter.refuseUnstarted();
    try (Closeable _ = lock;
        Closeable _ = values::close) {
      writer.close();
    }
  }
}
