package io.raftkv.bootstrap.node;

import dagger.Lazy;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.group.Group;
import io.raftkv.application.health.Readiness;
import io.raftkv.application.health.Readiness.Phase;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.shard.ShardServer;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.bootstrap.audit.AuditTrail;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.core.NodeThreads;
import io.raftkv.bootstrap.startup.HeapGuard;
import io.raftkv.bootstrap.startup.StartListener;
import io.raftkv.bootstrap.startup.StartupErrors;
import io.raftkv.bootstrap.tools.server.LocalServer;
import io.raftkv.protocol.local.LocalTransport;
import io.raftkv.time.GoDuration;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.BindException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/** A server, with or without a cluster. Started and stopped once, perhaps during the start. */
@Singleton
public final class Node implements LocalServer {
  private static final Logger LOG = LogManager.getLogger(Node.class);

  /** The time for open requests at a stop, which leaves two of its ten seconds for the log. */
  private static final Duration GRACE = Duration.ofSeconds(8);

  /** The part of that time for the open writes of other nodes, which may lack a quorum. */
  private static final Duration PEER_GRACE = Duration.ofSeconds(2);

  private final Configuration configuration;
  private final AuditTrail audit;
  private final Endpoints endpoints;
  private final LazyPasswordHasher passwords;
  private final SecurityGuard security;
  private final NodeEncryption encryption;
  private final Group group;
  private final DataDirectory directory;
  private final GroupLogs logs;
  private final Peers peers;
  private final HeapGuard heapGuard;
  private final NodeThreads threads;
  private final ReplicaHost shards;
  private final Lazy<ShardServer> shardServer;
  private final NodeState status;
  private final Readiness readiness;
  private final NodeMeters meters;
  private final PeriodicTasks tasks;
  private final StartupLog startupLog;
  private final boolean ownsJvm;
  private final Object gate = new Object();
  private boolean listening; // guarded by gate
  private boolean stopping; // guarded by gate

  /** Says whether the node has its JVM to itself, or runs inside another program. */
  public enum Jvm {
    OWN,
    SHARED
  }

  @Inject
  Node(
      Configuration configuration,
      AuditTrail audit,
      Endpoints endpoints,
      LazyPasswordHasher passwords,
      SecurityGuard security,
      NodeEncryption encryption,
      Group group,
      DataDirectory directory,
      GroupLogs logs,
      Peers peers,
      HeapGuard heapGuard,
      NodeThreads threads,
      ReplicaHost shards,
      Lazy<ShardServer> shardServer,
      NodeState status,
      Readiness readiness,
      NodeMeters meters,
      PeriodicTasks tasks,
      StartupLog startupLog,
      Jvm jvm) {
    this.configuration = configuration;
    this.audit = audit;
    this.endpoints = endpoints;
    this.passwords = passwords;
    this.security = security;
    this.encryption = encryption;
    this.group = group;
    this.directory = directory;
    this.logs = logs;
    this.peers = peers;
    this.heapGuard = heapGuard;
    this.threads = threads;
    this.shards = shards;
    this.shardServer = shardServer;
    this.status = status;
    this.readiness = readiness;
    this.meters = meters;
    this.tasks = tasks;
    this.startupLog = startupLog;
    this.ownsJvm = jvm == Jvm.OWN;
  }

  /** Watches the heap until the node is ready. Call this before {@link #start}. */
  public void guardHeap(StartListener listener) {
    heapGuard.arm(listener);
  }

  /**
   * Starts the node: listens, reads the log, then serves. Blocks until the node serves or is
   * stopped.
   *
   * @return one line that says why the node cannot start; null if it serves
   */
  @Override
  public @Nullable String start() {
    return start(null);
  }

  /** Works as {@link #start()}, and adds the advice if the log or its cluster refuses the node. */
  public @Nullable String start(@Nullable String advice) {
    long began = System.nanoTime();
    String unfit = StartRules.rejectionReason(configuration, directory);
    if (unfit != null) {
      return unfit;
    }
    String unprotected = security.rejectionReason();
    if (unprotected != null) {
      return unprotected;
    }
    try {
      audit.open();
    } catch (IOException e) {
      return StartupErrors.auditing(e, audit);
    }
    String failure = listen();
    if (failure != null) {
      return failure;
    }
    try {
      if (!peers.awaitEndOfEtcd(this::isStopping)) {
        return null;
      }
      StaleSocket.removeOfPeers(configuration);
      String unreadable =
          encryption.prepare(
              ownsJvm, snapshot -> withAdvice(logs.membershipRejectionReason(snapshot), advice));
      if (unreadable != null) {
        return unreadable;
      }

      security.prepare();
      return switch (group.start()) {
        case LogStart.Refused(String reason) -> {
          security.refused();
          yield withAdvice(reason, advice);
        }
        case LogStart.Ready ready -> {
          boolean isAlone = !configuration.value(Settings.RAFT_ENABLED);
          encryption.started(isAlone);

          if (isAlone) {
            StartRules.markLog(directory);
          }
          PrivateFolders.closeIn(configuration.value(Settings.DATA_DIR));
          PrivateFolders.closeIn(configuration.raftFolder());
          security.save();
          tasks.prepare();
          serve(ready, began);
          yield null;
        }
      };
    } catch (BindException e) {
      return StartupErrors.listening(e, "choose another --raft.raft-addr");
    } catch (IOException e) {
      return StartupErrors.storing(
          e, configuration.value(Settings.DATA_DIR), configuration.logFolder());
    }
  }

