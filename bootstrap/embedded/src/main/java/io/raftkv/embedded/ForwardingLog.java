package io.raftkv.embedded;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.CommandBatch;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A log that passes each call to another. Override what your test changes. All writes pass {@link
 * #append(CommandBatch)}.
 */
public class ForwardingLog implements ReplicatedLog {
  private final ReplicatedLog delegate;

  /** Creates a wrapper that changes nothing. */
  public ForwardingLog(ReplicatedLog delegate) {
    this.delegate = delegate;
  }

  @Override
  public LogStart start(ReplicatedState state) throws IOException {
    return delegate.start(state);
  }

  @Override
  public CompletableFuture<AppendReply> append(CommandBatch batch) {
    return delegate.append(batch);
  }

  @Override
  public boolean mergesBatches() {
    return delegate.mergesBatches();
  }

  @Override
  public int commonFormat() {
    return delegate.commonFormat();
  }

  @Override
  public int pipelineDepth() {
    return delegate.pipelineDepth();
  }

  @Override
  public CompletableFuture<SnapshotReply> snapshot() {
    return delegate.snapshot();
  }

  @Override
  public Tail tail() {
    return delegate.tail();
  }

  @Override
  public void releaseEntries() {
    delegate.releaseEntries();
  }

  @Override
  public @Nullable Refusal unavailableReason() {
    return delegate.unavailableReason();
  }

  @Override
  public @Nullable String trouble() {
    return delegate.trouble();
  }

  @Override
  public void close() throws IOException {
    delegate.close();
  }
}
