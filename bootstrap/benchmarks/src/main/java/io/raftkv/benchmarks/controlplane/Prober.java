package io.raftkv.benchmarks.controlplane;

import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client that updates and reads Lease objects through the API server, as kubelets do. Probes
 * start at a fixed rate, so a slow store gets as many as a fast one. For use by one thread.
 */
final class Prober implements AutoCloseable {
  private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
  private static final int OBJECTS = 200;
  private static final long INTERVAL_MILLIS = 50;
  private static final Duration LOGGED_FROM = Duration.ofMillis(200);

  private final Kubernetes kubernetes;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Queue<Future<?>> probes = new ConcurrentLinkedQueue<>();
  private final AtomicInteger started = new AtomicInteger();
  private final AtomicLong slowestNanos = new AtomicLong();

  Prober(Kubernetes kubernetes) {
    this.kubernetes = kubernetes;
  }

  /** Creates the objects, and starts the probes. */
  void start() throws IOException, InterruptedException {
    for (int i = 0; i < OBJECTS; i++) {
      var _ = kubernetes.send("POST", LEASES, "{\"metadata\":{\"name\":\"node-" + i + "\"}}");
    }
    var _ =
        timer.scheduleAtFixedRate(
            () -> probes.add(threads.submit(this::probe)),
            0,
            INTERVAL_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  /** Updates and reads the next object, and returns the probe's number. */
  private int probe() throws IOException, InterruptedException {
    int number = started.getAndIncrement();
    String path = LEASES + "/node-" + (number % OBJECTS);
    time("PATCH", path, "{\"spec\":{\"holderIdentity\":\"" + number + "\"}}");
    time("GET", path, "");
    return number;
  }

  private void time(String method, String path, String json)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    var _ = kubernetes.send(method, path, json);
    long nanos = System.nanoTime() - began;
    slowestNanos.accumulateAndGet(nanos, Math::max);
    if (nanos > LOGGED_FROM.toNanos()) {
      kubernetes.log("slow: " + method + " " + path + ": " + nanos / 1_000_000 + " ms");
    }
  }

  /**
   * Waits for the probes that are under way. Returns the time of the slowest request that has ended
   * since the last call, including its retries.
   */
  Duration takeSlowest() throws IOException, InterruptedException {
    try {
      for (int left = probes.size(); left > 0; left--) {
        var _ = probes.remove().get();
      }
    } catch (ExecutionException e) {
      throw new IOException("a request has failed in all attempts", e);
    }
    return Duration.ofNanos(slowestNanos.getAndSet(0));
  }

  @Override
  public void close() {
    timer.close();
    threads.shutdownNow();
    threads.close();
  }
}
