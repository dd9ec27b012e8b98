package io.raftkv.client;

import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.PutEachRequest;
import io.raftkv.protocol.v1.PutEachResponse;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.PutResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets the small puts of a busy client share calls of {@code KV/PutEach}. A put waits for no timer
 * and no response, only for a thread of the client. That thread sends all puts that have come
 * meanwhile. Each put keeps its own request id, result and retries. Thread-safe.
 */
final class SharedPuts {
  /** The weight of the window from which puts are shared. Fewer would seldom meet in a message. */
  private static final int WRITES_LEAST = 8;

  private static final int PUT_BYTES_MAX = 2 << 10;

  /** The size of a message that a server takes without a turn for its memory. */
  private static final int MESSAGE_BYTES_MAX = 8 << 10;

  private static final int TAG_AND_LENGTH_BYTES = 3;

  /** The size of a response in which all puts have failed, with room to spare. */
  private static final int RESPONSE_BYTES_MAX = 256 << 10;

  /** The timeouts in one call may differ by half a percent. The call has the longest of them. */
  private static final int TIMEOUT_TOLERANCE_DIVISOR = 200;

  /** The time for which puts go alone after a refusal, such as that of a server before 1.3.0. */
  private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final ClientCore core;
  private final ReentrantLock lock = new ReentrantLock(); // guards the list
  private List<Put> waiting = new ArrayList<>();
  private volatile long resumesAt = System.nanoTime();

  /** An attempt of a put that has not begun. */
  record Put(
      Attempt<PutRequest, PutResponse> attempt, PutRequest request, Metadata headers, long endsAt) {
    private void sendAlone() {
      attempt.begin(KVGrpc.getPutMethod(), request, headers, endsAt - System.nanoTime());
    }
  }

  SharedPuts(ClientCore core) {
    this.core = core;
  }

  /**
   * Returns whether the put may share a call. Interceptors and supplied credentials expect a call
   * for each put. With shards, one that is down would hold up the puts of the others.
   */
  boolean takes(Endpoint endpoint, PutRequest request) {
    ClientSettings settings = core.settings();
    return core.window().weight() >= WRITES_LEAST
        && request.getSerializedSize() <= PUT_BYTES_MAX
        && settings.interceptors().isEmpty()
        && !settings.credentials().isSupplied()
        && settings.maxMessageBytes() >= RESPONSE_BYTES_MAX
        && endpoint.tag() == null
        && !endpoint.name().startsWith(Channels.IN_PROCESS)
        && System.nanoTime() - resumesAt >= 0
        && endpoint.channel().getState(false) == ConnectivityState.READY;
  }

  void add(Put put) {
    boolean isFirst;
    lock.lock();
    try {
      isFirst = waiting.isEmpty();
      waiting.add(put);
    } finally {
      lock.unlock();
    }
    if (isFirst) { // the context of one caller must not cancel the puts of others
      core.threads().execute(Context.ROOT.wrap(this::sendWaiting));
    }
  }

  /** Sends the puts that wait, if there are any. */
  void sendWaiting() {
    List<Put> all;
    lock.lock();
    try {
      all = waiting;
      waiting = new ArrayList<>();
    } finally {
      lock.unlock();
    }
    List<Put> together = new ArrayList<>();
    int bytes = 0;
    for (Put put : all) {
      int size = put.request().getSerializedSize() + TAG_AND_LENGTH_BYTES;
      if (!together.isEmpty() && (bytes + size > MESSAGE_BYTES_MAX || !fits(together, put))) {
        send(together);
        together = new ArrayList<>();
        bytes = 0;
      }
      if (put.attempt().beginShared()) {
        together.add(put);
        bytes += size;
      }
    }
    send(together);
  }

  private static boolean fits(List<Put> together, Put put) {
    Put first = together.get(0);
    return together.size() < WriteWindow.WEIGHT_MAX
        && put.attempt().endpoint().equals(first.attempt().endpoint())
        && Math.abs(put.endsAt() - first.endsAt())
            <= (first.endsAt() - System.nanoTime()) / TIMEOUT_TOLERANCE_DIVISOR;
  }

  private void send(List<Put> puts) {
    if (puts.size() < 2) {
      puts.forEach(Put::sendAlone);
      return;
    }
    PutEachRequest.Builder request = PutEachRequest.newBuilder();
    long now = System.nanoTime();
    long nanos = Long.MIN_VALUE;
    for (Put put : puts) {
      request.addPuts(put.request());
      nanos = Math.max(nanos, put.endsAt() - now);
    }
    Put newest = puts.get(puts.size() - 1); // has the newest token
    new Attempt<PutEachRequest, PutEachResponse>(
            newest.attempt().endpoint(),
            response -> answered(puts, response),
            failure -> failed(puts, failure))
        .begin(KVGrpc.getPutEachMethod(), request.build(), newest.headers(), nanos);
  }

  private void answered(List<Put> puts, PutEachResponse response) {
    for (int i = 0; i < puts.size(); i++) {
      Attempt<PutRequest, PutResponse> attempt = puts.get(i).attempt();
      PutEachResponse.Result result =
          response.getResultsCount() == puts.size()
              ? response.getResults(i)
              : PutEachResponse.Result.getDefaultInstance();
      end(attempt, result);
    }
  }

  private static void end(Attempt<PutRequest, PutResponse> attempt, PutEachResponse.Result result) {
    if (result.hasFailure()) {
      PutEachResponse.Failure failure = result.getFailure();
      attempt.onClose(
          Status.fromCodeValue(failure.getCode()).withDescription(failure.getDescription()),
          AttemptFailure.trailers(failure));
    } else {
      if (result.hasDone()) { // else the attempt fails for lack of an answer
        attempt.onMessage(result.getDone());
      }
      attempt.onClose(Status.OK, new Metadata());
    }
  }

  private void failed(List<Put> puts, AttemptFailure failure) {
    if (failure.maybeDone() || failure.isRetriable(CallKind.WRITE)) {
      puts.forEach(put -> put.attempt().fail(failure));
    } else { // the refusal may only be that of the method
      resumesAt = System.nanoTime() + PAUSE_NANOS;
      puts.forEach(Put::sendAlone);
    }
  }
}
