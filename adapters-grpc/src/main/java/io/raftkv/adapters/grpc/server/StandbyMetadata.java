package io.raftkv.adapters.grpc.server;

import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.raftkv.application.api.admin.Standby;

/** The interceptor that marks the responses of a standby, or of a demoted cluster, as stale. */
record StandbyMetadata(Standby standby) implements ServerInterceptor {
  private static final Metadata.Key<String> STALE =
      Metadata.Key.of("x-raft-stale", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> LAG =
      Metadata.Key.of("x-raft-lag-ms", Metadata.ASCII_STRING_MARSHALLER);

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata request, ServerCallHandler<Q, R> next) {
    Standby.Status status = standby.status();
    if (status.takesWrites()) {
      return next.startCall(call, request);
    }
    return next.startCall(
        new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
          @Override
          public void sendHeaders(Metadata headers) {
            headers.put(STALE, status.role());
            if (status.lag() != null) {
              headers.put(LAG, Long.toString(status.lag().toMillis()));
            }
            super.sendHeaders(headers);
          }
        },
        request);
  }
}
