package io.raftkv.benchmarks.cluster;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One server or a cluster, each node in its own process. For use by one thread. */
public abstract class Servers implements AutoCloseable {
  /** The number of nodes in the usual cluster. */
  public static final int NODES = 3;

  /** The key that every load reads and writes, in RaftKV and in etcd. */
  static final String KEY = "key-of-the-benchmark";

  /** The value that loads over gRPC write. */
  private static final String VALUE = "x".repeat(100);

  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final long POLL_MILLIS = 20;
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration HEALTH_INTERVAL = Duration.ofMillis(100);

  private final Path folder;
  private final int[] clientPorts;
  private final int[] peerPorts;
  private final GrpcLoad grpc;
  private final List<Process> processes = new ArrayList<>();
  private final @Nullable Certificates certificates;
  private final HttpClient http;
  private final ThreadCounter compilers = ThreadCounter.compilerMillis();
  private final ThreadCounter wakeUps = ThreadCounter.wakeUps();
  private Map<String, String> variables = Map.of();
  private Duration cpuOfEnded = Duration.ZERO;
  private int leader;

  /**
   * Chooses the ports but starts nothing. The folder is for the servers' data and logs, and for the
   * messages of the load generator.
   *
   * @param certificates the certificates for mutual TLS with clients and peers, or null for no TLS
   */
  Servers(Path folder, int count, @Nullable Certificates certificates) {
    HttpClient.Builder client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    http = (certificates == null ? client : client.sslContext(certificates.context())).build();
    this.certificates = certificates;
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

  public final int count() {
    return clientPorts.length;
  }

  /** Returns what the servers have counted so far. */
  public abstract Shared counters() throws IOException, InterruptedException;

  /** Starts all nodes. Waits until they agree on a leader and it has taken writes. */
  void start() throws IOException, InterruptedException {
    start(Map.of());
  }

  /** Works as {@link #start()}, with more variables in the environment of the nodes. */
  void start(Map<String, String> variables) throws IOException, InterruptedException {
    this.variables = variables;
    long began = System.nanoTime();
    launchAll();
    while (!isReady()) {
      checkAlive();
      if (System.nanoTime() - began > TIMEOUT.toNanos()) {
        throw new IllegalStateException(name() + " found no leader within " + TIMEOUT);
      }
      var _ = processes.getFirst().waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Starts all nodes, with their data if they have run before. Sends no load to warm them up. */
  public void startCold() throws IOException, InterruptedException {
    launchAll();
    awaitHealthy();
  }

  /** Works as {@link #startCold()}, with more variables in the environment of the nodes. */
  public void startCold(Map<String, String> variables) throws IOException, InterruptedException {
    this.variables = variables;
    startCold();
  }

  /** Starts a node that has ended, and waits until all nodes are healthy. */
  public void startAgain(int node) throws IOException, InterruptedException {
    processes.set(node, launch(node, List.of(), variables));
    awaitHealthy();
  }

  private void launchAll() throws IOException {
    processes.clear();
    for (int node = 0; node < count(); node++) {
      processes.add(launch(node, List.of(), variables));
    }
  }

  /** Starts a node's process with more flags and variables, and does not wait for the node. */
  Process launch(int node, List<String> flags, Map<String, String> variables) throws IOException {
    Files.createDirectories(folder);
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(command(node).stream(), flags.stream()).toList())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(logOf(node).toFile()));
    builder.environment().keySet().removeIf(name -> name.matches("(RAFTKV|ETCD)_.*"));
    builder.environment().putAll(variables);
    return builder.start();
  }

  private Path logOf(int node) {
    return folder.resolve(nameOf(node) + ".log");
  }

  /** Fails if a node has ended. The message holds the node's log. */
  public void checkAlive() throws IOException {
    for (int node = 0; node < count(); node++) {
      if (!processes.get(node).isAlive()) {
        throw new IllegalStateException(name() + " ended: " + Files.readString(logOf(node)));
      }
    }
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

  /** Stops a node with SIGTERM, and waits for its end. */
  public void stop(int node) throws IOException, InterruptedException {
    end(List.of(processes.get(node)), Process::destroy);
  }

  /** Kills the current leader, waits for its end, and returns its number. */
  public int crashLeader() throws IOException, InterruptedException {
    int node = currentLeader();
    end(List.of(processes.get(node)), Process::destroyForcibly);
    return node;
  }

  /** Kills a follower, and returns the time from its new start to its first linearizable read. */
  public Duration crashAndRestartFollower() throws IOException, InterruptedException {
    int node = (currentLeader() + 1) % count();
    end(List.of(processes.get(node)), Process::destroyForcibly);
    long began = System.nanoTime();
    processes.set(node, launch(node, List.of(), variables));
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

  /** Kills all nodes at once, and waits for their end. */
  public void crashAll() throws IOException, InterruptedException {
    end(processes, Process::destroyForcibly);
  }

  /**
   * Ends processes and keeps their processor time, including that of the shutdown. Linux adds this
   * time to the parent's counter, so no other child process may end meanwhile.
   */
  private void end(List<Process> ending, Consumer<Process> signal)
      throws IOException, InterruptedException {
    checkAlive();
    double before = CpuClock.childrenSeconds();
    ending.forEach(signal);
    for (Process process : ending) {
      if (!process.waitFor(NODE_TIMEOUT)) {
        throw new IllegalStateException(name() + " has not ended within " + NODE_TIMEOUT);
      }
    }
    double seconds = CpuClock.childrenSeconds() - before;
    cpuOfEnded = cpuOfEnded.plusMillis(Math.round(seconds * 1e3));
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

  /** Lets the servers run for this time. */
  void runFor(Duration time) throws InterruptedException {
    if (processes.getFirst().waitFor(time)) {
      throw new IllegalStateException(name() + " has ended");
    }
  }

  /** Returns the processor time of all nodes, including their processes before a restart. */
  public Duration cpu() {
    return processes.stream()
        .map(process -> process.info().totalCpuDuration().orElse(Duration.ZERO))
        .reduce(cpuOfEnded, Duration::plus);
  }

  /** Returns the part of {@link #cpu} that JIT compilers used. All nodes must be running. */
  public Duration compilerCpu() throws IOException {
    return Duration.ofMillis(compilers.read(processes));
  }

  /** Returns the voluntary context switches of all nodes, which must be running. */
  double wakeUps() throws IOException {
    return (double) wakeUps.read(processes);
  }

  /** Returns the resident memory of all nodes. */
  public long residentBytes() throws IOException {
    return 1024 * status("VmRSS:").getSum();
  }

  /** Returns the most memory that any node has had resident since its start. */
  public long peakResidentBytes() throws IOException {
    return 1024 * status("VmHWM:").getMax();
  }

  /** Returns the mean number of a node's threads in the operating system. */
  long threads() throws IOException {
    return Math.round(status("Threads:").getAverage());
  }

  private LongSummaryStatistics status(String field) throws IOException {
    LongSummaryStatistics nodes = new LongSummaryStatistics();
    for (Process process : processes) {
      nodes.accept(
          Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
              .filter(line -> line.startsWith(field))
              .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
              .findFirst()
              .orElseThrow());
    }
    return nodes;
  }

  /** Returns the size of the objects in a node's JVM after a full collection. */
  public long liveHeapBytes(int node) throws InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin/jcmd").toString();
    String pid = Long.toString(processes.get(node).pid());
    String histogram = Program.output(List.of(jcmd, pid, "GC.class_histogram")).strip();
    return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
  }

  public List<Long> pids() {
    return processes.stream().map(Process::pid).toList();
  }

  String nameOf(int node) {
    return "n" + (node + 1);
  }

  public Path folder() {
    return folder;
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

  /** Ends all nodes at once, without the transfers of leadership that a stop tries. */
  public void kill() {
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
