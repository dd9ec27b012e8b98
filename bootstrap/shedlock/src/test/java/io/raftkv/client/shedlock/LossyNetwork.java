package io.raftkv.client.shedlock;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/** Does something to the next request of a client that the thread of the test sends. */
final class LossyNetwork implements ClientInterceptor {
  private volatile Thread sender = Thread.currentThread();
  private Fault next = Fault.NONE;
  private Runnable delay = () -> {};

  enum Fault {
    NONE,
    LOST_REQUEST,
    LOST_RESPONSE
  }

  /** Sets the fault, and what happens while the request is on its way. */
  void next(Fault fault, Runnable meanwhile) {
    sender = Thread.currentThread();
    next = fault;
    delay = meanwhile;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel channel) {
    if (!Thread.currentThread().equals(sender)) {
      return channel.newCall(method, options);
    }
    Fault fault = next;
    Runnable meanwhile = delay;
    next(Fault.NONE, () -> {});
    meanwhile.run();
    return new SimpleForwardingClientCall<>(channel.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                super.onClose(fault == Fault.NONE ? status : Status.UNAVAILABLE, new Metadata());
              }
            },
            headers);
      }

      @Override
      public void sendMessage(Q request) {
        if (fault != Fault.LOST_REQUEST) {
          super.sendMessage(request);
        }
      }
    };
  }
}
