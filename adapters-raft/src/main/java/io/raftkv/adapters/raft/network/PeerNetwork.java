package io.raftkv.adapters.raft.network;

import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.link.PeerThreads;
import io.raftkv.adapters.raft.log.LostWrites;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.message.AdvertisedAddresses;
import io.raftkv.adapters.raft.options.NetworkOptions;
import io.raftkv.adapters.raft.options.PeerObserver;
import io.raftkv.adapters.raft.options.PeerTls;
import io.raftkv.adapters.raft.options.RaftMemory;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.peer.PeerChannels;
import io.raftkv.adapters.raft.peer.PeerEndpoint;
import io.raftkv.adapters.raft.rpc.Duplicates;
import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.adapters.raft.rpc.PeerSecurity;
import io.raftkv.adapters.raft.rpc.TimelineCheck;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.NodeCondition;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's network to its peers: one port, and one connection to each node. All groups in which
 * the node takes part share them. Thread-safe.
 */
@SuppressWarnings("exports") // some methods are public only for other packages of this module
public final class PeerNetwork implements AutoCloseable {
  /** The largest number of connections to the port. */
  public static final int CONNECTIONS_MAX = PeerEndpoint.CONNECTIONS_MAX;

  private final Semaphore transferMemory;
  private final Semaphore handovers = new Semaphore(4);
  private final ShardLimits shardLimits;
  private final NetworkOptions options;
  private final PeerThreads threads = new PeerThreads();
  private final RaftThreads shardThreads = new RaftThreads();
  private final PeerGroups groups;
  private final TimelineCheck timelines = new TimelineCheck();
  private final PeerChannels connections;
  private final PeerDebugTransport debugTransport;
  private final PeerJoinTransport joinTransport;
  private final PeerEndpoint endpoint;
  private final PeerShardTransport shardTransport;
  private final Supplier<@Nullable NodeCondition> condition;
  private volatile @Nullable LocalIdentity first;
  private @Nullable LostWrites lostWrites; // guarded by this
  private volatile AdvertisedAddresses clients = AdvertisedAddresses.NONE;
  private volatile String origin = "";
  private volatile VoterList voterList = VoterList.NONE;
  private volatile @Nullable Cluster wholeCluster;
  private volatile Function<List<String>, @Nullable String> joinCheck = _ -> null;
  private volatile boolean stopping;
  private volatile boolean closed;

  /**
   * Creates a network without connections. Its port opens when the first group starts.
   *
   * @param condition supplies the node's condition for its reports to the others; null while
   *     unknown
   */
  public PeerNetwork(NetworkOptions options, Supplier<@Nullable NodeCondition> condition) {
    this.options = options;
    this.condition = condition;
    RaftMemory memory = options.memory();
    transferMemory = new Semaphore(memory.transferBytes());
    shardLimits = ShardLimits.of(memory);
    groups = new PeerGroups(memory);
    PeerTls tls = options.tls();
    PeerSecurity security = tls == null ? null : new PeerSecurity(tls);
    connections =
        new PeerChannels(security, threads, timelines, memory.unsentBytes(), groups::peerLost);
    shardTransport = new PeerShardTransport(connections);
    endpoint = new PeerEndpoint(groups, timelines, security, threads);
    debugTransport = new PeerDebugTransport(connections);
    joinTransport = new PeerJoinTransport(connections);
  }

  /** Sets what returns the observer for each node's name. */
  public void observe(Function<String, PeerObserver> byName) {
    connections.observe(byName);
    endpoint.observe(byName);
  }

  /** Returns the connections of other nodes to this one, and their limit. */
  public ConnectionLimit peers() {
    return endpoint.connections();
  }

  /**
   * Sets the addresses at which clients reach this node, {@code host:port} each, for its reports.
   *
   * @param grpc the address of gRPC; empty if gRPC is not served
   */
  public void servesClientsAt(String http, String grpc) {
    clients = new AdvertisedAddresses(http, grpc, clients.others());
  }

  /** Sets the addresses of further APIs by their names, for the reports of this node. */
  public void servesClientsAt(Map<String, String> others) {
    clients = clients.with(others);
  }

