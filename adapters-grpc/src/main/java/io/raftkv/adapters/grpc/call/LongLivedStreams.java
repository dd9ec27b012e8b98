package io.raftkv.adapters.grpc.call;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.raftkv.adapters.grpc.server.EndableCall;
import io.raftkv.adapters.grpc.server.Statuses;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ends the streams of health, reflection and renewed leases when the server stops. They last as
 * long as their clients want, so the server would wait for them in vain. Watches of keys are ended
 * by their own hub, and streams of calls by their multiplexer. Thread-safe.
 */
public final class LongLivedStreams implements ServerInterceptor {
  private static final Problem STOPPING = Problems.of(Refusal.SHUTTING_DOWN);

  private final Set<EndableCall<?, ?>> open = ConcurrentHashMap.newKeySet();
  private volatile boolean stopping;

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    MethodDescriptor<Q, R> method = call.getMethodDescriptor();
    if (method.getType() == MethodDescriptor.MethodType.UNARY
        || MethodRules.TABLE.isCarrier(method.getFullMethodName())
        || !(MethodRules.isPublic(method.getServiceName())
            || MethodRules.TABLE.isRequestStream(method.getFullMethodName()))) {
      return next.startCall(call, headers);
    }
    EndableCall<Q, R> stream = new EndableCall<>(call);
    ServerCall.Listener<Q> listener = stream.start(next, headers, open);
    if (stopping) {
      end(stream);
    }
    return listener;
  }

  /** Ends the open streams, and all streams that are opened later. */
  public void end() {
    stopping = true;
    open.forEach(stream -> end(stream));
  }

  private static void end(EndableCall<?, ?> stream) {
    stream.close(Statuses.of(STOPPING), Statuses.trailers(STOPPING));
  }
}
