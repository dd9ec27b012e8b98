package io.raftkv.adapters.grpc.v1;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.call.CarriedCall;
import io.raftkv.adapters.grpc.call.Carrier;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.adapters.grpc.server.MetricsInterceptor;
import io.raftkv.application.batching.EventLoops;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.application.problem.Problems;
import io.raftkv.protocol.v1.GetResponse;
import io.raftkv.protocol.v1.MultiplexRequest;
import io.raftkv.protocol.v1.MultiplexRequest.Call;
import io.raftkv.protocol.v1.MultiplexResponse;
import io.raftkv.protocol.v1.MultiplexResponse.Result;
import java.io.ByteArrayInputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One stream of {@code KV/Multiplex}. The results that are known when the connection's thread gets
 * to them share a message. While the client does not read, they keep their memory in the node's
 * budget, and no further request is read. Handlers run outside the lock. Thread-safe.
 */
final class MultiplexStream implements StreamObserver<MultiplexRequest> {
  /** The most calls in a request, and under way. */
  private static final int CALLS_MAX = 256;

  private static final int REQUEST_BYTES_MAX = 8 << 10;

  /** The size at which a message takes no further result. */
  private static final int MESSAGE_BYTES = 16 << 10;

  private final Carrier carrier;
  private final ServerCallStreamObserver<MultiplexResponse> client;
  private final Map<String, ServerMethodDefinition<?, ?>> methods;
  private final Consumer<MultiplexStream> onEnd;
  // Guarded by this.
  private final Map<Long, CarriedCall<?, ?>> open = new HashMap<>(); // until their results leave
  private final Queue<Unsent> unsent = new ArrayDeque<>();
  private Executor loop = EventLoops.current();
  private boolean isSendingDue;
  private boolean isRequestDue;
  private boolean isDraining;
  private boolean hasEnded;

  /** A result that waits to be sent. A call that is not carried has only its id. */
  private record Unsent(
      long id, @Nullable CarriedCall<?, ?> call, CarriedCall.@Nullable Result<?> result) {}

  /**
   * The bytes of a request. gRPC's parser would allocate a buffer for a stream of unknown length.
   */
  private static final class RequestBytes extends ByteArrayInputStream implements KnownLength {
    RequestBytes(Call call) {
      super(call.getRequest().toByteArray());
    }
  }

  MultiplexStream(
      Carrier carrier,
      ServerCallStreamObserver<MultiplexResponse> client,
      Map<String, ServerMethodDefinition<?, ?>> methods,
      Consumer<MultiplexStream> onEnd) {
    this.carrier = carrier;
    this.client = client;
    this.methods = methods;
    this.onEnd = onEnd;
  }

  void start() {
    client.disableAutoRequest();
    client.setOnReadyHandler(this::send);
    client.setOnCancelHandler(this::cancelAll);
    client.setOnCloseHandler(this::cancelAll); // an interceptor may end the stream
    client.request(1);
  }

  @Override
  public void onNext(MultiplexRequest request) {
    if (request.getCallsCount() > CALLS_MAX) {
      refuse("a request has at most " + CALLS_MAX + " calls, not " + request.getCallsCount());
      return;
    }
    synchronized (this) {
      loop = EventLoops.current();
      isSendingDue = true; // at the end of this method
      if (!hasEnded && request.getCallsCount() + request.getCancelledCount() == 0) {
        client.onNext(MultiplexResponse.getDefaultInstance());
      }
    }
    for (Call call : request.getCallsList()) {
      begin(call, methods.get(call.getMethod()));
    }
    request.getCancelledList().forEach(this::cancel);
    synchronized (this) {
      isRequestDue = true;
    }
    send();
  }

  private <Q, R> void begin(Call asked, @Nullable ServerMethodDefinition<Q, R> method) {
    long id = asked.getId();
    long millis = Integer.toUnsignedLong(asked.getTimeoutMillis());
    Deadline deadline = millis == 0 ? null : Deadline.after(millis, TimeUnit.MILLISECONDS);
    CarriedCall<Q, R> call;
    synchronized (this) {
      if (hasEnded) {
        return;
      }
      if (method == null
          || isDraining
          || open.size() >= CALLS_MAX
          || asked.getRequest().size() > REQUEST_BYTES_MAX) {
        unsent.add(new Unsent(id, null, null));
        return;
      }
      call =
          new CarriedCall<>(
              carrier,
              method.getMethodDescriptor(),
              deadline,
              (ended, result) -> add(new Unsent(id, ended, result)));
      if (open.putIfAbsent(id, call) != null) {
        call = null;
      }
    }
    if (call == null) {
      refuse("two calls under way have the id " + Long.toUnsignedString(id));
      return;
    }
    // The stream's own context has its admission and its memory.
    Context context = Context.ROOT.withValue(MetricsInterceptor.OWN_DEADLINE, deadline);
    Context before = context.attach();
    try {
      call.start(
          method.getServerCallHandler(),
          method.getMethodDescriptor().parseRequest(new RequestBytes(asked)));
    } finally {
      context.detach(before);
    }
  }

