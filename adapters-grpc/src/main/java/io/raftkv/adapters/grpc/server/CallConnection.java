package io.raftkv.adapters.grpc.server;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.raftkv.application.fairness.ClientRequest;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The connection of a gRPC call, as admission sees it. */
record CallConnection(ServerCall<?, ?> call, @Nullable Deadline deadline)
    implements ClientRequest.Connection {
  /** Returns the connection of the call that the current thread starts. */
  static CallConnection of(ServerCall<?, ?> call) {
    LocalServerCall<?, ?> local = call.getAttributes().get(LocalServerCall.ITSELF);
    Deadline own = local == null ? MetricsInterceptor.OWN_DEADLINE.get() : local.deadline();
    return new CallConnection(
        call, own == null && local == null ? Context.current().getDeadline() : own);
  }

  /**
   * Returns a negative number for a Unix socket, whose connections differ only in their objects.
   */
  @Override
  public int port() {
    return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
            instanceof InetSocketAddress address
        ? address.getPort()
        : -System.identityHashCode(call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
  }

  @Override
  public boolean isGone() {
    return call.isCancelled();
  }

  @Override
  public long nanosLeft() {
    return deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
  }
}
