package io.raftkv.bootstrap.node;

import dagger.Lazy;
import io.raftkv.adapters.raft.network.PeerDebugTransport;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.application.admission.ClusterTokens;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.shard.host.ReplicaPeers;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HeapBudget;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.etcd.EtcdPeerWait;
import io.raftkv.bootstrap.join.PeerJoins;
import io.raftkv.bootstrap.limits.ConnectionMonitor;
import io.raftkv.bootstrap.tls.CallerAddresses;
import io.raftkv.bootstrap.tls.MemberCertificates;
import io.raftkv.bootstrap.tls.NodeCertificates;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The connections to the other nodes, which all groups share. A standalone server has none. */
@Singleton
public final class Peers implements ReplicaPeers {
  private final Configuration configuration;
  private final DataDirectory directory;
  private final PeerOptions options;
  private final @Nullable PeerNetwork network;

  @Inject
  Peers(
      Configuration configuration,
      DataDirectory directory,
      NodeCertificates tls,
      HeapBudget heap,
      BufferLimits limits,
      Lazy<MemberSecurity> security,
      LatestCondition condition,
      ConnectionMonitor connections) {
    this.configuration = configuration;
    this.directory = directory;
    options = new PeerOptions(configuration, tls, heap);
    if (!configuration.value(Settings.RAFT_ENABLED)) {
      network = null;
      return;
    }
    CallerAddresses callers =
        new CallerAddresses(() -> security.get().checksAddresses(), () -> security.get().hosts());
    MemberCertificates members = new MemberCertificates(() -> security.get().admittedHosts());
    network =
        new PeerNetwork(
            options.network(
                callers,
                members,
                () -> security.get().reported(),
                limits.of(HeapBudget.Buffer.ENTRIES)),
            condition::latest);
    network.checkJoinsWith(settings -> security.get().joinRefusal(settings));
    network.setOrigin(directory.mark().origin());
    connections.add("peer", network.peers());
  }

  PeerNetwork network() {
    return Objects.requireNonNull(network, "a standalone server has no peers");
  }

  /**
   * Returns the transport of requests for shards, and lets the server respond to those of others.
   */
  public ShardTransport shardTransport(
      Function<ShardRequest, CompletableFuture<ShardResponse>> server) {
    if (network == null) {
      return ShardTransport.NONE;
    }
    network.shardTransport().receive(server);
    return network.shardTransport();
  }

  /** Lets other nodes ask at the peers' port to join, if this node is in a cluster. */
  void serveJoins(UseCases useCases) {
    if (network != null) {
      ClusterTokens tokens = new ClusterTokens(configuration.value(Settings.CLUSTER_TOKEN));
      network.belongTo(useCases.cluster());
      network
          .joinTransport()
          .serve(new PeerJoins(useCases.cluster(), useCases.admissionControl(), tokens));
    }
  }

  /** Returns the transport for the files of bug reports; null if the node runs alone. */
  public @Nullable PeerDebugTransport debugTransport() {
    return network == null ? null : network.debugTransport();
  }

  @Override
  public Predicate<Collection<String>> removalCheck(long shard) {
    return network().removalCheck(GroupLogs.nameOf(shard))::isConfirmedBy;
  }

  @Override
  public boolean hasLeader(long shard, Collection<String> addresses) {
    return network().removalCheck(GroupLogs.nameOf(shard)).hasLeader(addresses);
  }

  /** Works as {@link EtcdPeerWait#await}. */
  boolean awaitEndOfEtcd(BooleanSupplier isStopping) {
    return EtcdPeerWait.await(configuration, directory.seedMark(), options::probe, isStopping);
  }

  /** Closes the port for other nodes, and all connections to them. */
  void disconnect() {
    if (network != null) {
      network.close();
    }
  }
}
