package io.raftkv.benchmarks.zookeeper;

import io.raftkv.benchmarks.cluster.Processes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One client for each node of a cluster, which take turns. A request that fails ends the load. */
final class Clients implements AutoCloseable {
  private static final int FILL_STEP = 100;

  private final Processes servers;
  private final List<NodeClient> clients;
  private final AtomicLong sent = new AtomicLong();

  /**
   * The figures of one round. All but the rate are for one request.
   *
   * @param compilerMicros the part of the servers' CPU time that their JIT compilers took
   * @param wakeUps the voluntary context switches of all servers
   */
  record Round(
      double perSecond,
      double serverMicros,
      double compilerMicros,
      double clientMicros,
      double wakeUps) {}

  Clients(Processes servers, IntFunction<NodeClient> connect) {
    this.servers = servers;
    this.clients = IntStream.range(0, servers.count()).mapToObj(connect).toList();
  }

  private NodeClient next() {
    return clients.get((int) (sent.getAndIncrement() % clients.size()));
  }

  /** Creates all keys. */
  void fill() {
    for (int first = 0; first < Load.KEYS; first += FILL_STEP) {
      awaitAll(
          IntStream.range(first, first + FILL_STEP)
              .mapToObj(key -> next().create(Load.key(key), Load.newValue())));
    }
  }

  Round run(Load load, Duration time) throws IOException {
    double wakeUps = servers.wakeUps();
    Duration serverCpu = servers.cpu();
    Duration compilerCpu = servers.compilerCpu();
    Duration clientCpu = ownCpu();
    long before = sent.get();
    long began = System.nanoTime();
    long end = began + time.toNanos();
    if (load.underWay == 1) {
      while (System.nanoTime() - end < 0) {
        load.send(next()).join();
      }
    } else {
      awaitAll(Stream.generate(() -> sendUntil(end, load)).limit(load.underWay));
    }
    double seconds = (System.nanoTime() - began) / 1e9;
    double requests = (double) (sent.get() - before);
    servers.checkAlive();
    return new Round(
        requests / seconds,
        servers.cpu().minus(serverCpu).toNanos() / 1e3 / requests,
        servers.compilerCpu().minus(compilerCpu).toNanos() / 1e3 / requests,
        ownCpu().minus(clientCpu).toNanos() / 1e3 / requests,
        (servers.wakeUps() - wakeUps) / requests);
  }

  /** Sends a request whenever the one before has its response, until the end or a failure. */
  private CompletableFuture<?> sendUntil(long end, Load load) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    sendNext(end, load, done);
    return done;
  }

  private void sendNext(long end, Load load, CompletableFuture<Boolean> done) {
    while (System.nanoTime() - end < 0) {
      CompletableFuture<?> reply = load.send(next());
      if (!reply.isDone() || reply.isCompletedExceptionally()) { // else the stack would grow
        var _ =
            reply
                .thenRun(() -> sendNext(end, load, done))
                .whenComplete(
                    (_, failure) -> {
                      if (failure != null) {
                        done.completeExceptionally(failure);
                      }
                    });
        return;
      }
    }
    done.complete(true);
  }

  private static void awaitAll(Stream<? extends CompletableFuture<?>> replies) {
    CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new)).join();
  }

  private static Duration ownCpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }

  @Override
  public void close() {
    clients.forEach(NodeClient::close);
  }
}
