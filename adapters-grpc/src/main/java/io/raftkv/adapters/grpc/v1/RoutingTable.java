package io.raftkv.adapters.grpc.v1;

import com.google.protobuf.ByteString;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.raftkv.adapters.grpc.call.Fields;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import io.raftkv.protocol.v1.GetRoutesResponse;
import io.raftkv.protocol.v1.GetRoutesResponse.Node;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells clients which nodes have which keys. While there are shards, each response names its node
 * in a header. So clients know when to request routes, and whether an address leads to the node
 * that they expect. Thread-safe.
 */
public final class RoutingTable implements ServerInterceptor {
  static final Metadata.Key<String> NODE =
      Metadata.Key.of("raftkv-node", Metadata.ASCII_STRING_MARSHALLER);

  /** The name of this API among the addresses of a member. */
  private static final String API = "grpc";

  /** The addresses of nodes on this machine, which also serve the callers that this node serves. */
  private static final Pattern LOOPBACK =
      Pattern.compile("(localhost|127\\.[0-9.]+|\\[::1]):[0-9]+");

  private final Cluster cluster;
  private final Shards shards;
  private volatile List<Served> served = List.of();
  private volatile @Nullable String ownTag; // null while no shard serves

  /** A shard's keys and its nodes, the leader first. */
  private record Served(KeyRange range, List<String> nodes) {}

  public RoutingTable(Cluster cluster, Shards shards) {
    this.cluster = cluster;
    this.shards = shards;
  }

  /** Reads the shards anew. Call this method at intervals. */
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
    ownTag = now.isEmpty() ? null : tag(cluster.leadership().nodeId());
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
    if (tag == null) {
      return next.startCall(call, request);
    }
    return next.startCall(
        new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
          @Override
          public void sendHeaders(Metadata headers) {
            headers.put(NODE, tag);
            super.sendHeaders(headers);
          }
        },
        request);
  }
}
