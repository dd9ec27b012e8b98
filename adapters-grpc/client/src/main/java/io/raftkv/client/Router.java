package io.raftkv.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.raftkv.protocol.v1.DeleteRequest;
import io.raftkv.protocol.v1.GetRequest;
import io.raftkv.protocol.v1.GetRoutesRequest;
import io.raftkv.protocol.v1.GetRoutesResponse;
import io.raftkv.protocol.v1.GetRoutesResponse.Node;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.SetTtlRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Routes the client's calls about one key to a node of the key's shard. Any node serves any call,
 * so no call waits for the routes, and a wrong route costs only a hop. Thread-safe.
 */
final class Router {
  /** The age at which routes that are in use are refreshed. */
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The pause after a request for routes has failed. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(15);

  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final ClientCore core;
  private final AtomicLong refreshAt = new AtomicLong(System.nanoTime());
  private final ReentrantLock lock = new ReentrantLock(); // guards changes of the fields below
  private final Map<Node, DirectNode> nodes = new ConcurrentHashMap<>();
  private volatile NavigableMap<ByteString, Route> routes = new TreeMap<>(ORDER); // by first key
  private volatile long version;

  /** The nodes, the best one first, of the keys before the end. An empty end is no bound. */
  private record Route(ByteString end, List<DirectNode> nodes) {}

  Router(ClientCore core) {
    this.core = core;
  }

  /** Returns the best node for a request; null if the client's own endpoints are as good. */
  @Nullable Endpoint pick(MessageLite request) {
    ByteString key = core.settings().directRouting() ? key(request) : null;
    if (key == null || (routes.isEmpty() && !hasShards())) {
      return null;
    }
    long due = refreshAt.get();
    long now = System.nanoTime();
    if (now - due >= 0 && refreshAt.compareAndSet(due, now + PAUSE_NANOS)) {
      core.threads().execute(this::refresh);
    }
    Map.Entry<ByteString, Route> found = routes.floorEntry(key);
    Route route = found == null ? null : found.getValue();
    if (route != null && (route.end().isEmpty() || ORDER.compare(key, route.end()) < 0)) {
      for (DirectNode node : route.nodes()) {
        if (node.isUsable(core.threads()::execute)) {
          return node.endpoint;
        }
      }
    }
    return null;
  }

  private boolean hasShards() {
    for (Endpoint endpoint : core.endpoints().all()) {
      if (endpoint.tag() != null) {
        return true;
      }
    }
    return false;
  }

  private @Nullable ByteString key(MessageLite request) {
    if (request instanceof GetRequest get) {
      return core.settings().preferNearest() ? null : get.getKey(); // the leader may be far away
    }
    if (request instanceof PutRequest put) {
      return put.getKey();
    }
    if (request instanceof DeleteRequest delete) {
      return delete.getKey();
    }
    return request instanceof SetTtlRequest set ? set.getKey() : null;
  }

  private void refresh() {
    GetRoutesRequest request = GetRoutesRequest.newBuilder().setKnownVersion(version).build();
    CallSpec<GetRoutesRequest, GetRoutesResponse, GetRoutesResponse> spec =
        CallSpec.read(KVGrpc.getGetRoutesMethod(), request, table -> table);
    var unused = RetriedCall.start(core, spec, DEADLINE).own().thenAccept(this::learn);
  }

  private void learn(GetRoutesResponse table) {
    lock.lock();
    try {
      if (table.getVersion() != version && !core.isClosed()) {
        replace(table);
      }
      refreshAt.set(System.nanoTime() + FRESH_NANOS);
    } finally {
      lock.unlock();
    }
  }

  private void replace(GetRoutesResponse table) {
    NavigableMap<ByteString, Route> next = new TreeMap<>(ORDER);
    for (GetRoutesResponse.Route route : table.getRoutesList()) {
      List<DirectNode> serving = new ArrayList<>();
      for (int position : route.getNodesList()) {
        DirectNode node =
            position >= 0 && position < table.getNodesCount()
                ? node(table.getNodes(position))
                : null;
        if (node != null) {
          serving.add(node);
        }
      }
      next.put(route.getStart(), new Route(route.getEnd(), serving));
    }
    routes = next;
    version = table.getVersion();
    nodes.forEach(
        (name, node) -> {
          if (!table.getNodesList().contains(name)) {
            node.retire();
          }
        });
    nodes.keySet().retainAll(table.getNodesList());
  }

  private @Nullable DirectNode node(Node named) {
    return nodes.computeIfAbsent(
        named, node -> DirectNode.at(core, node.getAddress(), node.getTag()));
  }

  /** Avoids a node for a while after a failure that another node may not have. */
  void failed(Endpoint endpoint, AttemptFailure failure) {
    nodes.values().forEach(node -> node.failed(endpoint, failure));
  }

  void close() {
    lock.lock();
    try {
      nodes.values().forEach(node -> node.endpoint.close());
    } finally {
      lock.unlock();
    }
  }
}
