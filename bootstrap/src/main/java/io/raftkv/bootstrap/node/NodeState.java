package io.raftkv.bootstrap.node;

import io.raftkv.adapters.grpc.etcd.EtcdEndpoint;
import io.raftkv.application.api.Leadership;
import io.raftkv.application.api.NodeCondition;
import io.raftkv.application.api.NodeStatus;
import io.raftkv.application.api.NodeStatusProvider;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.StoreStatistics;
import io.raftkv.application.health.Quorum;
import io.raftkv.application.port.ReadBarrier;
import io.raftkv.application.port.Replication;
import io.raftkv.application.service.ReadGate;
import io.raftkv.application.service.ReplicatedStore;
import io.raftkv.application.shard.ShardedStatistics;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.limits.ConnectionMonitor;
import io.raftkv.domain.state.StateMachine;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The state that a node reports to clients and operators. Thread-safe. */
@Singleton
final class NodeState implements NodeStatusProvider {
  /** The code of a node without a leader, and so without a quorum. */
  static final String NO_LEADER = "no_leader";

  private static final String CLUSTER = "cluster";

  /** The largest lag of a ready node, in entries. Beyond it, reads are slow and data too old. */
  private static final long LAG_MAX = 1_000;

  private final ReplicatedStore store;
  private final ReplicaHost shards;
  private final Replication replication;
  private final AdvertisedHosts hosts;
  private final StateMachine stateMachine;
  private final ReadGate readGate;
  private final ReadWarmup reads;
  private final boolean requiresCredentials;
  private final HealthMonitor health;
  private final ConnectionMonitor connections;
  private final LatestCondition condition;
  private volatile @Nullable String address;
  private volatile @Nullable String grpcAddress;
  private volatile @Nullable String etcdAddress;
  private volatile Phase phase = Phase.RECOVERING;

  /** The phases of a node's life. */
  enum Phase {
    RECOVERING,
    SERVING,
    DRAINING
  }

  @Inject
  NodeState(
      ReplicatedStore store,
      ReplicaHost shards,
      Replication replication,
      AdvertisedHosts hosts,
      StateMachine stateMachine,
      ReadGate readGate,
      ReadWarmup reads,
      Configuration configuration,
      HealthMonitor health,
      ConnectionMonitor connections,
      LatestCondition condition) {
    this.store = store;
    this.shards = shards;
    this.replication = replication;
    this.hosts = hosts;
    this.stateMachine = stateMachine;
    this.readGate = readGate;
    this.reads = reads;
    this.requiresCredentials = configuration.value(Settings.AUTH_ENABLED);
    this.health = health;
    this.connections = connections;
    this.condition = condition;
  }

  /** Notes the port on which clients reach the node by HTTP. */
  void listening(int port) {
    String reached = new HostPort(hosts.http(), port).toString();
    address = reached;
    replication.servesClientsAt(reached, "");
  }

  /** Notes the port on which clients reach the node by gRPC. Call {@link #listening} first. */
  void listeningForGrpc(int port) {
    String reached = new HostPort(hosts.grpc(), port).toString();
    grpcAddress = reached;
    replication.servesClientsAt(String.valueOf(address), reached);
  }

  /** Notes the port on which clients of etcd reach the node. */
  void listeningForEtcd(int port) {
    String reached = new HostPort(hosts.etcd(), port).toString();
    etcdAddress = reached;
    replication.servesClientsAt(Map.of(EtcdEndpoint.API, reached));
  }

  @Nullable String etcdAddress() {
    return etcdAddress;
  }

  @Nullable String address() {
    return address;
  }

  void enter(Phase next) {
    phase = next;
  }

  @Override
  public NodeStatus status() {
    Leadership leadership = replication.cluster().leadership();
    return new NodeStatus(
        leadership.role().equals(Leadership.STANDALONE) ? Leadership.STANDALONE : CLUSTER,
        leadership.role(),
        leadership.leaderHttpAddress(),
        grpcAddress,
        notReady(leadership),
        ailment());
  }

  /**
   * Returns why the node needs a restart; null if it does not. A full disk, a missing leader or a
   * log that takes long to read are no reasons: a restart would not help.
   */
  private NodeStatus.@Nullable FatalCondition ailment() {
    if (phase != Phase.SERVING) {
      return null;
    }
    if (replication.participation().needsRestart() || shards.needsRestart()) {
      NodeStatus.NotReady why = reason(Refusal.LOG_FAILED);
      return new NodeStatus.FatalCondition(why.code(), why.message());
    }
    return health.judgement().ailment();
  }

