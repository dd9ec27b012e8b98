package io.raftkv.embedded;

import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.CommandBatch;
import java.io.Closeable;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** The wrapper around a test's log, which turns that log's mistakes into clear errors. */
final class GuardedLog extends ForwardingLog {
  private final Own own;
  private final boolean needsOwn;

  /** The node's own log, which notes whether the test's log has started it. */
  private static final class Own extends ForwardingLog {
    private volatile boolean started;

    Own(ReplicatedLog real) {
      super(real);
    }

    @Override
    public LogStart start(ReplicatedState state) throws IOException {
      started = true;
      return super.start(state);
    }
  }

  private GuardedLog(ReplicatedLog changed, Own own, boolean needsOwn) {
    super(changed);
    this.own = own;
    this.needsOwn = needsOwn;
  }

  /**
   * Applies the test's function to the node's log.
   *
   * @param needsOwn whether that log also elects the leader, or opens the value files
   */
  static ReplicatedLog of(ReplicatedLog real, UnaryOperator<Object> change, boolean needsOwn) {
    Own own = new Own(real);
    return new GuardedLog((ReplicatedLog) change.apply(own), own, needsOwn);
  }

  @Override
  public LogStart start(ReplicatedState state) throws IOException {
    LogStart start = Objects.requireNonNull(super.start(state), "the log's start returned null");
    return own.started || !needsOwn || start instanceof LogStart.Refused
        ? start
        : new LogStart.Refused(
            "in a cluster or with values on disk, the log can be wrapped, but not replaced;"
                + " extend ForwardingLog");
  }

  @Override
  public CompletableFuture<AppendReply> append(CommandBatch batch) {
    try {
      return super.append(batch);
    } catch (AssertionError e) { // the server expects no errors, and would take no further write
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void close() throws IOException {
    try (Closeable _ = own::close) {
      super.close();
    }
  }
}