  private static @Nullable String withAdvice(@Nullable String reason, @Nullable String advice) {
    return reason == null || advice == null ? reason : reason + "; " + advice;
  }

  private boolean isStopping() {
    synchronized (gate) {
      return stopping;
    }
  }

  private @Nullable String listen() {
    synchronized (gate) {
      if (stopping) {
        return null;
      }
      meters.bind();
      String failure = endpoints.open();
      listening = failure == null;
      if (listening) {
        tasks.startMonitors(ownsJvm, heapGuard);
      }
      return failure;
    }
  }

  /** Begins to serve, unless the node is being stopped. */
  private void serve(LogStart.Ready ready, long began) {
    synchronized (gate) {
      if (!stopping && listening) {
        group.open();
        tasks.serve();
        readiness.enter(Phase.SERVING);
        startupLog.log(ready, (System.nanoTime() - began) / 1_000_000);
      }
    }
  }

  /**
   * Returns the address at which clients on this machine reach the node by HTTP, as {@code
   * host:port}; null before it listens.
   */
  @Override
  public @Nullable String httpAddress() {
    return status.address();
  }

  /** Returns the address for clients of etcd; null if the node does not listen for them. */
  public @Nullable String etcdAddress() {
    return status.etcdAddress();
  }

  /**
   * Begins to serve the program in whose process the node runs. Call this once, after the start.
   */
  public LocalTransport openLocalTransport() {
    return endpoints.openLocal();
  }

  /** Returns the registry of the node's metrics. */
  public MeterRegistry meterRegistry() {
    return meters.registry();
  }

  /** Returns the state that the node reports to clients. */
  public NodeStatus status() {
    return status.status();
  }

  /** Returns whether the node's cluster has several voters. */
  public boolean hasPeers() {
    return group.replication().cluster().voters().size() > 1;
  }

  /** Returns the leadership of the first group, as this node sees it. */
  public Leadership leadership() {
    return group.replication().cluster().leadership();
  }

  /**
   * Lets a new leader measure the leases from now on, instead of from its next periodic task.
   * Returns false if the node has not yet begun its term.
   */
  public boolean measureLeases() {
    boolean leads = group.replication().leaderTerm().current() != LeaderTerm.NONE;
    group.leaseExpirer().tick();
    return leads;
  }

  /**
   * Stops the node. Clients are told to use another node, and the leadership is handed over, while
   * open requests are served. Then the log is made durable. Blocks for at most ten seconds while
   * the disk works.
   *
   * <p>A start that still reads the log is not waited for: it writes nothing that a sudden end
   * could damage.
   */
  @Override
  public void stop() {
    beginStop();
    tasks.finishRewrite(); // a node that was ready for a moment has finished that, too
    stopWatches(); // they would last as long as their clients
    long end = System.nanoTime() + GRACE.toNanos();
    endpoints.leave();
    tasks.flushArchive(); // all nodes may be stopping, so that no other leader follows
    shards.handOver();
    try {
      if (!endpoints.close(Duration.ofNanos(end - System.nanoTime()))) {
        LOG.warn(
            "some requests did not end within {}; their connections were closed",
            GoDuration.format(GRACE));
      }
      drainPeers(Math.min(PEER_GRACE.toNanos(), end - System.nanoTime()));
      tasks.flushArchive();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    close();
  }

  /** Waits for the writes that other nodes have sent to this node's shards. */
  private void drainPeers(long nanos) throws InterruptedException {
    if (shards.hasNoShards()) {
      return;
    }
    try {
      var _ = shardServer.get().drain().get(nanos, TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException _) {
      LOG.warn("some writes of other nodes did not end in time; their outcomes are unknown");
    }
  }

  /**
   * Ends the node as a crash would for clients and peers: all connections break, and the leadership
   * is not handed over. Unlike a crash, it closes the files. Blocks.
   */
  public void abort() {
    beginStop();
    peers.disconnect();
    try {
      endpoints.abort();
      stopWatches();
      var _ = endpoints.close(Duration.ZERO);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    close();
  }

  private void beginStop() {
    synchronized (gate) {
      stopping = true;
      readiness.enter(Phase.DRAINING);
    }
  }

  private void stopWatches() {
    shards.all().forEach(each -> each.watches().stop());
  }

  private void close() {
    group.commit().close();
    tasks.stop();
    passwords.close();
    shards.stop();
    threads.watching().shutdown();
    peers.disconnect();
    meters.close();
    audit.close();
    LOG.info("RaftKV stopped");
  }
}