  private NodeStatus.@Nullable NotReady notReady(Leadership leadership) {
    return switch (phase) {
      case RECOVERING -> because("recovering", "the node is reading its log; wait");
      case DRAINING -> because("draining", "the node is stopping; use another one");
      case SERVING -> {
        Refusal obstacle = replication.log().obstacle();
        if (obstacle == null && stateMachine.view().restored()) {
          yield because("recovering", "the store is starting from a backup; wait");
        }
        NodeStatus.NotReady judged = health.judgement().notReady();
        Replication.Participation part = replication.participation();
        if (part.joining()) {
          yield because("joining", "the node is waiting to join its cluster");
        }
        if (obstacle == Refusal.NO_LEADER && health.judgement().isDiskStalled()) {
          yield judged; // a vote must be written to the disk first
        }
        if (obstacle == Refusal.NO_LEADER) {
          yield because(
              NO_LEADER,
              "no leader elected: " + Quorum.of(replication.cluster().lastReported()).text());
        }
        if (obstacle != null) {
          NodeStatus.NotReady why = reason(obstacle);
          yield part.trouble() == null ? why : because(why.code(), part.trouble());
        }
        if (judged == null && part.cannotCallLeader()) {
          yield because(
              "cut_off",
              "the leader does not answer the calls of this node; check the network to the"
                  + " leader's raft.raft_addr");
        }
        yield behind(part, leadership, judged);
      }
    };
  }

  /** Returns why a node whose log takes writes is not ready yet, or null if it is. */
  private NodeStatus.@Nullable NotReady behind(
      Replication.Participation part, Leadership leadership, NodeStatus.@Nullable NotReady judged) {
    if (readGate.hasCaughtUp() && awaitsFirstUser()) {
      return firstUserMissing();
    }
    long lag =
        Math.max(leadership.commitIndex(), part.leaderCommitIndex()) - leadership.appliedIndex();
    if (judged != null || (reads.arePrompt() && lag <= LAG_MAX)) {
      String shard = judged == null ? shards.obstacle() : null;
      return shard == null ? judged : because("catching_up", shard);
    }
    return because(
        "catching_up",
        lag > LAG_MAX
            ? "the node is " + lag + " entries behind the others; wait"
            : "the node has started, and is catching up with the others; wait");
  }

  private static NodeStatus.NotReady firstUserMissing() {
    return because("founding", "the first user is being created; wait");
  }

  /** Returns whether the first user is missing, so that all credentials are refused. */
  private boolean awaitsFirstUser() {
    return requiresCredentials && !stateMachine.directory().hasAdmin();
  }

  private static NodeStatus.NotReady reason(Refusal obstacle) {
    return switch (obstacle) {
      case NO_LEADER -> because(NO_LEADER, "no leader elected");
      case DISK_FULL ->
          because("disk_full", "the disk is full; make room, and the node accepts writes again");
      case LOG_STALLED ->
          because(
              "log_stalled",
              "the write-ahead log gets no new file; the server's log says why; once that is"
                  + " mended, the node accepts writes again");
      case LOG_FAILED ->
          because(
              "log_failed",
              "the write-ahead log cannot be written; see the server's log, then restart the node");
      case RECOVERING -> because("recovering", "the node is catching up with the others; wait");
      case REMOVED -> because("removed", "the node was removed from its cluster");
      case DIVERGED -> because("diverged", "the node's state differs from that of the other nodes");
      case OUTDATED -> because("outdated", "the node runs an older version than the others");
      case OVERLOADED,
          STORE_FULL,
          OVER_QUOTA,
          TIMED_OUT,
          TOO_LARGE,
          UPGRADING,
          MOVED,
          SHUTTING_DOWN ->
          because("not_ready", "the log accepts no writes at the moment");
    };
  }

  private static NodeStatus.NotReady because(String code, String message) {
    return new NodeStatus.NotReady(code, message);
  }

  @Override
  public @Nullable String warning() {
    return connections.warning();
  }

  @Override
  public @Nullable NodeCondition condition() {
    return condition.latest();
  }

  @Override
  public long revision() {
    return store.revision();
  }

  @Override
  public CompletableFuture<@Nullable Refusal> whenCaughtUp() {
    return readGate.whenCaughtUp().<@Nullable Refusal>thenApply(ReadBarrier.Reached::refusal);
  }

  @Override
  public CompletableFuture<Boolean> whenReadable() {
    return readGate.whenReadable(ReadConsistency.STALE).thenApply(now -> now.refusal() == null);
  }

  @Override
  public boolean hasCaughtUp() {
    return readGate.hasCaughtUp();
  }

  @Override
  public StoreStatistics statistics() {
    return ShardedStatistics.of(shards);
  }
}
