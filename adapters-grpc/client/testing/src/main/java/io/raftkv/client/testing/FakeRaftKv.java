package io.raftkv.client.testing;

import io.grpc.Server;
import io.grpc.inprocess.InProcessServerBuilder;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvClientBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A store in memory, for tests of code that uses {@link RaftKvClient}. It runs inside the process
 * of the test, and can fail on demand. It answers gets, ranges, writes, transactions, watches and
 * leases as servers do, but not the operations on the cluster. Thread-safe.
 *
 * <pre>{@code
 * try (FakeRaftKv store = FakeRaftKv.start(); RaftKvClient client = store.client()) {
 *   client.put("greeting", "hello");
 * }
 * }</pre>
 *
 * <p>The store's time stands still until {@link #advance}. Its history is kept until {@link
 * #compact}.
 */
public final class FakeRaftKv implements AutoCloseable {
  private static final long TICK_MILLIS = 100;

  private final String name = "raftkv-" + UUID.randomUUID();
  private final FakeServices services = new FakeServices();
  private final FakeLimits limits = new FakeLimits();
  private final Server server;
  private final ScheduledThreadPoolExecutor ticks;

  private FakeRaftKv() {
    server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .intercept(limits)
            .addService(services)
            .addService(new FakeLeaseService(services))
            .addService(new FakeLockService(services))
            .addService(new FakeElectionService(services))
            .build();
    ticks =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = new Thread(task, "fake-raftkv");
              thread.setDaemon(true);
              return thread;
            });
  }

  /** Starts an empty store at revision 0. */
  public static FakeRaftKv start() {
    FakeRaftKv fake = new FakeRaftKv();
    try {
      fake.server.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var unused =
        fake.ticks.scheduleWithFixedDelay(
            fake.services::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    return fake;
  }

  /** Returns the address of the store, for clients in the same process. */
  public String endpoint() {
    return "in-process:" + name;
  }

  /** Creates a client of the store, with the default settings. The caller closes the client. */
  public RaftKvClient client() {
    return clientBuilder().build();
  }

  /** Returns a builder for clients of the store. */
  public RaftKvClientBuilder clientBuilder() {
    return RaftKvClient.builder().endpoints(endpoint());
  }

  /**
   * Sets the limits to those of your servers' settings {@code performance.max_key_size} and {@code
   * performance.max_request_size}. The defaults are the server's: 4096 bytes and 1 MiB.
   *
   * @throws IllegalArgumentException if no server can have these settings
   */
  public void limits(int maxKeySize, int maxRequestSize) {
    limits.set(maxKeySize, maxRequestSize);
  }

  /**
   * Refuses the next calls with {@code UNAVAILABLE}, and does nothing for them. Watches count as
   * calls.
   *
   * @param calls the number of calls to refuse
   */
  public void failNext(int calls) {
    services.fail(calls);
  }

  /**
   * Applies the next writes, but loses the connection before it answers them.
   *
   * @param writes the number of writes without an answer
   */
  public void loseNextAnswers(int writes) {
    services.lose(writes);
  }

  /**
   * Applies the next writes, but never answers them.
   *
   * @param writes the number of writes without an answer
   */
  public void silenceNextAnswers(int writes) {
    services.silence(writes);
  }

  /** Cuts all watches, as a lost connection does. */
  public void cutWatches() {
    services.cutWatches();
  }

  /** Refuses new watches with {@code UNAVAILABLE}, or accepts them again. Open watches continue. */
  public void refuseWatches(boolean refused) {
    services.refuseWatches(refused);
  }

  /**
   * Holds back the signals of open watches, as a server that hangs does, or releases them again.
   */
  public void muteWatches(boolean muted) {
    services.muteWatches(muted);
  }

  /**
   * Forgets the history before a revision. Reads at that revision still work, and so do watches
   * from the next one.
   */
  public void compact(long revision) {
    services.with(
        keys -> {
          keys.compact(revision);
          return revision;
        });
  }

  /**
   * Moves the store's time forward. The keys that have expired leave together, at one revision, and
   * so do the keys of leases that were not renewed in this time.
   *
   * @throws IllegalArgumentException if the time is negative
   */
  public void advance(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("time: it must not be negative: " + time);
    }
    services.advance(time.toMillis());
  }

  /** Returns the time of the store, which only {@link #advance} changes. */
  public Instant now() {
    return Instant.ofEpochMilli(services.with(FakeKeys::nowMillis));
  }

  /** Returns the revision of the store. Each write counts once, however often it was sent. */
  public long revision() {
    return services.with(FakeKeys::revision);
  }

  /** Returns the number of calls so far, including retries and watches. */
  public long calls() {
    return services.calls();
  }

  /** Returns the number of open watches. */
  public int watches() {
    return services.watches();
  }

  /** Stops the store. Calls under way fail. */
  @Override
  public void close() {
    ticks.shutdownNow();
    server.shutdownNow();
  }
}
