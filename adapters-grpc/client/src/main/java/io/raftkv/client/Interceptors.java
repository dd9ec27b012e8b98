package io.raftkv.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The application's gRPC interceptors, combined into one. The first is the outermost.
 *
 * @param events the executor of the channel's events
 */
record Interceptors(List<ClientInterceptor> all, Executor events) implements ClientInterceptor {
  private static final Context.Key<Boolean> FORKED = Context.key("raftkv-forked");

  /**
   * Returns an executor that runs a task on the calling thread, with the values of the present
   * context. So a retry on another thread still belongs to the caller's trace.
   */
  static Executor callerContext(ClientSettings settings) {
    if (settings.interceptors().isEmpty()) {
      return Runnable::run;
    }
    // A fork outlives the caller's own call. A callback that starts the next call is in a fork
    // already, and gRPC logs an error for a long chain of them.
    Context current = Context.current();
    Context fork = FORKED.get(current) == null ? current.fork().withValue(FORKED, true) : current;
    return fork::run;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    // Interceptors may add credentials, which an address must not get before it has been checked.
    return method.equals(DirectNode.CHECK)
        ? next.newCall(method, options)
        : new InterceptedCall<>(this, method, options, next);
  }
}
