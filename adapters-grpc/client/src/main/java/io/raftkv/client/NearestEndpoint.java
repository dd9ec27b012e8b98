package io.raftkv.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.grpc.Metadata;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes the ready endpoint with the shortest round trip the client's current one. It measures with
 * health checks in the background, so no call waits for it. Thread-safe.
 */
final class NearestEndpoint {
  /** The round trip of an endpoint that does not respond, or is not ready. */
  static final long UNUSABLE = Long.MAX_VALUE;

  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long GAIN_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2);

  /** The checks of one measurement. The fastest counts, since the first may have to connect. */
  private static final int CHECKS = 3;

  /** The encoded response of a health check with the status SERVING. */
  private static final ByteString SERVING = ByteString.copyFrom(new byte[] {8, 1});

  private final ClientCore core;
  private final AtomicLong measureAt = new AtomicLong(System.nanoTime());

  NearestEndpoint(ClientCore core) {
    this.core = core;
  }

  /** Begins a measurement if the client wants the nearest endpoint, and the last one is old. */
  void refresh() {
    if (core.settings().preferNearest()) {
      long due = measureAt.get();
      long now = System.nanoTime();
      if (now - due >= 0 && measureAt.compareAndSet(due, now + INTERVAL_NANOS)) {
        core.threads().execute(this::measure);
      }
    }
  }

  private void measure() {
    Endpoints endpoints = core.endpoints();
    List<CompletableFuture<Long>> trips =
        endpoints.all().stream().map(endpoint -> roundTrip(endpoint, CHECKS)).toList();
    var unused =
        CompletableFuture.allOf(trips.toArray(CompletableFuture[]::new))
            .thenRun(
                () -> {
                  List<Long> nanos = trips.stream().map(CompletableFuture::join).toList();
                  endpoints.changeCurrent(current -> choose(current, nanos));
                });
  }

  /**
   * Returns the index of the endpoint to use. Clients stay spread over endpoints that are about
   * equally near.
   */
  static int choose(int current, List<Long> nanos) {
    long least = Collections.min(nanos);
    return nanos.get(current) - least > Math.max(GAIN_NANOS_MIN, least / 2)
        ? nanos.indexOf(least)
        : current;
  }

  private static CompletableFuture<Long> roundTrip(Endpoint endpoint, int checks) {
    CompletableFuture<Long> trip = new CompletableFuture<>();
    long began = System.nanoTime();
    Attempt<Empty, Empty> check =
        new Attempt<>(
            endpoint,
            response ->
                trip.complete(
                    response.toByteString().equals(SERVING) ? System.nanoTime() - began : UNUSABLE),
            failure -> trip.complete(UNUSABLE));
    check.begin(DirectNode.CHECK, Empty.getDefaultInstance(), new Metadata(), TIMEOUT_NANOS);
    return checks == 1
        ? trip
        : trip.thenCompose(
            first -> roundTrip(endpoint, checks - 1).thenApply(rest -> Math.min(first, rest)));
  }
}