  private void add(Unsent result) {
    Executor sender;
    synchronized (this) {
      if (!isOpen(result)) {
        return;
      }
      unsent.add(result);
      if (isSendingDue) {
        return;
      }
      isSendingDue = true;
      sender = loop;
    }
    EventLoops.run(sender, this::send);
  }

  @SuppressWarnings("ReferenceEquality") // a later call may have the id of a cancelled one
  private boolean isOpen(Unsent result) {
    return open.get(result.id()) == result.call();
  }

  /** Sends the results that the client has room for, and then reads on, or ends the stream. */
  private void send() {
    List<CarriedCall<?, ?>> answered = new ArrayList<>();
    boolean readsOn;
    synchronized (this) {
      isSendingDue = false;
      while (!hasEnded && !unsent.isEmpty() && client.isReady()) {
        sendMessage(answered);
      }
      if (!hasEnded && isDraining && open.isEmpty()) {
        hasEnded = true;
        client.onCompleted();
      }
      readsOn = isRequestDue && !hasEnded && unsent.isEmpty() && client.isReady();
      isRequestDue &= !readsOn;
    }
    answered.forEach(CarriedCall::complete);
    if (readsOn) {
      client.request(1); // may deliver that request at once
    }
  }

  private void sendMessage(List<CarriedCall<?, ?>> answered) {
    MultiplexResponse.Builder message = MultiplexResponse.newBuilder();
    for (int bytes = 0; bytes < MESSAGE_BYTES && !unsent.isEmpty(); ) {
      Unsent next = unsent.remove();
      CarriedCall<?, ?> call = next.call();
      if (call != null) {
        if (!open.remove(next.id(), call)) {
          continue; // it was cancelled
        }
        answered.add(call);
      }
      Result result = resultOf(next.id(), next.result());
      message.addResults(result);
      bytes += result.getSerializedSize();
    }
    if (message.getResultsCount() > 0) {
      client.onNext(message.build());
    }
  }

  private static Result resultOf(long id, CarriedCall.@Nullable Result<?> ended) {
    Result.Builder result = Result.newBuilder().setId(id);
    if (ended == null
        || (ended.response() instanceof GetResponse large
            && large.getSerializedSize() > ResponseBudget.SMALL_BYTES)) {
      return result.setNotCarried(true).build(); // a large value would hold up the later results
    }
    if (!(ended.response() instanceof MessageLite response)) {
      return result.setFailure(ended.failure()).build();
    }
    Metadata headers = ended.headers();
    if (headers != null) {
      headers.discardAll(MetricsInterceptor.REQUEST_ID_HEADER);
      for (String name : headers.keys()) {
        String value = headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
        result.putHeaders(name, Objects.requireNonNull(value));
      }
    }
    return result.setResponse(response.toByteString()).build();
  }

  private void cancel(long id) {
    CarriedCall<?, ?> call;
    synchronized (this) {
      call = open.remove(id);
    }
    if (call != null) {
      call.cancel();
    }
  }

  /** Ends the stream with an error, and cancels its calls. */
  void refuse(String why) {
    synchronized (this) {
      if (!hasEnded) {
        hasEnded = true;
        client.onError(UnaryResponder.error(Problems.invalid("invalid_request", why)));
      }
    }
    cancelAll();
  }

  private void cancelAll() {
    List<CarriedCall<?, ?>> calls;
    synchronized (this) {
      hasEnded = true;
      calls = List.copyOf(open.values());
      open.clear();
      unsent.clear();
    }
    onEnd.accept(this);
    calls.forEach(CarriedCall::cancel);
  }

  /** Begins no further call, and ends the stream once those under way have their results. */
  void drain() {
    Executor sender;
    synchronized (this) {
      isDraining = true;
      sender = loop;
    }
    EventLoops.run(sender, this::send);
  }

  @Override
  public void onCompleted() {
    drain();
  }

  @Override
  public void onError(Throwable cancellation) {
    cancelAll();
  }
}
