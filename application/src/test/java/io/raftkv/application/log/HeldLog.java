package io.raftkv.application.log;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A log whose entries become durable when the test says so, or at once. */
public final class HeldLog implements ReplicatedLog {
  public final List<CommandBatch> appended = new ArrayList<>();

  /** The replies to the next requests for a snapshot, in order. */
  final ArrayDeque<SnapshotReply> snapshots = new ArrayDeque<>();

  /** The refusal that the log reports. Appends are held all the same. */
  @Nullable Refusal unavailableReason;

  boolean merges;

  private final ArrayDeque<Held> held = new ArrayDeque<>();
  private final int depth;
  private final boolean atOnce;
  private @Nullable ReplicatedState state;
  private long index;

  /** The traces that came with each append. */
  final List<List<RequestTrace>> followed = new ArrayList<>();

  private record Held(CommandBatch batch, CompletableFuture<AppendReply> reply) {}

  public HeldLog(int depth, boolean atOnce) {
    this.depth = depth;
    this.atOnce = atOnce;
  }

  @Override
  public LogStart start(ReplicatedState replicated) {
    state = replicated;
    return new LogStart.Ready(0, 0, 0, 0);
  }

  @Override
  public CompletableFuture<AppendReply> append(CommandBatch batch) {
    appended.add(batch);
    Held entry = new Held(batch, new CompletableFuture<>());
    held.add(entry);
    if (atOnce) {
      release();
    }
    return entry.reply();
  }

  @Override
  public CompletableFuture<AppendReply> append(CommandBatch batch, List<RequestTrace> traces) {
    followed.add(traces);
    return append(batch);
  }

  /** Makes the oldest held entry durable and applies it. */
  public void release() {
    Held entry = held.remove();
    List<Outcome> outcomes = List.of();
    if (state != null) {
      outcomes = state.apply(new LogEntry(++index, entry.batch()));
    }
    entry.reply().complete(new AppendReply.Applied(index, outcomes));
  }

  /** Completes the oldest held entry with this reply. */
  void complete(AppendReply reply) {
    held.remove().reply().complete(reply);
  }

  @Override
  public CompletableFuture<SnapshotReply> snapshot() {
    return CompletableFuture.completedFuture(snapshots.remove());
  }

  @Override
  public boolean mergesBatches() {
    return merges;
  }

  @Override
  public int pipelineDepth() {
    return depth;
  }

  @Override
  public @Nullable Refusal unavailableReason() {
    return unavailableReason;
  }

  @Override
  public void close() {}
}
