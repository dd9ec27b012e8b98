package io.raftkv.testkit;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A log in memory that applies at once, gives the reply of the test, or fails. */
public final class ScriptedLog implements ReplicatedLog {
  private final ReplicatedState state;
  private long index;

  /** The reply to appends; null applies the batch. */
  public volatile @Nullable AppendReply appendReply;

  /** Whether the log breaks its contract and throws. */
  public volatile boolean broken;

  /** The reply to requests for a snapshot. */
  public volatile SnapshotReply snapshotReply = new SnapshotReply.Refused(Refusal.RECOVERING);

  /** A future for which replies wait; null while they do not wait. */
  public volatile @Nullable CompletableFuture<Void> held;

  /** The traces that came with the last append. */
  public volatile List<RequestTrace> followed = List.of();

  private volatile boolean appending;

  public ScriptedLog(ReplicatedState state) {
    this.state = state;
  }

  @Override
  public LogStart start(ReplicatedState ignored) {
    return new LogStart.Ready(0, 0, 0, 0);
  }

  @Override
  public synchronized CompletableFuture<AppendReply> append(CommandBatch batch) {
    appending = true;
    if (broken) {
      throw new IllegalStateException("the test broke the log");
    }
    AppendReply reply = appendReply;
    if (reply == null) {
      index++;
      reply = new AppendReply.Applied(index, state.apply(new LogEntry(index, batch)));
    }
    AppendReply last = reply;
    CompletableFuture<Void> gate = held;
    return gate == null
        ? CompletableFuture.completedFuture(last)
        : gate.thenApply(released -> last);
  }

  @Override
  public CompletableFuture<AppendReply> append(CommandBatch batch, List<RequestTrace> traces) {
    followed = traces;
    return append(batch);
  }

  /** Returns whether an append has come. */
  public boolean appending() {
    return appending;
  }

  @Override
  public CompletableFuture<SnapshotReply> snapshot() {
    return CompletableFuture.completedFuture(snapshotReply);
  }

  @Override
  public int pipelineDepth() {
    return 1;
  }

  @Override
  public @Nullable Refusal unavailableReason() {
    return null;
  }

  @Override
  public void close() {}
}
