package io.raftkv.embedded;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.log.LogPrefix;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.snapshot.StateLoader;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A store of snapshots that passes each call to another. Override what your test changes. */
public class ForwardingSnapshotStore implements SnapshotStore {
  private final SnapshotStore delegate;

  /** Creates a wrapper that changes nothing. */
  public ForwardingSnapshotStore(SnapshotStore delegate) {
    this.delegate = delegate;
  }

  @Override
  public Opened open(ReplicatedState state, LogPrefix log, Listener listener) throws IOException {
    return delegate.open(state, log, listener);
  }

  @Override
  public void allowMissingValues() {
    delegate.allowMissingValues();
  }

  @Override
  public List<Skipped> skipped() {
    return delegate.skipped();
  }

  @Override
  public void confirmStart() throws IOException {
    delegate.confirmStart();
  }

  @Override
  public void applied(long writes, long logBytes) {
    delegate.applied(writes, logBytes);
  }

  @Override
  public void request(CompletableFuture<SnapshotReply> reply) {
    delegate.request(reply);
  }

  @Override
  public @Nullable AppliedState newest() {
    return delegate.newest();
  }

  @Override
  public long oldest() {
    return delegate.oldest();
  }

  @Override
  public @Nullable Refusal valuesUnavailableReason() {
    return delegate.valuesUnavailableReason();
  }

  @Override
  public long valueFileBytes() {
    return delegate.valueFileBytes();
  }

  @Override
  public InputStream read(boolean withHistory) throws IOException {
    return delegate.read(withHistory);
  }

  @Override
  public AppliedState adopt(InputStream from) throws IOException, MalformedBytesException {
    return delegate.adopt(from);
  }

  @Override
  public AppliedState load(StateLoader into) throws IOException, MalformedBytesException {
    return delegate.load(into);
  }

  @Override
  public void close() throws IOException {
    delegate.close();
  }
}
