package io.raftkv.bootstrap.node;

import io.raftkv.adapters.grpc.etcd.EtcdEndpoint;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.HistoryReach;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.health.Readiness;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.routing.ShardedStatistics;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.limits.ConnectionMonitor;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The state that a node reports to clients and operators. Thread-safe. */
@Singleton
public final class NodeState implements NodeStatusProvider {
  private static final String CLUSTER = "cluster";

  private final Configuration configuration;
  private final ReplicaHost shards;
  private final Replication replication;
  private final AdvertisedHosts hosts;
  private final ReadGate readGate;
  private final Readiness readiness;
  private final ConnectionMonitor connections;
  private final LatestCondition condition;
  private final SecurityGuard security;
  private final MemberSecurity members;
  private volatile @Nullable String address;
  private volatile @Nullable String grpcAddress;
  private volatile @Nullable String etcdAddress;

  @Inject
  NodeState(
      Configuration configuration,
      ReplicaHost shards,
      Replication replication,
      AdvertisedHosts hosts,
      Readiness readiness,
      ConnectionMonitor connections,
      LatestCondition condition,
      SecurityGuard security,
      MemberSecurity members) {
    this.configuration = configuration;
    this.shards = shards;
    this.replication = replication;
    this.hosts = hosts;
    this.readGate = shards.cluster().readGate();
    this.readiness = readiness;
    this.connections = connections;
    this.condition = condition;
    this.security = security;
    this.members = members;
  }

  /** Notes the port on which clients reach the node by HTTP. */
  void listening(int port) {
    String reached = security.narrow(new HostPort(hosts.http(), port)).toString();
    address = reached;
    replication.servesClientsAt(reached, "");
  }

  /** Notes the port on which clients reach the node by gRPC. Call {@link #listening} first. */
  void listeningForGrpc(int port) {
    String reached = security.narrow(new HostPort(hosts.grpc(), port)).toString();
    grpcAddress = reached;
    replication.servesClientsAt(Objects.requireNonNullElse(address, ""), reached);
  }

  /** Notes the port on which clients of etcd reach the node. */
  void listeningForEtcd(int port) {
    String reached = security.narrow(new HostPort(hosts.etcd(), port)).toString();
    etcdAddress = reached;
    replication.servesClientsAt(
        EtcdEndpoint.advertisement(
            configuration.value(EtcdSettings.NAME),
            reached,
            EtcdSettings.advertisedUrls(configuration, reached),
            EtcdSettings.peerUrls(configuration)));
  }

  @Nullable String etcdAddress() {
    return etcdAddress;
  }

  @Nullable String address() {
    return address;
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
        readiness.fatalCondition());
  }

  private NodeStatus.@Nullable NotReady notReady(Leadership leadership) {
    NodeStatus.NotReady other = readiness.notReady(leadership);
    Problem missing = members.problem();
    if (other != null && !(missing != null && other.code().equals("joining"))) {
      return other;
    }
    if (members.isPending()) {
      return new NodeStatus.NotReady(
          "recovering", "the node is learning the security settings of the others; wait");
    }
    return missing == null ? null : new NodeStatus.NotReady(missing.code(), missing.message());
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
    return shards.cluster().view().revision();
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

  @Override
  public HistoryReach historyReach() {
    return ShardedStatistics.historyReach(shards);
  }

  @Override
  public CompletableFuture<HistoryReach> awaitHistoryReach() {
    return ShardedStatistics.awaitHistoryReach(shards);
  }

  @Override
  public LocalState localState() {
    return new LocalState(shards.cluster().leases().all(), shards.cluster().auth());
  }

  @Override
  public CompletableFuture<@Nullable Refusal> whenCurrent() {
    return readGate
        .whenReadable(ReadConsistency.LINEARIZABLE)
        .<@Nullable Refusal>thenApply(ReadBarrier.Reached::refusal);
  }

  @Override
  public long compactedRevision() {
    return shards.cluster().compacted();
  }

  @Override
  public CompletableFuture<Void> disarmStoreFull() {
    return condition.requestDisarm();
  }
}
