package io.raftkv.adapters.storage.wal;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.CommandBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The log of a standalone node, with its snapshots. One thread writes the gathered batches, syncs
 * once, applies the batches and replies to their callers. The package descriptions of {@code
 * segment} and {@code snapshot} specify the files; docs/storage.md lists the decisions of recovery.
 */
public final class WriteAheadLog implements ReplicatedLog {
  private static final Logger LOG = LogManager.getLogger(WriteAheadLog.class);

  /** The number of batches under way. Those that wait for a sync share the next one. */
  private static final int PIPELINE_DEPTH = 4;

  /** The time between two updates of the durable mark, and between two tries on a full disk. */
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(1);

  /** The time after which an idle log looks whether its files are still there. */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(2);

  private static final Task END = new Task.End();

  private final WalEnvironment environment;
  private final WalOptions options;
  private final WalObserver observer;
  private final ArrivalQueue<Task> queue =
      new ArrivalQueue<>(Runtime.getRuntime().availableProcessors());
  private final Object gate = new Object();
  private final Thread thread = new Thread(this::run, "raftkv-wal");
  private final AtomicReference<@Nullable OpenedLog> log = new AtomicReference<>();
  private boolean closed; // guarded by gate

  private sealed interface Task {
    record Append(LogWriter.Entry entry) implements Task {}

    record TakeSnapshot(CompletableFuture<SnapshotReply> reply) implements Task {}

    record SnapshotEnded() implements Task {}

    record End() implements Task {}
  }

  /**
   * Creates a log in the data folder. The folder is created if need be, but only by the start.
   *
   * @param values the value log, in which the state keeps its large values
   */
  public WriteAheadLog(
      Path dataFolder,
      DataKeys keys,
      GroupValues values,
      WalOptions options,
      WalObserver observer) {
    this(new FolderWalEnvironment(dataFolder, keys, values), options, observer);
  }

  WriteAheadLog(WalEnvironment environment, WalOptions options, WalObserver observer) {
    this.environment = environment;
    this.options = options;
    this.observer = observer;
  }

  @Override
  public LogStart start(ReplicatedState state) throws IOException {
    OpenedLog.Result result =
        OpenedLog.open(
            environment, options, observer, state, () -> queue.add(new Task.SnapshotEnded()));
    return switch (result) {
      case OpenedLog.Result.Refused(String reason) -> new LogStart.Refused(reason);
      case OpenedLog.Result.Opened(OpenedLog opened, LogStart.Ready ready) -> {
        log.set(opened);
        thread.start();
        yield ready;
      }
    };
  }

  @Override
  public CompletableFuture<AppendReply> append(CommandBatch batch) {
    LogWriter.Entry entry = LogWriter.Entry.of(batch, environment.keys());
    Refusal refusal = offer(new Task.Append(entry));
    return refusal == null
        ? entry.reply()
        : CompletableFuture.completedFuture(new AppendReply.Refused(refusal));
  }

  @Override
  public CompletableFuture<SnapshotReply> snapshot() {
    CompletableFuture<SnapshotReply> reply = new CompletableFuture<>();
    Refusal refusal = offer(new Task.TakeSnapshot(reply));
    return refusal == null
        ? reply
        : CompletableFuture.completedFuture(new SnapshotReply.Refused(refusal));
  }

  private @Nullable Refusal offer(Task task) {
    synchronized (gate) { // no task may follow the end
      Refusal refusal = taskRefusal();
      if (refusal == null) {
        queue.add(task);
      }
      return refusal;
    }
  }

  private @Nullable Refusal taskRefusal() {
    OpenedLog opened = log.get();
    if (closed) {
      return Refusal.SHUTTING_DOWN;
    }
    if (opened == null) {
      return Refusal.RECOVERING;
    }
    return opened.unavailableReason() == Refusal.LOG_FAILED ? Refusal.LOG_FAILED : null;
  }

  @Override
  public Tail tail() {
    return options.compaction()
        ? new Tail(options.segmentBytes(), options.compactionMargin())
        : new Tail(0, 0); // the user wants to keep all entries
  }

  @Override
  public int pipelineDepth() {
    return PIPELINE_DEPTH;
  }

  @Override
  public @Nullable Refusal unavailableReason() {
    synchronized (gate) {
      Refusal refusal = taskRefusal();
      OpenedLog opened = log.get();
      return refusal == null && opened != null ? opened.unavailableReason() : refusal;
    }
  }

  @Override
  public @Nullable String trouble() {
    OpenedLog opened = log.get();
    return opened == null ? null : opened.loss();
  }

  private void run() {
    OpenedLog opened = log.get();
    if (opened == null) {
      throw new IllegalStateException("the log's thread runs before its start");
    }
    List<Task> taken = new ArrayList<>();
    long lastMaintenance = System.nanoTime();
    boolean ended = false;
    while (!ended) {
      try {
        queue.takeAll(taken, opened.needsMaintenance() ? MAINTENANCE_INTERVAL : IDLE_INTERVAL);
      } catch (InterruptedException e) {
        LOG.fatal("the log's thread was interrupted: no more writes", e);
        return;
      }
      try {
        ended = process(taken, opened);
        if (System.nanoTime() - lastMaintenance >= MAINTENANCE_INTERVAL.toNanos()) {
          runAtDisk(opened::maintain);
          lastMaintenance = System.nanoTime();
        }
      } catch (RuntimeException | Error error) {
        opened.abandon(error);
        ended = taken.contains(END);
        taken.forEach(task -> replyAfterError(task));
      }
      taken.clear();
    }
    try {
      opened.close();
    } catch (IOException e) {
      LOG.error("the log did not close well; the next start recovers it", e);
    }
  }

  /** Replies to the caller of a task that an internal error has interrupted. */
  private static void replyAfterError(Task task) {
    switch (task) {
      case Task.Append(LogWriter.Entry entry) ->
          entry
              .reply()
              .complete(new AppendReply.Unknown("the log stopped because of an internal error"));
      case Task.TakeSnapshot(CompletableFuture<SnapshotReply> reply) ->
          reply.complete(new SnapshotReply.Refused(Refusal.LOG_FAILED));
      case Task.SnapshotEnded _, Task.End _ -> {}
    }
  }

  /** Returns whether the tasks include the end. */
  private boolean process(List<Task> tasks, OpenedLog opened) {
    boolean ended = false;
    for (Task task : tasks) {
      switch (task) {
        case Task.Append(LogWriter.Entry entry) -> runAtDisk(() -> opened.add(entry));
        case Task.TakeSnapshot(CompletableFuture<SnapshotReply> reply) ->
            runAtDisk(() -> opened.snapshot(reply));
        case Task.SnapshotEnded() -> opened.snapshotEnded();
        case Task.End() -> ended = true;
      }
    }
    runAtDisk(opened::flush);
    return ended;
  }

  /**
   * Runs a step that may wait for the disk, and notifies the observer. All writes wait meanwhile,
   * whether the step syncs, creates a file or updates the mark.
   */
  private void runAtDisk(Runnable step) {
    observer.writing();
    try {
      step.run();
    } finally {
      observer.written();
    }
  }

  @Override
  public void close() throws IOException {
    synchronized (gate) {
      if (!closed) {
        closed = true;
        queue.add(END);
      }
    }
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true; // the current write ends soon, and its callers wait for it
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
