package io.raftkv.adapters.grpc.etcd;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.CallMemory;
import io.raftkv.adapters.grpc.CallOrigin;
import io.raftkv.application.api.Credentials;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.access.Action;
import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.protocol.etcd.WatchResponse;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** A client of a watch stream without a network. The test says how many responses it takes. */
final class ScriptedWatchClient extends ServerCallStreamObserver<WatchResponse> {
  /** The number of times that the server has found the client busy. */
  final AtomicLong refusals = new AtomicLong();

  private final List<WatchResponse> responses = new ArrayList<>(); // guarded by itself
  private final Queue<WatchRequest> requests = new ArrayDeque<>();
  private final AtomicInteger wanted = new AtomicInteger();
  private final AtomicLong window = new AtomicLong();
  private final StreamObserver<WatchRequest> server;
  private Runnable onReady = () -> {};

  ScriptedWatchClient(ServedEtcd served) {
    WatchService service =
        new WatchService(
            new Heads(served.cluster, served.useCases.node()), served.cluster, System::nanoTime);
    Visit visit =
        new Visit(
            served.useCases.entrance(),
            Credentials.NONE,
            new CallOrigin(
                InetAddress.getLoopbackAddress(), null, false, new RequestTrace("r", null, false)),
            Action.READ_KEYS,
            "Watch",
            false,
            null);
    Context context =
        Context.ROOT.withValues(
            Visit.CURRENT, visit, CallMemory.RESERVATION, served.useCases.answers().open(() -> {}));
    Context before = context.attach();
    try {
      server = service.watch(this);
    } finally {
      context.detach(before);
    }
  }

  /** Sends a request, which waits if the server reads none now. */
  void send(WatchRequest.Builder request) {
    requests.add(request.build());
    deliver();
  }

  private void deliver() {
    while (!requests.isEmpty() && wanted.get() > 0) {
      wanted.decrementAndGet();
      server.onNext(requests.remove());
    }
  }

  int unreadRequests() {
    return requests.size();
  }

  /** Makes room for so many responses from now on. */
  void take(long count) {
    if (window.getAndSet(count) <= 0 && count > 0) {
      onReady.run();
    }
    deliver();
  }

  /** Waits for a condition, and takes responses meanwhile, so many at a time. */
  void await(String what, long atOnce, BooleanSupplier holds) {
    long deadline = System.nanoTime() + 30_000_000_000L;
    while (!holds.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "not in time: " + what);
      take(atOnce);
      LockSupport.parkNanos(100_000);
    }
  }

  List<WatchResponse> responses() {
    synchronized (responses) {
      return List.copyOf(responses);
    }
  }

  @Override
  public void onNext(WatchResponse response) {
    synchronized (responses) {
      responses.add(response);
    }
    window.decrementAndGet();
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
  public void disableAutoRequest() {}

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
  public void onError(Throwable fault) {}

  @Override
  public void onCompleted() {}
}
