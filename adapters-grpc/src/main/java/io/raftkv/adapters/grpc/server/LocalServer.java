package io.raftkv.adapters.grpc.server;

import io.grpc.Attributes;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.batching.EventLoops;
import io.raftkv.application.problem.Problems;
import io.raftkv.protocol.local.LocalEncoding;
import io.raftkv.protocol.local.LocalTransport;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Serves a gRPC API to callers in the same process, with the interceptors of a {@link GrpcServer}
 * but without a socket. Calls run on one thread of its own. On a caller's thread, an interrupt
 * could close a file or a connection of the node. Thread-safe.
 */
public final class LocalServer implements LocalTransport {
  private static final Call ENDED =
      new Call() {
        @Override
        public void read(int bytes) {}

        @Override
        public void cancel() {}
      };

  private final GrpcServer.Api api;
  private final Predicate<Object> isInMemory;
  private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
  private final Set<LocalServerCall<?, ?>> open = ConcurrentHashMap.newKeySet();
  private final CountDownLatch drained = new CountDownLatch(1);
  private final ExecutorService loop;
  private volatile boolean isDraining;

  /**
   * Creates a server that takes calls at once.
   *
   * @param isInMemory selects the requests that use neither files nor sockets. They run on the
   *     caller's thread, since a change of threads would take most of their time
   */
  public LocalServer(
      GrpcServer.Api api, UseCases useCases, GrpcObserver observer, Predicate<Object> isInMemory) {
    this.api = api;
    this.isInMemory = isInMemory;
    // The thread is created with the group and class loader of this thread, not of a caller.
    loop = newLoop(api.threadName());
    loop.execute(() -> {});
    List<ServerInterceptor> interceptors = new ArrayList<>(); // the last is called first
    interceptors.add(new CallMemory(useCases.responseBudget(), LocalServer::end, api.errors()));
    interceptors.addAll(api.interceptors());
    interceptors.add(new StandbyMetadata(useCases.standby()));
    interceptors.add(new MetricsInterceptor(observer, useCases.slow(), api.methods()));
    api.services().stream()
        .flatMap(
            service -> ServerInterceptors.intercept(service, interceptors).getMethods().stream())
        .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
  }

  private ExecutorService newLoop(String name) {
    return Executors.newSingleThreadExecutor(
        worker ->
            Thread.ofPlatform()
                .name(name)
                .daemon()
                .unstarted(
                    () -> {
                      EventLoops.register(loop);
                      worker.run();
                    }));
  }

  private static void end(Attributes call) {
    Objects.requireNonNull(call.get(LocalServerCall.ITSELF)).disconnect();
  }

  @Override
  public Call start(
      String method, List<Header> headers, byte[] request, long timeoutNanos, Listener listener) {
    ServerMethodDefinition<?, ?> known = methods.get(method);
    if (known == null) {
      return refuse(listener, Status.UNIMPLEMENTED, "Method not found: " + method);
    }
    if (request.length > api.messageBytesMax()) {
      return refuse(
          listener,
          Status.RESOURCE_EXHAUSTED,
          "gRPC message exceeds maximum size " + api.messageBytesMax() + ": " + request.length);
    }
    return start(known, LocalEncoding.metadata(headers), request, timeoutNanos, listener);
  }

  private static Call refuse(Listener listener, Status status, String why) {
    listener.onClose(status.getCode().value(), why, List.of());
    return ENDED;
  }

  private <Q, R> Call start(
      ServerMethodDefinition<Q, R> method,
      Metadata headers,
      byte[] bytes,
      long timeoutNanos,
      Listener listener) {
    Q request = method.getMethodDescriptor().parseRequest(new ByteArrayInputStream(bytes));
    LocalServerCall<Q, R> call =
        new LocalServerCall<>(
            method.getMethodDescriptor(),
            timeoutNanos == Long.MAX_VALUE
                ? null
                : Deadline.after(timeoutNanos, TimeUnit.NANOSECONDS),
            listener,
            loop,
            this::ended);
    open.add(call);
    if (isDraining) {
      StatusRuntimeException error = api.errors().apply(Problems.of(Refusal.SHUTTING_DOWN));
      call.close(
          error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
      ended(call);
    } else if (isInMemory.test(request)) {
      call.start(method.getServerCallHandler(), headers, request);
    } else {
      EventLoops.run(loop, () -> call.start(method.getServerCallHandler(), headers, request));
    }
    return call;
  }

  private void ended(LocalServerCall<?, ?> call) {
    open.remove(call);
    noteIfDrained();
  }

  private void noteIfDrained() {
    if (isDraining && open.isEmpty()) {
      drained.countDown();
    }
  }

  /** Refuses new calls. Calls under way continue. */
  public void drain() {
    isDraining = true;
    noteIfDrained();
  }

  /**
   * Refuses new calls, waits for those under way, and then ends the rest. Blocks.
   *
   * @param grace the longest time to wait for calls
   * @return whether all calls ended in time
   */
  public boolean stop(Duration grace) throws InterruptedException {
    drain();
    try {
      return drained.await(grace.toNanos(), TimeUnit.NANOSECONDS);
    } finally {
      open.forEach(LocalServerCall::disconnect);
      loop.shutdown();
    }
  }
}
