package io.raftkv.adapters.grpc.etcd.call;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.adapters.grpc.server.CallMemory;
import io.raftkv.adapters.grpc.server.CallOrigin;
import io.raftkv.application.api.Arrival;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.access.Action;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A test client of one of etcd's streams, without a network. The test decides how many responses it
 * takes.
 */
public class ScriptedClient<Q, R> extends ServerCallStreamObserver<R> {
  /** The number of times that the server has found the client busy. */
  public final AtomicLong refusals = new AtomicLong();

  private final List<R> responses = new ArrayList<>(); // guarded by itself
  private final Queue<Q> requests = new ArrayDeque<>();
  private final AtomicInteger wanted = new AtomicInteger();
  private final AtomicLong window = new AtomicLong();
  private Consumer<Q> server = _ -> {};
  private boolean isControlled; // whether the server asks for each request
  private Runnable onReady = () -> {};

  /** Calls a method that takes a stream of requests. */
  public final void open(ServedEtcd served, Function<StreamObserver<R>, StreamObserver<Q>> method) {
    context(served).run(() -> server = method.apply(this)::onNext);
  }

  /** Calls a method that takes one request. */
  public final void open(ServedEtcd served, Q request, BiConsumer<Q, StreamObserver<R>> method) {
    context(served).run(() -> method.accept(request, this));
  }

  private static Context context(ServedEtcd served) {
    CallContext callContext =
        new CallContext(
            served.useCases.admissionControl(),
            Credentials.NONE,
            new CallOrigin(
                InetAddress.getLoopbackAddress(),
                null,
                new Arrival(!false, false, null),
                new RequestTrace("r", null, false),
                ClientRequest.untracked(0),
                null),
            Action.READ_KEYS,
            "Watch",
            false,
            null);
    return Context.ROOT.withValues(
        CallContext.CURRENT,
        callContext,
        CallMemory.RESERVATION,
        served.useCases.responseBudget().open(() -> {}));
  }

  /** Sends a request, which waits if the server reads none now. */
  public void send(Q request) {
    requests.add(request);
    deliver();
  }

  private void deliver() {
    while (!requests.isEmpty() && (wanted.get() > 0 || !isControlled)) {
      wanted.decrementAndGet();
      server.accept(requests.remove());
    }
  }

  public int unreadRequests() {
    return requests.size();
  }

  /** Makes room for so many responses from now on. */
  public void take(long count) {
    if (window.getAndSet(count) <= 0 && count > 0) {
      onReady.run();
    }
    deliver();
  }

  /** Waits for a condition, and takes responses meanwhile, so many at a time. */
  public void await(String what, long atOnce, BooleanSupplier holds) {
    long deadline = System.nanoTime() + 30_000_000_000L;
    while (!holds.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "not in time: " + what);
      take(atOnce);
      LockSupport.parkNanos(100_000);
    }
  }

  public List<R> responses() {
    synchronized (responses) {
      return List.copyOf(responses);
    }
  }

  @Override
  public void onNext(R response) {
    window.decrementAndGet(); // first: a test may set a new window once it sees the response

    synchronized (responses) {
      responses.add(response);
    }
  }

  @Override
  public boolean isReady() {
    boolean ready = window.get() > 0;
    if (!ready) {
      refusals.incrementAndGet();
    }
    return ready;
  }

  @Override
  public void request(int count) {
    wanted.addAndGet(count);
  }

  @Override
  public void setOnReadyHandler(Runnable handler) {
    onReady = handler;
  }

  @Override
  public boolean isCancelled() {
    return false;
  }

  @Override
  public void disableAutoRequest() {
    isControlled = true;
  }

  @Override
  public void disableAutoInboundFlowControl() {}

  @Override
  public void setOnCancelHandler(Runnable handler) {}

  @Override
  public void setOnCloseHandler(Runnable handler) {}

  @Override
  public void setCompression(String name) {}

  @Override
  public void setMessageCompression(boolean enable) {}

  @Override
  public void onError(Throwable error) {}

  @Override
  public void onCompleted() {}
}
