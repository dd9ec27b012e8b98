package io.raftkv.system.load;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes one key through some nodes and reads it linearizably at others, until the probe is closed.
 * No read may show an older revision than one that was acknowledged before the read began.
 */
public final class FreshnessProbe implements AutoCloseable {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration THINKING = Duration.ofMillis(2);

  private final String key;
  private final AtomicBoolean goOn = new AtomicBoolean(true);
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong writes = new AtomicLong();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<ClusterNode, Reads> reads = new ConcurrentHashMap<>();
  private final Queue<String> wrong = new ConcurrentLinkedQueue<>();

  /** The counts of the reads at one node. */
  private static final class Reads {
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong slowestNanos = new AtomicLong();
  }

  /**
   * Starts to write and read.
   *
   * @param written the nodes to write through
   * @param read the nodes to read at
   * @param readersEach the number of readers at each of the read nodes
   */
  public FreshnessProbe(
      String key, List<ClusterNode> written, List<ClusterNode> read, int readersEach) {
    this.key = key;
    for (ClusterNode node : written) {
      threads.execute(() -> write(node));
    }
    for (ClusterNode node : read) {
      reads.put(node, new Reads());
      for (int i = 0; i < readersEach; i++) {
        threads.execute(() -> read(node));
      }
    }
  }

  private void write(ClusterNode node) {
    NodeClient client = node.client().within(WRITE_TIMEOUT);
    while (goOn.get()) {
      try {
        NodeResponse response = client.put(key, "by " + node);
        if (response.status() == 201) {
          acknowledged.accumulateAndGet(response.revision(), Math::max);
          writes.incrementAndGet();
        }
      } catch (IOException silent) {
        // the outcome is unknown, so nothing can be checked
      }
      Await.pass(THINKING);
    }
  }

  private void read(ClusterNode node) {
    NodeClient client = node.client().within(READ_TIMEOUT);
    Reads counts = of(node);
    while (goOn.get()) {
      long least = acknowledged.get();
      long begun = System.nanoTime();
      try {
        NodeResponse response = client.read(key);
        counts.slowestNanos.accumulateAndGet(System.nanoTime() - begun, Math::max);
        switch (response.status()) {
          case 200 -> {
            counts.answered.incrementAndGet();
            check(node, least, response.revision(), response);
            check(node, least, response.storeRevision(), response);
          }
          case 404 -> check(node, least, 0, response);
          case 503 -> counts.refused.incrementAndGet();
          default -> wrong.add(node + " answered " + response);
        }
      } catch (IOException silent) {
        counts.slowestNanos.accumulateAndGet(System.nanoTime() - begun, Math::max);
      }
      Await.pass(THINKING);
    }
  }

  private void check(ClusterNode node, long least, long shown, NodeResponse response) {
    if (shown < least) {
      wrong.add(
          "%s shows revision %d after %d had been acknowledged: %s %s"
              .formatted(node, shown, least, response, response.headers()));
    }
  }

  private Reads of(ClusterNode node) {
    Reads counts = reads.get(node);
    if (counts == null) {
      throw new IllegalArgumentException(node + " is not read");
    }
    return counts;
  }

  /** Waits until {@code more} further writes have been acknowledged. */
  public void awaitWrites(int more) {
    long enough = writes.get() + more;
    Await.until(
        ClusterProcesses.AGREEMENT,
        more + " more writes are acknowledged",
        () -> writes.get() >= enough);
  }

  /** Waits until the node has refused {@code more} further reads. */
  public void awaitRefused(ClusterNode node, int more) {
    long enough = of(node).refused.get() + more;
    Await.until(
        ClusterProcesses.AGREEMENT,
        node + " refuses " + more + " more reads",
        () -> of(node).refused.get() >= enough);
  }

  /** Waits until the node has answered {@code more} further reads. */
  public void awaitAnswered(ClusterNode node, int more) {
    long enough = of(node).answered.get() + more;
    Await.until(
        ClusterProcesses.AGREEMENT,
        node + " answers " + more + " more reads",
        () -> of(node).answered.get() >= enough);
  }

  /** Returns the number of reads that the node answered. */
  long answered(ClusterNode node) {
    return of(node).answered.get();
  }

  /** Returns the time that the slowest read at the node took, whatever its outcome. */
  public Duration slowest(ClusterNode node) {
    return Duration.ofNanos(of(node).slowestNanos.get());
  }

  /** Closes the probe and checks that no read was stale. */
  public void verify() {
    close();
    if (!wrong.isEmpty()) {
      throw new AssertionError(
          wrong.size() + " wrong reads, the first: " + wrong.stream().limit(5).toList());
    }
  }

  @Override
  public void close() {
    goOn.set(false);
    threads.close();
  }
}
