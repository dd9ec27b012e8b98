package io.raftkv.bootstrap.wiring;

import dagger.Binds;
import dagger.Lazy;
import dagger.Module;
import dagger.Provides;
import io.raftkv.application.admission.ClusterLoad;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.Scheduler;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.shard.ShardServer;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.host.ReplicaPeers;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.application.shard.rpc.StatsRequest;
import io.raftkv.bootstrap.core.NodeThreads;
import io.raftkv.bootstrap.logging.Log4jServerLog;
import io.raftkv.bootstrap.node.NodeValues;
import io.raftkv.bootstrap.node.Peers;
import io.raftkv.bootstrap.time.NodeClock;
import io.raftkv.bootstrap.time.SystemScheduler;
import jakarta.inject.Singleton;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;

/** The adapters for the machine's clock, threads and log, and for the other nodes. */
@Module
interface MachineModule {
  /** The number of shards that are opened or removed at the same time. */
  int SLOW_THREADS = 4;

  @Provides
  static StoreClock storeClock(NodeClock clock) {
    return clock.store();
  }

  @Binds
  InstantSource clock(StoreClock clock);

  @Provides
  @Singleton
  static Environment environment(InstantSource clock) {
    return SystemScheduler.environment(clock);
  }

  @Provides
  static ServerLog log() {
    return new Log4jServerLog();
  }

  @Provides
  @Singleton
  static NodeThreads threads() {
    return new NodeThreads(
        new ReplicaHost.Threads(
            Executors.newFixedThreadPool(SLOW_THREADS, named("raftkv-replicas")),
            Executors.newSingleThreadScheduledExecutor(named("raftkv-waiting")),
            task -> Thread.ofVirtual().name("raftkv-parallel").start(task)),
        Executors.newSingleThreadScheduledExecutor(named("raftkv-watch")));
  }

  private static ThreadFactory named(String name) {
    return Thread.ofPlatform().name(name).daemon().factory();
  }

  @Binds
  ReplicaPeers peers(Peers peers);

  /**
   * Provides the transport. A node reports its load to the others even if its groups do not serve.
   */
  @Provides
  @Singleton
  static ShardTransport transport(
      Peers peers,
      Lazy<ShardServer> server,
      Lazy<ClusterLoad> load,
      NodeValues values,
      Environment environment) {
    Scheduler scheduler = environment.scheduler();
    return peers.shardTransport(
        request -> {
          if (request.body() instanceof StatsRequest.Describe(boolean wantsLoad) && wantsLoad) {
            return CompletableFuture.supplyAsync(() -> load.get().local(), scheduler.pool());
          }
          CompletableFuture<ShardResponse> response = server.get().respond(request);
          // Encoding a response reads its values, on the thread that completes it.
          return values.hasFiles()
              ? response.thenApplyAsync(same -> same, scheduler.disk())
              : response;
        });
  }
}
