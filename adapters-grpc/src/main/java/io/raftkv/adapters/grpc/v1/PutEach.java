package io.raftkv.adapters.grpc.v1;

import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.call.CarriedCall;
import io.raftkv.adapters.grpc.call.Carrier;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.application.problem.Problems;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.PutEachRequest;
import io.raftkv.protocol.v1.PutEachResponse;
import io.raftkv.protocol.v1.PutEachResponse.Result;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.PutResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code KV/PutEach} by making a call of {@code KV/Put} for each put. So admission, limits,
 * audit and metrics see no difference. Thread-safe.
 */
public final class PutEach {
  private static final int PUTS_MAX = 128;

  private final List<ServerInterceptor> interceptors;

  /** Creates the method. Each put passes the interceptors, of which the last is called first. */
  public PutEach(List<ServerInterceptor> interceptors) {
    this.interceptors = List.copyOf(interceptors);
  }

  /** Returns the handler of single puts behind the interceptors. */
  ServerCallHandler<PutRequest, PutResponse> intercepted(
      ServerCallHandler<PutRequest, PutResponse> handler) {
    for (ServerInterceptor interceptor : interceptors) {
      ServerCallHandler<PutRequest, PutResponse> next = handler;
      handler = (call, headers) -> interceptor.interceptCall(call, headers, next);
    }
    return handler;
  }

  static void serve(
      PutEachRequest request,
      StreamObserver<PutEachResponse> client,
      ServerCallHandler<PutRequest, PutResponse> put) {
    int count = request.getPutsCount();
    if (count == 0 || count > PUTS_MAX) {
      client.onError(
          UnaryResponder.error(
              Problems.invalid(
                  "invalid_request", "PutEach takes 1 to " + PUTS_MAX + " puts, not " + count)));
      return;
    }
    Results results = new Results(client, count);
    ((ServerCallStreamObserver<?>) client).setOnCancelHandler(results::cancel);
    Carrier carrier = Carrier.current();
    for (int i = 0; i < count; i++) {
      results.newCall(carrier, i).start(put, request.getPuts(i));
    }
  }

  private static Result resultOf(CarriedCall.Result<PutResponse> put) {
    return put.response() == null
        ? Result.newBuilder().setFailure(put.failure()).build()
        : Result.newBuilder().setDone(put.response()).build();
  }

  /**
   * The results of one request. The node's queues bound only the puts that wait, so one that has
   * ended keeps next to no memory here: equal refusals share a result.
   */
  private static final class Results {
    private final StreamObserver<PutEachResponse> client;

    // Guarded by this.
    private final @Nullable CarriedCall<?, ?>[] open;
    private final Result[] results;
    private Result latest = Result.getDefaultInstance();
    private int missing;

    Results(StreamObserver<PutEachResponse> client, int count) {
      this.client = client;
      open = new CarriedCall<?, ?>[count];
      results = new Result[count];
      missing = count;
    }

    synchronized CarriedCall<PutRequest, PutResponse> newCall(Carrier carrier, int index) {
      var call =
          new CarriedCall<>(
              carrier,
              KVGrpc.getPutMethod(),
              null,
              (put, result) -> {
                add(index, resultOf(result));
                put.complete();
              });
      open[index] = call;
      return call;
    }

    private void add(int index, Result result) {
      synchronized (this) {
        open[index] = null;
        latest = result.hasFailure() && result.equals(latest) ? latest : result;
        results[index] = latest;
        if (--missing > 0) {
          return;
        }
      }
      client.onNext(PutEachResponse.newBuilder().addAllResults(Arrays.asList(results)).build());
      client.onCompleted();
    }

    void cancel() {
      List<CarriedCall<?, ?>> calls = new ArrayList<>();
      synchronized (this) {
        for (CarriedCall<?, ?> call : open) {
          if (call != null) {
            calls.add(call);
          }
        }
      }
      calls.forEach(CarriedCall::cancel);
    }
  }
}
