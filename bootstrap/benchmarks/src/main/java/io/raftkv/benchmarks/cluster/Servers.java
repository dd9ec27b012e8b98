package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.size.FreePort;
import io.raftkv.benchmarks.size.Memory;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** One server or a cluster, each node in its own process. For use by one thread. */
abstract class Servers implements AutoCloseable {
  /** The key that every load reads and writes, in RaftKV and in etcd. */
  static final String KEY = "key-of-the-benchmark";

  /** The value that loads over gRPC write. */
  private static final String VALUE = "x".repeat(100);

  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final long POLL_MILLIS = 20;

  private final Path folder;
  private final int[] clientPorts;
  private final int[] peerPorts;
  private final GrpcLoad grpc;
  private final List<Process> processes = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private double startedInSeconds;
  private int leader;

  /**
   * Chooses the ports but starts nothing. The folder is for the servers' data and logs, and for the
   * messages of the load generator.
   */
  Servers(Path folder, int count) {
    this.folder = folder;
    clientPorts = new int[count];
    peerPorts = new int[count];
    grpc = new GrpcLoad(folder);
    for (int node = 0; node < count(); node++) {
      clientPorts[node] = FreePort.find();
      peerPorts[node] = FreePort.find();
    }
  }

  /** Returns the name of the kind of server, for tables. */
  abstract String name();

  /** Returns the command that starts a node. */
  abstract List<String> command(int node);

  /** Returns the leader that a node knows, or a negative number if the node knows none. */
  abstract int leaderKnownTo(int node) throws IOException, InterruptedException;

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

  /** Returns a gRPC call that watches one key from now on. */
  abstract GrpcCall watch(String key);

  /** Returns a gRPC call that watches all keys with a prefix. */
  abstract GrpcCall watchPrefix(String prefix);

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

  final int count() {
    return clientPorts.length;
  }

  /** Returns what the servers have counted so far. */
  abstract Shared counters() throws IOException, InterruptedException;

  /** Starts all nodes. Waits until they agree on a leader and it has taken writes. */
  void start() throws IOException, InterruptedException {
    start(Map.of());
  }

  /** Works as {@link #start()}, with more variables in the environment of the nodes. */
  void start(Map<String, String> variables) throws IOException, InterruptedException {
    Files.createDirectories(folder);
    long began = System.nanoTime();
    for (int node = 0; node < count(); node++) {
      ProcessBuilder builder =
          new ProcessBuilder(command(node))
              .redirectErrorStream(true)
              .redirectOutput(folder.resolve(nameOf(node) + ".log").toFile());
      builder.environment().keySet().removeIf(name -> name.matches("(RAFTKV|ETCD)_.*"));
      builder.environment().putAll(variables);
      processes.add(builder.start());
    }
    while (!isReady()) {
      for (int node = 0; node < count(); node++) {
        if (!processes.get(node).isAlive()) {
          throw new IllegalStateException(
              name() + " ended: " + Files.readString(folder.resolve(nameOf(node) + ".log")));
        }
      }
      if (System.nanoTime() - began > TIMEOUT.toNanos()) {
        throw new IllegalStateException(name() + " found no leader within " + TIMEOUT);
      }
      var _ = processes.getFirst().waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
    startedInSeconds = (System.nanoTime() - began) / (double) TimeUnit.SECONDS.toNanos(1);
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

  /** Returns the time from the start of the first process until {@link #start} was done. */
  double startedInSeconds() {
    return startedInSeconds;
  }

  /** Returns the node that led at the start. */
  int leader() {
    return leader;
  }

  /** Fails if another node leads by now: the figures would belong to the wrong node. */
  void checkLeader() throws IOException, InterruptedException {
    if (leaderKnownTo(leader) != leader) {
      throw new IllegalStateException("another node of " + name() + " has been elected");
    }
  }

  /** Returns the node to which requests of the operation go. */
  int nodeFor(Operation operation) {
    return operation.atLeader() ? leader : (leader + 1) % count();
  }

  /** Lets the servers run for this time. */
  void runFor(Duration time) throws InterruptedException {
    if (processes.getFirst().waitFor(time)) {
      throw new IllegalStateException(name() + " has ended");
    }
  }

  /** Returns the processor time of all nodes. */
  Duration cpu() {
    Duration sum = Duration.ZERO;
    for (Process process : processes) {
      sum = sum.plus(process.info().totalCpuDuration().orElse(Duration.ZERO));
    }
    return sum;
  }

  /** Returns the resident memory of all nodes. */
  long residentBytes() throws IOException {
    long sum = 0;
    for (Process process : processes) {
      sum += Memory.of(process.pid()).residentBytes();
    }
    return sum;
  }

  String nameOf(int node) {
    return "n" + (node + 1);
  }

  Path folder() {
    return folder;
  }

  /** Returns the address of a node for clients. */
  URI clientUri(int node) {
    return URI.create("http://127.0.0.1:" + clientPorts[node]);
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
  String send(HttpRequest request) throws IOException, InterruptedException {
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() / 100 != 2) {
      throw new IOException(name() + " answered " + response.statusCode() + ": " + response.body());
    }
    return response.body();
  }

  Metrics metrics(int node) throws IOException, InterruptedException {
    return new Metrics(send(HttpRequest.newBuilder(clientUri(node).resolve("/metrics")).build()));
  }

  /** Ends all nodes at once, without the transfers of leadership that a stop tries. */
  void kill() {
    processes.forEach(Process::destroyForcibly);
  }

  /** Stops all nodes with SIGTERM, and after a minute with SIGKILL. */
  @Override
  public void close() {
    http.shutdownNow();
    processes.forEach(Process::destroy);
    for (Process process : processes) {
      try {
        if (process.waitFor(1, TimeUnit.MINUTES)) {
          continue;
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      process.destroyForcibly();
    }
  }
}
