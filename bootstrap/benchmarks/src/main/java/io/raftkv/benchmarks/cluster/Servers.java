package io.raftkv.benchmarks.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One server or a cluster that speaks HTTP and gRPC. For use by one thread. */
public abstract class Servers extends Processes {
  /** The number of nodes in the usual cluster. */
  public static final int NODES = 3;

  /** The key that every load reads and writes, in RaftKV and in etcd. */
  static final String KEY = "key-of-the-benchmark";

  /** The value that loads over gRPC write. */
  private static final String VALUE = "x".repeat(100);

  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Duration HEALTH_INTERVAL = Duration.ofMillis(100);

  private final int[] clientPorts;
  private final int[] peerPorts;
  private final GrpcLoad grpc;
  private final @Nullable Certificates certificates;
  private final HttpClient http;
  private int leader;

  /**
   * Chooses the ports but starts nothing. The folder is for the servers' data and logs, and for the
   * messages of the load generator.
   *
   * @param certificates the certificates for mutual TLS with clients and peers, or null for no TLS
   */
  Servers(Path folder, int count, @Nullable Certificates certificates) {
    super(folder, count);
    HttpClient.Builder client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    http = (certificates == null ? client : client.sslContext(certificates.context())).build();
    this.certificates = certificates;
    clientPorts = new int[count];
    peerPorts = new int[count];
    grpc = new GrpcLoad(folder);
    for (int node = 0; node < count(); node++) {
      clientPorts[node] = FreePort.find();
      peerPorts[node] = FreePort.find();
    }
  }

  /** Returns the leader that a node knows, or a negative number if the node knows none. */
  abstract int leaderKnownTo(int node) throws IOException, InterruptedException;

  @Override
  boolean serves(int node) throws IOException, InterruptedException {
    return leaderKnownTo(node) >= 0;
  }

  /** Puts a load on a node with the server's usual load generator. */
  abstract Generated load(Operation.Kind kind, int node, int concurrent, int seconds)
      throws IOException, InterruptedException;

  private GrpcCall call(Operation.Kind kind) {
    return switch (kind) {
      case PUT -> put(KEY, VALUE);
      case GET -> get(KEY, false);
      case STALE -> get(KEY, true);
    };
  }

  /** Returns a gRPC call that reads a key. */
  abstract GrpcCall get(String key, boolean stale);

  /** Returns a gRPC call that writes a key. */
  abstract GrpcCall put(String key, String value);

  /** Returns the address at which a node serves gRPC. */
  abstract URI grpcUri(int node);

  /** Returns the address at which a node serves etcd's API. */
  abstract URI etcdUri(int node);

  /**
   * Puts a load on a node over gRPC.
   *
   * @param streams the number of requests in flight on each connection
   */
  Generated grpcLoad(Operation.Kind kind, int node, int connections, int streams, int seconds)
      throws IOException, InterruptedException {
    return grpc.run(grpcUri(node), call(kind), connections, streams, seconds);
  }

  /** Returns what the servers have counted so far. */
  public abstract Shared counters() throws IOException, InterruptedException;

  /** Starts all nodes. Waits until they agree on a leader and it has taken writes. */
  void start() throws IOException, InterruptedException {
    start(Map.of());
  }

  /** Works as {@link #start()}, with more variables in the environment of the nodes. */
  void start(Map<String, String> variables) throws IOException, InterruptedException {
    long began = System.nanoTime();
    launchAll(variables);
    while (!isReady()) {
      checkAlive();
      if (System.nanoTime() - began > TIMEOUT.toNanos()) {
        throw new IllegalStateException(name() + " found no leader within " + TIMEOUT);
      }
      Thread.sleep(POLL);
    }
  }

  /** Starts all nodes, with their data if they have run before. Sends no load to warm them up. */
  public void startCold() throws IOException, InterruptedException {
    launchAll();
    awaitHealthy();
  }

  /** Works as {@link #startCold()}, with more variables in the environment of the nodes. */
  public void startCold(Map<String, String> variables) throws IOException, InterruptedException {
    launchAll(variables);
    awaitHealthy();
  }

  /** Starts a node that has ended, and waits until all nodes are healthy. */
  public void startAgain(int node) throws IOException, InterruptedException {
    launchAgain(node);
    awaitHealthy();
  }

  private void awaitHealthy() throws IOException, InterruptedException {
    for (int node = 0; node < count(); node++) {
      awaitSuccess(HttpRequest.newBuilder(etcdUri(node).resolve("/health")));
    }
  }