  /** Sets the origin of the node's conversion from etcd, before its first group is created. */
  public void setOrigin(String ofConversion) {
    origin = ofConversion;
  }

  /** Returns the origin of the node's conversion from etcd; empty if it has none. */
  public String origin() {
    return origin;
  }

  /** Sets the voters that the node's settings name, before its first group is created. */
  public void listMembers(VoterList list) {
    voterList = list;
  }

  public VoterList voterList() {
    return voterList;
  }

  /** Sets the cluster with all its groups, which refuses to remove a node that a shard needs. */
  public void belongTo(Cluster all) {
    wholeCluster = all;
  }

  /** Returns the cluster of {@link #belongTo}; null if there is only the first group. */
  public @Nullable Cluster wholeCluster() {
    return wholeCluster;
  }

  public AdvertisedAddresses clients() {
    return clients;
  }

  public @Nullable NodeCondition condition() {
    return condition.get();
  }

  /**
   * Sets what returns why this node must not join a leader with these security settings, or null.
   */
  public void checkJoinsWith(Function<List<String>, @Nullable String> check) {
    joinCheck = check;
  }

  /** Works as the function of {@link #checkJoinsWith}. */
  public @Nullable String joinRefusal(List<String> securitySettings) {
    return joinCheck.apply(securitySettings);
  }

  /** Returns the servers that run with a copy of a member's files. */
  public Duplicates duplicates() {
    return groups.duplicates();
  }

  public NetworkOptions options() {
    return options;
  }

  public PeerGroups groups() {
    return groups;
  }

  public PeerChannels connections() {
    return connections;
  }

  public RaftThreads threadsOf(RaftOptions group) {
    return group.isFirst() ? new RaftThreads() : shardThreads.share();
  }

  /** Creates this node's identity in a group. */
  public LocalIdentity identityIn(RaftOptions group, int format) {
    LocalIdentity identity =
        new LocalIdentity(
            options.nodeId(),
            options.address(),
            new Release(options.version(), format),
            group.memberFile(),
            group.isFirst() ? null : first);
    if (group.isFirst()) {
      first = identity;
      timelines.use(identity);
      groups.releases().use(identity);
    }
    return identity;
  }

  /** Returns the folder for the lost writes of all groups. The first group must ask first. */
  public synchronized LostWrites lostWritesOf(RaftOptions group) {
    if (lostWrites == null) {
      lostWrites = new LostWrites(group.memberFile());
    }
    return lostWrites;
  }

  /** Returns the transport for the files of bug reports. */
  public PeerDebugTransport debugTransport() {
    return debugTransport;
  }

  /** Returns the transport for the requests of nodes that want to join. */
  public PeerJoinTransport joinTransport() {
    return joinTransport;
  }

  /** Returns a check of whether a group goes on without this node. */
  public RemovalCheck removalCheck(String group) {
    return new RemovalCheck(options, new PeerCalls(connections, group));
  }

  /** Returns the transport to the shards that only other nodes have. */
  public PeerShardTransport shardTransport() {
    return shardTransport;
  }

  /** Opens the port, unless it is open. */
  public void listen() throws BindException {
    for (InetSocketAddress address : options.listenAt()) {
      var _ = endpoint.listen(address.getHostString(), address.getPort());
    }
  }

  /** Notes that the node is about to stop. All its groups report that, also those opened later. */
  public void beginStop() {
    stopping = true;
  }

  public boolean isStopping() {
    return stopping;
  }

  public boolean isClosed() {
    return closed;
  }

  /**
   * Closes the port and all connections. Groups that are closed afterwards end without notifying
   * the other nodes. Blocks briefly. Idempotent.
   */
  @Override
  public void close() {
    closed = true;
    endpoint.close();
    connections.close();
    threads.close();
    shardThreads.close();
  }

  /** Returns the memory for the snapshots that this node sends. */
  public Semaphore transferMemory() {
    return transferMemory;
  }

  /** Returns the permits for handovers to preferred nodes. Hundreds at once would all time out. */
  public Semaphore handovers() {
    return handovers;
  }

  public ShardLimits shardLimits() {
    return shardLimits;
  }
}
