package io.raftkv.adapters.grpc.server;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.Set;

/**
 * A gRPC call that any thread may close without its handler. Whatever is sent afterwards is
 * dropped. Thread-safe.
 */
public final class EndableCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
  private boolean ended; // guarded by this

  public EndableCall(ServerCall<Q, R> call) {
    super(call);
  }

  /** Starts the call, and keeps it in the set until it is cancelled or complete. */
  public Listener<Q> start(
      ServerCallHandler<Q, R> next, Metadata headers, Set<EndableCall<?, ?>> open) {
    open.add(this);
    return new SimpleForwardingServerCallListener<>(next.startCall(this, headers)) {
      @Override
      public void onCancel() {
        open.remove(EndableCall.this);
        super.onCancel();
      }

      @Override
      public void onComplete() {
        open.remove(EndableCall.this);
        super.onComplete();
      }
    };
  }

  @Override
  public synchronized void sendHeaders(Metadata headers) {
    if (!ended) {
      super.sendHeaders(headers);
    }
  }

  @Override
  public synchronized void sendMessage(R message) {
    if (!ended) {
      super.sendMessage(message);
    }
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (!ended) {
      ended = true;
      super.close(status, trailers);
    }
  }
}
