package io.raftkv.adapters.grpc.v1;

import com.google.protobuf.ByteString;
import io.grpc.ForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.raftkv.adapters.grpc.call.Fields;
import io.raftkv.adapters.grpc.call.MethodRules;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import io.raftkv.protocol.v1.GetRoutesResponse;
import io.raftkv.protocol.v1.GetRoutesResponse.Node;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells clients which nodes have which keys. While there are shards, each response names its node
 * in a header. So clients know when to request routes. Without shards, a follower names the leader
 * when it answers a write. A node names itself on request, so that clients know whether an address
 * leads to the node that they expect. Thread-safe.
 */
public final class RoutingTable implements ServerInterceptor {
  static final Metadata.Key<String> NODE =
      Metadata.Key.of("raftkv-node", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> LEADER =
      Metadata.Key.of("raftkv-leader", Metadata.ASCII_STRING_MARSHALLER);

  /** The name of this API among the addresses of a member. */
  private static final String API = "grpc";

  /** The addresses of nodes on this machine, which also serve the callers that this node serves. */
  private static final Pattern LOOPBACK =
      Pattern.compile("(localhost|127\\.[0-9.]+|\\[::1]):[0-9]+");

  private final Cluster cluster;
  private final Shards shards;
  private final BooleanSupplier isLocalOnly;
  private volatile List<Served> served = List.of();
  private volatile @Nullable String ownTag; // null until the node has caught up
  private volatile @Nullable String
      leader; // its tag and address; null unless clients should go there

  /** A shard's keys and its nodes, the leader first. */
  private record Served(KeyRange range, List<String> nodes) {}

  /** Creates the table of a node, which may refuse callers on other machines. */
  public RoutingTable(Cluster cluster, Shards shards, BooleanSupplier isLocalOnly) {
    this.isLocalOnly = isLocalOnly;
    this.cluster = cluster;
    this.shards = shards;
  }

  /** Reads the shards and the leader anew. Call this method at intervals. */
  public void refresh() {
    List<Served> now = new ArrayList<>();
    for (Shards.View shard : shards.recentList()) {
      KeyRange range = shard.range();
      if (range != null
          && (shard.stage() == Shard.Stage.SERVING || shard.stage() == Shard.Stage.RETURNING)) {
        now.add(
            new Served(
                range,
                shard.nodes().stream()
                    .sorted(Comparator.comparing(node -> !node.equals(shard.leader())))
                    .toList()));
      }
    }
    now.sort(
        Comparator.comparing(
            shard -> bound(shard.range().from()), ByteString.unsignedLexicographicalComparator()));
    served = List.copyOf(now);
    Leadership leadership = cluster.leadership();
    ownTag = tag(leadership.nodeId());
    leader = now.isEmpty() ? otherLeader(leadership) : null;
  }

  private @Nullable String otherLeader(Leadership leadership) {
    String id = leadership.leaderId();
    String address = leadership.leaderGrpcAddress();
    return id == null
            || address == null
            || id.equals(leadership.nodeId())
            || (isLocalOnly.getAsBoolean() && !LOOPBACK.matcher(address).matches())
        ? null
        : tag(id) + " " + address;
  }

  private String tag(String nodeId) {
    return Long.toHexString(digest((cluster.id() + "/" + nodeId).getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns a hash that is never 0. */
  private static long digest(byte[] bytes) {
    return UUID.nameUUIDFromBytes(bytes).getLeastSignificantBits();
  }

  /** Returns the routes of the keys that the caller may read, as the caller names these keys. */
  GetRoutesResponse routesFor(Admission.Granted caller, long knownVersion) {
    Map<String, Node> serving = new HashMap<>();
    for (Cluster.Member member : cluster.lastReported()) {
      String address = member.addresses().get(API);
      if (address != null
          && member.unavailableReason() == null
          && (!caller.isLocalOnly() || LOOPBACK.matcher(address).matches())) {
        serving.put(
            member.id(), Node.newBuilder().setAddress(address).setTag(tag(member.id())).build());
      }
    }
    GetRoutesResponse.Builder table = GetRoutesResponse.newBuilder();
    Map<Node, Integer> positions = new LinkedHashMap<>();
    for (Served shard : served) {
      for (KeyRange part : caller.readable(shard.range())) {
        GetRoutesResponse.Route.Builder route =
            table.addRoutesBuilder().setStart(bound(part.from())).setEnd(bound(part.to()));
        for (String id : shard.nodes()) {
          Node node = serving.get(id);
          if (node != null) {
            route.addNodes(positions.computeIfAbsent(node, _ -> positions.size()));
          }
        }
      }
    }
    long version = digest(table.addAllNodes(positions.keySet()).build().toByteArray());
    return (version == knownVersion ? table.clear() : table).setVersion(version).build();
  }

  private static ByteString bound(@Nullable Key key) {
    return key == null ? ByteString.EMPTY : Fields.bytes(key);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata request, ServerCallHandler<Q, R> next) {

    String tag = ownTag;
    String other = leader;
    if (tag != null && (!served.isEmpty() || request.containsKey(NODE))) {
      return next.startCall(with(call, NODE, tag), request);
    }
    if (other != null
        && MethodRules.TABLE.action(call.getMethodDescriptor().getFullMethodName())
            == Action.WRITE_KEYS
        && call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
            instanceof InetSocketAddress caller) {
      String seen = caller.getAddress().getHostAddress() + ":" + caller.getPort();
      return next.startCall(with(call, LEADER, other + " " + seen), request);
    }
    return next.startCall(call, request);
  }

  private static <Q, R> ServerCall<Q, R> with(
      ServerCall<Q, R> call, Metadata.Key<String> header, String value) {
    return new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
      @Override
      public void sendHeaders(Metadata headers) {
        headers.put(header, value);
        super.sendHeaders(headers);
      }
    };
  }
}