  private void awaitSuccess(HttpRequest.Builder request) throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (true) {
      try {
        var _ = send(request.timeout(NODE_TIMEOUT).build());
        return;
      } catch (IOException notYet) {
        checkAlive();
        if (System.nanoTime() - began > NODE_TIMEOUT.toNanos()) {
          throw new IOException(name() + " is not healthy after " + NODE_TIMEOUT, notYet);
        }
        Thread.sleep(HEALTH_INTERVAL);
      }
    }
  }

  /** Kills the current leader, waits for its end, and returns its number. */
  public int crashLeader() throws IOException, InterruptedException {
    int node = currentLeader();
    crash(node);
    return node;
  }

  /** Kills a follower, and returns the time from its new start to its first linearizable read. */
  public Duration crashAndRestartFollower() throws IOException, InterruptedException {
    int node = (currentLeader() + 1) % count();
    crash(node);
    long began = System.nanoTime();
    launchAgain(node);
    awaitSuccess(
        HttpRequest.newBuilder(etcdUri(node).resolve("/v3/kv/range"))
            .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"AA==\"}")));
    return Duration.ofNanos(System.nanoTime() - began);
  }

  private int currentLeader() throws IOException, InterruptedException {
    awaitHealthy();
    int node = leaderKnownTo(0);
    if (node < 0) {
      throw new IllegalStateException(name() + " has no leader");
    }
    return node;
  }

  private boolean isReady() throws InterruptedException {
    try {
      int first = leaderKnownTo(0);
      for (int node = 1; node < count(); node++) {
        if (leaderKnownTo(node) != first) {
          return false;
        }
      }
      if (first < 0) {
        return false;
      }
      leader = first;
      return load(Operation.Kind.PUT, leader, 1, 1).failed() == 0;
    } catch (IOException notYet) {
      return false;
    }
  }

  /** Returns the node that led at the start, or at the last {@link #checkLeader}. */
  int leader() {
    return leader;
  }

  /** Fails if another node leads by now: the figures would belong to the wrong node. */
  void checkLeader() throws IOException, InterruptedException {
    int known = leaderKnownTo(leader);
    if (known != leader) {
      leader = Math.max(0, known); // so that later measurements can succeed
      throw new IllegalStateException("another node of " + name() + " has been elected");
    }
  }

  /** Returns the node to which requests of the operation go. */
  int nodeFor(Operation operation) {
    return operation.atLeader() ? leader : (leader + 1) % count();
  }

  /** Returns the certificates, or null if the nodes use no TLS. */
  @Nullable Certificates certificates() {
    return certificates;
  }

  /** Returns the beginning of the nodes' URLs. */
  String scheme() {
    return certificates == null ? "http://" : "https://";
  }

  /** Returns the addresses at which the nodes serve etcd's API. */
  public List<URI> etcdUris() {
    return IntStream.range(0, count()).mapToObj(this::etcdUri).toList();
  }

  /** Returns the addresses of etcd's API at the nodes that do not lead. */
  public List<URI> followerUris() {
    return etcdUris().stream().filter(uri -> !uri.equals(etcdUri(leader()))).toList();
  }

  /** Returns the address of a node for clients. */
  public URI clientUri(int node) {
    return URI.create(scheme() + "127.0.0.1:" + clientPorts[node]);
  }

  /** Returns the address of a node for the other nodes. */
  String peerAddress(int node) {
    return "127.0.0.1:" + peerPorts[node];
  }

  /** Returns the names and addresses of all nodes, in the format of both servers' settings. */
  String memberList(String scheme) {
    List<String> members = new ArrayList<>();
    for (int node = 0; node < count(); node++) {
      members.add(nameOf(node) + "=" + scheme + peerAddress(node));
    }
    return String.join(",", members);
  }

  /** Sends a request and returns the body of the response, which must be a success. */
  public String send(HttpRequest request) throws IOException, InterruptedException {
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() / 100 != 2) {
      throw new IOException(name() + " answered " + response.statusCode() + ": " + response.body());
    }
    return response.body();
  }

  public Metrics metrics(int node) throws IOException, InterruptedException {
    return new Metrics(send(HttpRequest.newBuilder(clientUri(node).resolve("/metrics")).build()));
  }

  /** Returns the mean of a metric over the nodes. */
  public long mean(String metric) throws IOException, InterruptedException {
    double sum = 0;
    for (int node = 0; node < count(); node++) {
      sum += metrics(node).sum(metric);
    }
    return Math.round(sum / count());
  }

  @Override
  public void close() {
    http.shutdownNow();
    super.close();
  }
}
