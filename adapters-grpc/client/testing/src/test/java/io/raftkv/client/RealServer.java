package io.raftkv.client;

import io.raftkv.adapters.grpc.GrpcEndpoint;
import io.raftkv.adapters.grpc.LocalEndpoint;
import io.raftkv.adapters.grpc.server.GrpcOptions;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.ClusterLoad;
import io.raftkv.application.admission.LocalOnly;
import io.raftkv.application.admission.SecurityGate;
import io.raftkv.application.admission.ServerTls;
import io.raftkv.application.admission.SlowRequests;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.admin.BackupEncryption;
import io.raftkv.application.api.admin.Backups;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.api.admin.StoredValues;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.application.budget.ResponseLimits;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.log.LogSnapshots;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.LoopbackPort;
import io.raftkv.testkit.NoStandby;
import io.raftkv.testkit.ScriptedCluster;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.ScriptedShards;
import io.raftkv.testkit.TestStore;
import io.raftkv.testkit.access.AccessUseCases;
import io.raftkv.testkit.time.RealTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * A test fixture: the real gRPC services over one store, with an endpoint for each call of {@link
 * #open}.
 */
final class RealServer implements AutoCloseable {
  static final int HISTORY_REVISIONS = 50;

  final ScriptedCluster cluster = new ScriptedCluster();
  final ScriptedShards shards = new ScriptedShards();
  final Queue<String> calls = new ConcurrentLinkedQueue<>(); // each as the port and the method
  final TestStore live;
  final ScriptedLog log;
  private final boolean locked;
  private final InstantSource clock;

  RealServer() {
    this(false, HISTORY_REVISIONS);
  }

  RealServer(boolean locked, int historyRevisions) {
    this(locked, historyRevisions, () -> Instant.ofEpochMilli(1_700_000_000_000L));
  }

  /** Creates a server with the given clock. */
  RealServer(boolean locked, int historyRevisions, InstantSource clock) {
    this.locked = locked;
    this.clock = clock;
    live = new TestStore(ScriptedLog::new, new Retention(historyRevisions, 1 << 24), clock);
    log = (ScriptedLog) live.log();
    if (locked) {
      live.access().createFirstAdmin();
    }
  }

  /** Opens another endpoint of the same store. */
  GrpcEndpoint open(int port, @Nullable ServerTls tls) throws IOException {
    return open("127.0.0.1", port, tls);
  }

  /** Opens another endpoint of the same store, at the given address of this machine. */
  GrpcEndpoint open(String host, int port, @Nullable ServerTls tls) throws IOException {
    return GrpcEndpoint.start(
        new GrpcOptions(host, port, 1 << 20, 4096, 1_000, tls),
        useCases(),
        (method, _, _) -> {
          if (!method.endsWith("/Multiplex")) { // a stream comes and goes with the pace of a test
            calls.add(port + " " + method);
          }
        },
        Runnable::run);
  }

  /** Opens an endpoint for calls within the process. */
  LocalEndpoint openLocal() {
    return new LocalEndpoint(1 << 20, 4096, useCases(), (_, _, _) -> {}, Runnable::run);
  }

  private UseCases useCases() {
    AccessUseCases access = live.access(locked);
    return new UseCases(
        new AdmissionControl(
            access.access(),
            RateLimiter.NONE,
            RealTime.SCHEDULER,
            SecurityGate.OPEN,
            LocalOnly.OFF,
            Fairness.withDefaults(RealTime.SCHEDULER)),
        access.sessions(),
        access.accounts(),
        access.roles(),
        new LogSnapshots(log, ReadBarrier.ALONE),
        BackupEncryption.NONE,
        StoredValues.NONE,
        Backups.NONE,
        _ -> new CompletableFuture<>(),
        new Node(),
        cluster,
        shards,
        new Deadlines(clock),
        SlowRequests.NONE,
        ClusterLoad.none(),
        new ResponseBudget(
            new ResponseLimits(64 << 20, 32 << 20, 64 << 20, 64 << 20, 500_000),
            RealTime.SCHEDULER),
        new ByteBudget(64 << 20, 192 << 20, RealTime.SCHEDULER),
        NoStandby.ROLE,
        NoStandby.FEED);
  }

  /** Opens another endpoint, on a free port that can be used again after a stop. */
  GrpcEndpoint open() throws IOException {
    return open(LoopbackPort.next(), null);
  }

  static String name(GrpcEndpoint endpoint) {
    return "127.0.0.1:" + endpoint.address().getPort();
  }

  static void stop(GrpcEndpoint endpoint) throws InterruptedException {
    var _ = endpoint.stop(Duration.ZERO);
  }

  private final class Node implements NodeStatusProvider {
    @Override
    public NodeStatus status() {
      return new NodeStatus("standalone", "standalone", "127.0.0.1:8080", null, null, null);
    }

    @Override
    public StoreStatistics statistics() {
      return live.store().statistics();
    }
  }

  @Override
  public void close() {
    live.close();
  }
}
