package io.raftkv.adapters.raft.replica;

import io.raftkv.adapters.raft.log.StoredEntries;
import io.raftkv.adapters.raft.rpc.PeerChannel;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.InjectedRpcType;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Ratis's transport to the other nodes. It uses the connections that all groups of this node share.
 * Thread-safe.
 */
final class RaftTransport implements ServerFactory, RaftServerRpc, FollowerAppender.Transport {
  private final ReplicaNetwork network;
  private final StoredEntries stored;
  private final Duration deadline;
  private final BooleanSupplier isTruncating;

  /** The addresses of the members, as their newest configuration names them. */
  private final Map<RaftPeerId, String> addresses = new ConcurrentHashMap<>();

  private volatile Map<String, String> redirects = Map.of();

  /**
   * Creates the transport of one replica.
   *
   * @param isTruncating returns whether the log's files still hold entries that were replaced
   */
  RaftTransport(
      ReplicaNetwork network,
      StoredEntries stored,
      RaftProperties properties,
      BooleanSupplier isTruncating) {
    this.isTruncating = isTruncating;
    this.stored = stored;
    this.network = network;
    deadline =
        Duration.ofMillis(
            RaftServerConfigKeys.Rpc.requestTimeout(properties).toLong(TimeUnit.MILLISECONDS));
  }

  @Override
  public RpcType getRpcType() {
    return new InjectedRpcType();
  }

  @Override
  public RaftServerRpc newRaftServerRpc(RaftServer server) {
    return this;
  }

  @Override
  public LogAppender newLogAppender(
      RaftServer.Division server, LeaderState state, FollowerInfo follower) {
    return new FollowerAppender(server, state, follower, this, stored);
  }

  @Override
  public PeerChannel channel(RaftPeerId member) throws IOException {
    String address = addresses.get(member);
    if (address == null) {
      throw new IOException("the address of " + member + " is not known");
    }
    String tooOld = network.groups().releases().refusalOf(member.toString());
    if (tooOld != null) {
      throw new OutdatedMemberException(tooOld);
    }
    return network.connections().to(redirects.getOrDefault(address, address));
  }

  void redirect(Map<String, String> moved) {
    redirects = Map.copyOf(moved);
  }

  private PeerChannel channelOf(RaftRpcRequestProto request) throws IOException {
    return channel(RaftPeerId.valueOf(request.getReplyId()));
  }

  private static <T> T await(CompletableFuture<T> response) throws IOException {
    try {
      return response.get(); // each call has a deadline
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  @Override
  public Duration deadline() {
    return deadline;
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    peers.forEach(peer -> addresses.put(peer.getId(), peer.getAddress()));
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    if (network.groups().duplicates().includesSelf()) {
      // Its own vote would be the member's second one in the term.
      throw new IOException("this node asks for no votes, since it is a copy of a member");
    }
    if (isTruncating.getAsBoolean()) {
      // As the leader, this node would count its own disk for entries that are not on it.
      throw new IOException("this node asks for no votes until its disk has cut off old entries");
    }
    return await(channelOf(request.getServerRequest()).requestVote(request, deadline));
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return await(channelOf(request.getServerRequest()).startElection(request, deadline));
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
    throw new UnsupportedOperationException("FollowerAppender sends entries");
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
    throw new UnsupportedOperationException("FollowerAppender tells followers to fetch a snapshot");
  }

  @Override
  public void start() {
    // The port is open as long as the node runs, and serves this replica once it is registered.
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    int colon = network.address().lastIndexOf(':');
    return InetSocketAddress.createUnresolved(
        network.address().substring(0, colon),
        Integer.parseInt(network.address().substring(colon + 1)));
  }

  @Override
  public void handleException(RaftPeerId member, Exception error, boolean reconnect) {
    // The connections notice errors by themselves.
  }

  @Override
  public void close() {
    // The connections belong to the node.
  }
}
