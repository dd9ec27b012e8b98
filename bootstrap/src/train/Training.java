import io.raftkv.client.ByteSequence;
import io.raftkv.client.Consistency;
import io.raftkv.client.HeldLock;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RangeQuery;
import io.raftkv.client.ReadOptions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogManager;

/**
 * The training run, in which node n1 and kvcli record what their AOT caches need. The recording
 * begins with a restart. Several connections use the common HTTP routes and gRPC methods, first
 * while n1 is the leader. Then n1 is a follower, and the load goes first to n1 and afterwards to
 * the leader.
 *
 * <p>On a busy machine requests fail and leaders change, so each step is repeated until it has
 * succeeded. The run fails if a node ends, or if a step does not succeed in time.
 *
 * <p>The arguments are the distribution, a folder and the seconds of load. The recordings are
 * {@code raftkv.conf}, {@code kvcli.conf} and {@code kvcli-grpc.conf} in the folder.
 */
final class Training {
  private static final int CONNECTIONS = 16;
  private static final int GRPC_CALLERS = 4;
  private static final int CALLS_UNDER_WAY = 16;

  /** The most common commands of kvcli by either protocol, for a prefix of keys and a port. */
  private static final String KVCLI_LINES =
      """
      put %1$s/a one
      put --ttl 1h %1$s/b two
      get %1$s/a
      --json get %1$s/b
      cas %1$s/a 1 three
      ttl %1$s/b
      list --prefix %1$s/
      get %1$s/a --server localhost:%2$d,127.0.0.1:%2$d
      get %1$s/a --tls --ca-cert ca.pem
      put %1$s/a four --tls --ca-cert ca.pem --cert cert.pem --key key.pem
      delete %1$s/a
      """;

  private static final String KVCLI_HTTP_LINES =
      """
      watch --prefix %1$s/ --start-revision 1 --count 1
      stats
      cluster nodes
      put --help
      """;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final TrainingCluster cluster;

  /** One round of a step. The rounds of a caller are numbered from 0. */
  private interface Round {
    void run(int caller, int number) throws Exception;
  }

  private Training(TrainingCluster cluster) {
    this.cluster = cluster;
  }

  public static void main(String[] arguments) throws InterruptedException {
    LogManager.getLogManager().reset(); // gRPC logs failed calls, which are repeated here
    Path dist = Path.of(arguments[0]);
    try {
      CacheableJars.convertJars(dist.resolve("lib"));
      new Training(new TrainingCluster(dist, Path.of(arguments[1])))
          .run(Duration.ofSeconds(Integer.parseInt(arguments[2])));
    } catch (TrainingCluster.Fault | IOException e) {
      String cause = e instanceof IOException ? e.toString() : e.getMessage();
      System.err.println("The training run for the start caches failed: " + cause);
      System.exit(1);
    }
    System.exit(0);
  }

  private void run(Duration time) throws IOException, InterruptedException {
    TrainingCluster.Node first = cluster.nodes().getFirst();
    repeat("filling the store", 1, Duration.ZERO, (_, _) -> fill(first));
    cluster.beginRecording();
    repeat("making n1 the leader", 1, Duration.ZERO, (_, _) -> makeLeader("n1"));
    recordKvCli("kvcli", "http", first.http().getAuthority(), KVCLI_LINES + KVCLI_HTTP_LINES);
    recordKvCli("kvcli-grpc", "grpc", first.grpc(), KVCLI_LINES);
    load(first, "leading", time);
    repeat("administering n1", 1, Duration.ZERO, (_, _) -> administer(first));
    repeat("making n2 the leader", 1, Duration.ZERO, (_, _) -> makeLeader("n2"));
    load(first, "following", time.dividedBy(2));
    load(cluster.nodes().get(1), "replicating", time.dividedBy(2));
    cluster.endRecording();
  }

  private void recordKvCli(String cache, String protocol, String server, String lines)
      throws InterruptedException {
    int port = URI.create("//" + server).getPort();
    repeat(
        "running kvcli by " + protocol,
        1,
        Duration.ZERO,
        (_, _) ->
            cluster.recordKvCli(
                cache, protocol, server, lines.formatted("kvcli" + System.nanoTime(), port)));
  }

  /** Lets each caller run rounds until the time has passed and one of its rounds has succeeded. */
  private void repeat(String step, int callers, Duration time, Round round)
      throws InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(callers);
    List<Future<?>> ends = new ArrayList<>();
    for (int c = 0; c < callers; c++) {
      int caller = c;
      ends.add(threads.submit(() -> repeatAs(caller, step, time, round)));
    }
    threads.shutdown();
    try {
      for (Future<?> end : ends) {
        end.get();
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof TrainingCluster.Fault fault
          ? fault
          : new TrainingCluster.Fault(step + ": " + e.getCause());
    }
  }

