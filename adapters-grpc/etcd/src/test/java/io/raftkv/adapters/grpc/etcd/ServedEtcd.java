package io.raftkv.adapters.grpc.etcd;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.raftkv.application.api.Backups;
import io.raftkv.application.api.ByteBudget;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.NodeStatus;
import io.raftkv.application.api.NodeStatusProvider;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.ResponseBudget;
import io.raftkv.application.api.Shards;
import io.raftkv.application.api.StoreStatistics;
import io.raftkv.application.edge.AdmissionControl;
import io.raftkv.application.edge.ServerTls;
import io.raftkv.application.edge.SlowRequests;
import io.raftkv.application.edge.UseCases;
import io.raftkv.application.port.RateLimiter;
import io.raftkv.application.port.ReadBarrier;
import io.raftkv.application.service.LogSnapshots;
import io.raftkv.domain.state.Retention;
import io.raftkv.testkit.ScriptedCluster;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import io.raftkv.testkit.access.AccessUseCases;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** An endpoint on a free loopback port, with the real use cases, and a client of the endpoint. */
final class ServedEtcd implements AutoCloseable {
  static final int REQUEST_MEMORY_BYTES = 16 << 20;

  final ScriptedCluster cluster = new ScriptedCluster();
  final ResponseBudget answers;
  final TestStore live;
  final ScriptedLog log;

  /** Makes the state fresh for linearizable reads. */
  volatile ReadBarrier barrier = ReadBarrier.ALONE;

  /** Completes when the node has caught up after its start, or says why it has not. */
  volatile CompletableFuture<@Nullable Refusal> caughtUp = CompletableFuture.completedFuture(null);

  final UseCases useCases;
  final EtcdEndpoint endpoint;
  final ManagedChannel channel;

  /** Starts an endpoint without access control. */
  ServedEtcd() throws IOException {
    this(false, null);
  }

  /**
   * Starts an endpoint.
   *
   * @param locked whether callers need credentials
   */
  ServedEtcd(boolean locked, @Nullable ServerTls tls) throws IOException {
    this(locked, tls, new ResponseBudget(64 << 20, 256 << 20), new Retention(1_000, 1 << 26));
  }

  /** Starts an endpoint with this memory for answers and for history. */
  ServedEtcd(boolean locked, @Nullable ServerTls tls, ResponseBudget answers, Retention retention)
      throws IOException {
    this.answers = answers;
    InstantSource clock = InstantSource.system();
    AtomicReference<ScriptedLog> made = new AtomicReference<>();
    live =
        new TestStore(
            state -> {
              ScriptedLog scripted = new ScriptedLog(state);
              made.set(scripted);
              return scripted;
            },
            () -> barrier.reach(),
            retention,
            clock);
    log = Objects.requireNonNull(made.get());
    if (locked) {
      live.access().createFirstAdmin();
    }
    AccessUseCases access = live.access(locked);
    useCases =
        new UseCases(
            new AdmissionControl(access.access(), RateLimiter.NONE),
            access.sessions(),
            access.accounts(),
            access.roles(),
            new LogSnapshots(log),
            Backups.NONE,
            new Node(),
            cluster,
            Shards.ALONE,
            new Deadlines(clock),
            SlowRequests.NONE,
            answers,
            new ByteBudget(REQUEST_MEMORY_BYTES));
    endpoint =
        EtcdEndpoint.start(
            new EtcdOptions("127.0.0.1", 0, 20, tls, true),
            useCases,
            (_, _, _) -> {},
            Runnable::run);
    channel =
        NettyChannelBuilder.forAddress(endpoint.address())
            .usePlaintext()
            .maxInboundMessageSize(64 << 20)
            .build();
  }

  private final class Node implements NodeStatusProvider {
    @Override
    public NodeStatus status() {
      return new NodeStatus("standalone", "standalone", null, null);
    }

    @Override
    public CompletableFuture<@Nullable Refusal> whenCaughtUp() {
      return caughtUp;
    }

    @Override
    public StoreStatistics statistics() {
      return live.store().statistics();
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
    live.close();
    try {
      var _ = endpoint.stop(Duration.ofSeconds(1));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the endpoint stopped", e);
    }
  }
}
