package io.raftkv.adapters.grpc.call;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/** A call whose messages carry other calls, with its request headers. */
public record Carrier(ServerCall<?, ?> call, Metadata headers) {
  private static final Context.Key<Carrier> CURRENT = Context.key("carrier");

  /** The interceptor for {@link #current}, since a method's handler gets neither of the two. */
  public static final ServerInterceptor INTERCEPTOR =
      new ServerInterceptor() {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
          if (!MethodRules.TABLE.isCarrier(call.getMethodDescriptor().getFullMethodName())) {
            return next.startCall(call, headers);
          }
          Context context = Context.current().withValue(CURRENT, new Carrier(call, headers));
          return Contexts.interceptCall(context, call, headers, next);
        }
      };

  /** Returns the call whose handler runs on this thread. */
  public static Carrier current() {
    return CURRENT.get();
  }
}
