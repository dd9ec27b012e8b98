package io.raftkv.adapters.grpc.server;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.raftkv.application.admission.SlowRequests;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.fairness.Excess;
import io.raftkv.application.syntax.RequestIds;
import io.raftkv.application.trace.RequestTrace;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.logging.log4j.CloseableThreadContext;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Gives each gRPC call its id, and reports its start, messages and end to the observer. Calls are
 * logged at debug level, and slow calls as warnings.
 */
public final class MetricsInterceptor implements ServerInterceptor {
  /** The ids under which logs know the call. */
  public static final Context.Key<RequestTrace> TRACE = Context.key("trace");

  /** The deadline of a carried call. That of a context would cost a timer for each call. */
  public static final Context.Key<@Nullable Deadline> OWN_DEADLINE = Context.key("own deadline");

  static final Context.Key<ClientRequest> REQUEST = Context.key("client's request");

  public static final Metadata.Key<String> REQUEST_ID_HEADER =
      Metadata.Key.of("x-request-id", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> TRACEPARENT =
      Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);
  private static final Logger LOG = LogManager.getLogger(MetricsInterceptor.class);

  private final GrpcObserver observer;
  private final SlowRequests slow;
  private final MethodTable methods;
  private final @Nullable EarlyRefusals early;
  private final RequestIds ids = new RequestIds(ThreadLocalRandom.current());

  /** Creates the interceptor for calls that another call carries, and that so have no headers. */
  public MetricsInterceptor(GrpcObserver observer, SlowRequests slow, MethodTable methods) {
    this(observer, slow, methods, null);
  }

  MetricsInterceptor(
      GrpcObserver observer,
      SlowRequests slow,
      MethodTable methods,
      @Nullable EarlyRefusals early) {
    this.early = early;
    this.methods = methods;
    this.observer = observer;
    this.slow = slow;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    RequestTrace trace =
        // Several traceparent headers contradict each other, so none of them counts.
        ids.choose(headers.get(REQUEST_ID_HEADER), CallAdmission.single(headers, TRACEPARENT));
    Ending ending = new Ending(call, trace);
    observer.started(ending.name);
    ServerCall.Listener<Q> listener =
        Contexts.interceptCall(
            Context.current().withValues(TRACE, trace, REQUEST, ending.request),
            metered(call, trace, ending),
            headers,
            next);
    Excess excess = ending.request.excess();
    if (excess != null && early != null) {
      early.refused(call.getAttributes(), ending.name, excess);
    }
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onMessage(Q message) {
        observer.received(ending.sizeOf(message));
        super.onMessage(message);
      }

      @Override
      public void onCancel() {
        ending.report(Status.Code.CANCELLED);
        ending.keepIfSlow();
        super.onCancel();
      }

      @Override
      public void onComplete() {
        // Only a failed BatchedCall closes a call without an earlier report.
        ending.report(Status.Code.INTERNAL);
        ending.keepIfSlow();
        super.onComplete();
      }
    };
  }

  private <Q, R> ServerCall<Q, R> metered(
      ServerCall<Q, R> call, RequestTrace trace, Ending ending) {
    return new SimpleForwardingServerCall<>(call) {
      private boolean headersSent;

      @Override
      public void sendHeaders(Metadata responseHeaders) {
        headersSent = true;
        responseHeaders.put(REQUEST_ID_HEADER, trace.requestId());
        super.sendHeaders(responseHeaders);
      }

      @Override
      public void sendMessage(R message) {
        observer.sent(ending.sizeOf(message));
        super.sendMessage(message);
        ending.request.answered();
      }

      @Override
      public void close(Status status, Metadata trailers) {
        if (!headersSent) { // in this case the trailers are the only headers
          trailers.put(REQUEST_ID_HEADER, trace.requestId());
        }
        ending.report(status.getCode());
        super.close(status, trailers);
      }
    };
  }

  /** The end of a call, which is reported once. */
  private final class Ending {
    private final ServerCall<?, ?> call;
    private final String name;
    private final boolean isCarrier;
    private final ClientRequest request;
    private final RequestTrace trace;
    private final long began = System.nanoTime();
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile Status.Code outcome = Status.Code.UNKNOWN;

    Ending(ServerCall<?, ?> call, RequestTrace trace) {
      this.call = call;
      this.name = "/" + call.getMethodDescriptor().getFullMethodName();
      this.trace = trace;
      isCarrier = methods.isCarrier(call.getMethodDescriptor().getFullMethodName());
      request =
          new ClientRequest(
              CallConnection.of(call),
              methods.isVital(call.getMethodDescriptor().getFullMethodName()));
    }

    /** Returns 0 for the message of a carrier, whose calls count their own bytes. */
    int sizeOf(Object message) {
      return !isCarrier && message instanceof MessageLite parsed ? parsed.getSerializedSize() : 0;
    }

    void report(Status.Code code) {
      if (!ended.compareAndSet(false, true)) {
        return;
      }
      outcome = code;
      request.ended();
      long nanos = System.nanoTime() - began;
      observer.call(name, code.name(), nanos);
      long leftOut = isLongLived() ? SlowRequests.SILENT : slow.leftOut(nanos);
      if (leftOut != SlowRequests.SILENT || LOG.isDebugEnabled()) {
        log(name, code, nanos, leftOut);
      }
    }

    /** Takes the time once the response has left, which may be long after the report. */
    void keepIfSlow() {
      long nanos = System.nanoTime() - began;
      if (slow.keeps(nanos) && !isLongLived()) {
        slow.keep(request, name, outcome.name(), nanos);
      }
    }

    /** Returns whether the call may take long: a stream, a snapshot or a new member. */
    private boolean isLongLived() {
      MethodDescriptor<?, ?> method = call.getMethodDescriptor();
      return method.getType() != MethodDescriptor.MethodType.UNARY
          || methods.isLongLived(method.getFullMethodName());
    }

    private String peer() {
      return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
              instanceof InetSocketAddress address
          ? address.getHostString() + ":" + address.getPort()
          : "an unknown address";
    }

    private void log(String method, Status.Code code, long nanos, long leftOut) {
      try (var _ = CloseableThreadContext.putAll(trace.fields())) {
        String text =
            String.format(
                Locale.ROOT,
                "call %s from %s: %s %s in %.3f ms",
                trace.requestId(),
                peer(),
                method,
                code,
                nanos / 1e6);
        if (leftOut == SlowRequests.SILENT) {
          LOG.debug(text);
        } else {
          LOG.warn(SlowRequests.line(text, leftOut));
        }
      }
    }
  }
}