  /** Runs the rounds of one caller, and returns how many of them have succeeded. */
  private int repeatAs(int caller, String step, Duration time, Round round)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    int done = 0;
    while (done == 0 || System.nanoTime() - began < time.toNanos()) {
      try {
        round.run(caller, done);
        done++;
      } catch (TrainingCluster.Fault fault) {
        throw fault;
      } catch (Exception e) {
        cluster.checkAlive();
        long minutes = TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - began);
        if (done == 0 && minutes >= TrainingCluster.STEP_MINUTES) {
          throw new TrainingCluster.Fault(
              step + " did not succeed in " + minutes + " minutes; the last failure: " + e);
        }
        TimeUnit.MILLISECONDS.sleep(100);
      }
    }
    return done;
  }

  /** Asks for a transfer of the leadership, and fails, unless all nodes know this leader. */
  private void makeLeader(String id) throws IOException, InterruptedException {
    for (TrainingCluster.Node node : cluster.nodes()) {
      sendSuccessfully(node.http(), "GET", "/ready", "");
    }
    for (TrainingCluster.Node node : cluster.nodes()) {
      String leader = sendSuccessfully(node.http(), "GET", "/cluster/leader", "");
      if (!leader.contains("\"leader_id\":\"" + id + "\"")) {
        String target = "{\"target_node_id\":\"" + id + "\"}";
        sendSuccessfully(node.http(), "POST", "/cluster/leadership/transfer", target);
        throw new IOException(node.id() + " knows another leader: " + leader);
      }
    }
  }

  /** Leaves the node with a snapshot, and with entries after it. */
  private void fill(TrainingCluster.Node node) throws Exception {
    sendSuccessfully(node.http(), "GET", "/ready", "");
    try (EtcdLoad etcd = EtcdLoad.plain(node.etcd())) {
      etcd.round(0);
      administer(node);
      etcd.round(0);
    }
  }

  /** Puts load on a node for the given time: over HTTP, gRPC, and etcd's API. */
  private void load(TrainingCluster.Node node, String name, Duration time)
      throws IOException, InterruptedException {
    repeat(
        "the load over HTTP on " + node.id(),
        CONNECTIONS,
        time.dividedBy(4),
        (caller, i) ->
            sendRound(node.http(), "training-" + name + "-" + caller + "-" + i % 500, i));
    // Without its way to the leader, the client's writes also train a follower.
    try (RaftKvClient client =
        RaftKvClient.builder().endpoints(node.grpc()).directRouting(false).build()) {
      repeat(
          "the load over gRPC on " + node.id(),
          GRPC_CALLERS,
          time.dividedBy(4),
          (caller, i) -> callRound(client, "training-grpc-" + name + "-" + caller + "-", i));
    }
    try (EtcdLoad plain = EtcdLoad.plain(node.etcd());
        EtcdLoad secured = EtcdLoad.secured(node.etcd(), cluster.certificate())) {
      repeat(
          "the load over etcd's API on " + node.id(),
          GRPC_CALLERS,
          time.dividedBy(2),
          (caller, i) -> (caller == 0 ? secured : plain).round(i));
    }
  }

  /** Makes the requests of probes, and takes a snapshot. */
  private void administer(TrainingCluster.Node node) throws IOException, InterruptedException {
    URI etcd = URI.create("http://" + node.etcd());
    sendSuccessfully(etcd, "GET", "/health", "");
    sendSuccessfully(node.http(), "POST", "/admin/snapshot", "");
  }

  private static void callRound(RaftKvClient client, String keys, int round) {
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (int call = 0; call < CALLS_UNDER_WAY; call++) {
      String key = keys + (round + call) % 500;
      calls.add(client.async().put(key, "value " + round));
      calls.add(client.async().get(key));
    }
    if (round % 10 == 0) {
      calls.add(client.async().range(RangeQuery.prefix(keys + "1").pageSize(20)));
      calls.add(client.async().delete(keys + round % 500));
    }
    calls.forEach(CompletableFuture::join);
    client.put(keys + "lone", "value " + round);
    var _ =
        client.get(
            ByteSequence.utf8(keys + "lone"), ReadOptions.DEFAULT.consistency(Consistency.STALE));
    client.lock(keys + "lock").tryAcquire(Duration.ZERO).ifPresent(HeldLock::close);
  }

  private void sendRound(URI server, String key, int i) throws Exception {
    String path = "/keys/" + key;
    sendSuccessfully(server, "PUT", path, "value " + i);
    send(server, "GET", path, "");
    send(server, "GET", path + "?consistency=stale", "");
    if (i % 10 == 0) {
      send(server, "GET", path + "/version", "");
      send(server, "PUT", path + "/ttl?ttl=1h", "");
      send(server, "GET", path + "/ttl", "");
      send(server, "POST", path + "/cas", "{\"expected_version\":0,\"new_value\":\"x\"}");
      send(server, "GET", "/keys?prefix=training-1&limit=20&values=true", "");
      send(
          server,
          "POST",
          "/batch",
          "{\"operations\":[{\"op\":\"put\",\"key\":\""
              + key
              + "\",\"value\":\"b\",\"ttl\":\"1s\"},"
              + "{\"op\":\"delete\",\"key\":\"none\"}]}");
      send(server, "GET", "/keys/none", "");
      send(server, "HEAD", path, "");
      send(server, "DELETE", path, "");
    }
    if (i % 100 == 0) {
      for (String node :
          new String[] {"/", "/health", "/ready", "/stats", "/metrics", "/nothing"}) {
        send(server, "GET", node, "");
      }
    }
  }

  /** Returns the body of the response, or fails if its status is not that of a success. */
  private String sendSuccessfully(URI server, String method, String path, String body)
      throws IOException, InterruptedException {
    HttpResponse<String> response = send(server, method, path, body);
    if (response.statusCode() >= 300) {
      throw new IOException(response + " " + response.body());
    }
    return response.body();
  }

  private HttpResponse<String> send(URI server, String method, String path, String body)
      throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(server.resolve(path))
            .timeout(Duration.ofMinutes(1))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
