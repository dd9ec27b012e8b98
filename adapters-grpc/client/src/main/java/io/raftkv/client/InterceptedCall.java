package io.raftkv.client;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC call through the program's interceptors. If an interceptor throws, the call ends with a
 * {@link Failure}. gRPC alone would leave the listener waiting for ever.
 */
final class InterceptedCall<Q, R> extends ClientCall<Q, R> {
  /** The cause in the status of a call that an interceptor's exception has ended. */
  static final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;

    Failure(RuntimeException thrown) {
      super(null, thrown);
    }
  }

  private final Interceptors interceptors;
  private final MethodDescriptor<Q, R> method;
  private final CallOptions options;
  private final Channel channel;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile @Nullable Listener<R> listener;
  private volatile @Nullable ClientCall<Q, R> outer;
  private volatile @Nullable ClientCall<?, ?> started; // the call below all interceptors
  private volatile @Nullable Status failure;

  InterceptedCall(
      Interceptors interceptors,
      MethodDescriptor<Q, R> method,
      CallOptions options,
      Channel channel) {
    this.interceptors = interceptors;
    this.method = method;
    this.options = options;
    this.channel = channel;
  }

  @Override
  public void start(Listener<R> receiver, Metadata headers) {
    listener = receiver;
    Listener<R> outermost =
        new SimpleForwardingClientCallListener<>(receiver) {
          @Override
          public void onClose(Status status, Metadata trailers) {
            close(status, trailers);
          }
        };
    Channel below = ClientInterceptors.intercept(channel, new Innermost());
    guarded(
        () -> {
          ClientCall<Q, R> call =
              ClientInterceptors.interceptForward(below, interceptors.all())
                  .newCall(method, options);
          outer = call;
          call.start(outermost, headers);
        });
  }

  @Override
  public Attributes getAttributes() {
    ClientCall<?, ?> call = started;
    return call == null ? Attributes.EMPTY : call.getAttributes();
  }

  @Override
  public void request(int messages) {
    forward(call -> call.request(messages));
  }

  @Override
  public void sendMessage(Q message) {
    forward(call -> call.sendMessage(message));
  }

  @Override
  public void halfClose() {
    forward(ClientCall::halfClose);
  }

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    forward(call -> call.cancel(message, cause));
  }

  private void forward(Consumer<ClientCall<Q, R>> step) {
    ClientCall<Q, R> call = outer;
    if (call != null && failure == null) {
      guarded(() -> step.accept(call));
    }
  }

  private void guarded(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException thrown) {
      Status status = failed(thrown);
      failure = status;
      ClientCall<?, ?> underWay = started;
      if (underWay == null) {
        interceptors.events().execute(() -> close(status, new Metadata()));
      } else {
        underWay.cancel("an interceptor failed", null); // only its end shows whether it was sent
      }
    }
  }

  private static Status failed(RuntimeException thrown) {
    return Status.ABORTED
        .withDescription("an interceptor threw " + thrown.getClass().getName())
        .withCause(new Failure(thrown));
  }

  private void close(Status status, Metadata trailers) {
    if (closed.compareAndSet(false, true)) {
      Objects.requireNonNull(listener)
          .onClose(Objects.requireNonNullElse(failure, status), trailers);
    }
  }

  /** The interceptor between those of the program and the channel. */
  private final class Innermost implements ClientInterceptor {
    @Override
    public <A, B> ClientCall<A, B> interceptCall(
        MethodDescriptor<A, B> called, CallOptions given, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(called, restored(given))) {
        @Override
        public void start(Listener<B> above, Metadata headers) {
          super.start(new GuardedListener<>(above), headers);
          started = delegate();
        }
      };
    }

    /** Adds what an interceptor has dropped. A write without its tracer would count as not sent. */
    private CallOptions restored(CallOptions given) {
      CallOptions all =
          given.getDeadline() == null ? given.withDeadline(options.getDeadline()) : given;
      for (ClientStreamTracer.Factory tracer : options.getStreamTracerFactories()) {
        if (!all.getStreamTracerFactories().contains(tracer)) {
          all = all.withStreamTracerFactory(tracer);
        }
      }
      return all;
    }
  }

  private final class GuardedListener<B> extends SimpleForwardingClientCallListener<B> {
    GuardedListener(Listener<B> above) {
      super(above);
    }

    @Override
    public void onHeaders(Metadata headers) {
      guarded(() -> super.onHeaders(headers));
    }

    @Override
    public void onMessage(B message) {
      guarded(() -> super.onMessage(message));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      try {
        super.onClose(status, trailers);
      } catch (RuntimeException thrown) {
        close(failed(thrown), new Metadata());
      }
    }
  }
}
