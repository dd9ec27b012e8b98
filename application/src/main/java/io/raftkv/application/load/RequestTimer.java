package io.raftkv.application.load;

import io.raftkv.application.api.Caller;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The measurement of one request's {@link SlowRequest.Phases}. Thread-safe. */
public final class RequestTimer {
  /** The timer of the scan that this thread passes to the store, whose layers know no requests. */
  private static final ThreadLocal<@Nullable RequestTimer> SCAN = new ThreadLocal<>();

  private volatile @Nullable Caller caller;

  // Guarded by this.
  private @Nullable LogActivity log; // null until the request asks for the store
  private LogActivity.@Nullable Reading last;
  private @Nullable Subject subject;
  private int calls;
  private boolean isScanning;
  private boolean hasReply;
  private long quorum;
  private long disk;
  private long apply;

  public RequestTimer() {}

  /** Notes who has sent the request. */
  public void sentBy(Caller sender) {
    caller = sender;
  }

  /** Notes that the request asks for a turn at the store. */
  public synchronized void queued(LogActivity clocks, @Nullable Subject named) {
    log = clocks;
    hasReply = false;
    if (subject == null) {
      subject = named;
    }
  }

  /** Makes a call to the store that was {@link #queued}, and measures it. */
  public <R> CompletableFuture<R> time(Supplier<CompletableFuture<R>> call) {
    callBegins();
    return call.get().whenComplete((_, _) -> callEnded());
  }

  /** Notes a call that begins without a turn. */
  public synchronized void callBegins(LogActivity clocks, Subject named) {
    queued(clocks, named);
    callBegins();
  }

  public void callBegins() {
    step(1, false);
  }

  public void callEnded() {
    step(-1, false);
  }

  /** Starts a call that only reads, so that {@link #afterBarrier} finds this timer. */
  public <R> CompletableFuture<R> scan(Supplier<CompletableFuture<R>> call) {
    SCAN.set(this);
    try {
      return call.get();
    } finally {
      SCAN.set(null);
    }
  }

  /** Passes a read barrier. If this thread is starting a {@link #scan}, its wait ends there. */
  public static <T> CompletableFuture<T> afterBarrier(Supplier<CompletableFuture<T>> barrier) {
    RequestTimer timer = SCAN.get();
    if (timer == null) {
      return barrier.get();
    }
    SCAN.set(null); // the barrier may continue other requests on this thread
    return barrier.get().whenComplete((_, _) -> timer.step(0, true));
  }

  /** Adds the time since the last step to its phases. */
  private synchronized void step(int moreCalls, boolean beginsScan) {
    LogActivity.Reading now = Objects.requireNonNull(log).read();
    if (calls > 0 && last != null) {
      long all = Math.max(0, now.nanos() - last.nanos());
      long applying = isScanning ? all : Math.clamp(now.apply() - last.apply(), 0, all);
      long writing = Math.clamp(now.disk() - last.disk(), 0, all - applying);
      apply += applying;
      disk += writing;
      quorum += all - applying - writing;
    }
    last = now;
    calls += moreCalls;
    isScanning = beginsScan;
    hasReply = calls == 0;
  }

  /** Describes the request, which ends now. Returns null if admission has not counted it. */
  public synchronized @Nullable SlowRequest describe(
      int port, String method, String status, long nanos) {
    Caller sender = caller;
    return sender == null
        ? null
        : new SlowRequest(
            Client.of(sender, port),
            sender.origin().requestId(),
            method,
            status,
            subject == null ? null : KeyName.of(sender.root(), subject),
            nanos,
            log == null ? null : phases(log, nanos));
  }

  private SlowRequest.Phases phases(LogActivity clocks, long nanos) {
    long sending = hasReply && last != null ? clocks.read().nanos() - last.nanos() : 0;
    step(0, false); // the client may have left during a call
    long outside = Math.max(0, nanos - quorum - disk - apply);
    sending = Math.min(sending, outside);
    return new SlowRequest.Phases(outside - sending, quorum, disk, apply, sending);
  }
}
