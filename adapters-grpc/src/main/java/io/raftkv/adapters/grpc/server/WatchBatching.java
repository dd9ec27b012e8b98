package io.raftkv.adapters.grpc.server;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Makes each stream with many watches a {@link BatchedCall}, since one write may have an event for
 * each of them. It must be the first interceptor, which still runs on the connection's thread.
 */
record WatchBatching(ServerSockets sockets) implements ServerInterceptor {
  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    MethodDescriptor<Q, R> method = call.getMethodDescriptor();
    ScheduledExecutorService loop =
        method.getType() == MethodDescriptor.MethodType.BIDI_STREAMING
                && "Watch".equals(method.getBareMethodName())
            ? sockets.currentLoop()
            : null;
    return loop == null
        ? next.startCall(call, headers)
        : new BatchedCall<>(call, loop, System::nanoTime).start(next, headers);
  }
}
