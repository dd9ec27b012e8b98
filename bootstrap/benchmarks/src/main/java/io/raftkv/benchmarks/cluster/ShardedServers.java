package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster whose keys lie in numbered slices, which can become shards. For use by one thread. */
final class ShardedServers implements AutoCloseable {
  /** The number of keys in a slice that is filled. */
  private static final int KEYS = 5_000;

  private static final int BATCH = 500;
  private static final String VALUE = "x".repeat(100);
  private static final String SHARDS = "/cluster/shards";
  private static final String SCRIPT = "bootstrap/benchmarks/load/shards.lua";
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final WorkFolder folder;
  private final RaftServers servers;
  private final Map<Integer, String> shardOfSlice = new HashMap<>();

  /** Requests to one node, for the keys of these slices. */
  record Load(int node, List<Integer> slices, int connections) {}

  /** The result of loads that ran at the same time. */
  record Result(double perSecond, double cpuMicros, double commandsPerEntry, RequestCost cost) {}

  ShardedServers() throws IOException {
    folder = WorkFolder.create("shards");
    servers = new RaftServers(folder.path(), Servers.NODES);
  }

  /**
   * Starts the nodes, and fills this number of slices. Replicas and leaders stay where they are.
   */
  void start(int slices) throws IOException, InterruptedException {
    // On a few cores, the optimising compilers would work for longer than the run.
    servers.start(
        Map.of(
            "KVSTORE_OPTS",
            "-Xmx1g -XX:TieredStopAtLevel=1",
            "RAFTKV_SHARDS__BALANCE_EVERY",
            "0s",
            "RAFTKV_SHARDS__BALANCE_LEADERS_EVERY",
            "0s"));
    for (int first = 0; first < slices * KEYS; first += BATCH) {
      var _ =
          send(
              "POST",
              "/txn",
              IntStream.range(first, first + BATCH)
                  .mapToObj(
                      key ->
                          "{\"op\":\"put\",\"key\":\"%s%d\",\"value\":\"%s\"}"
                              .formatted(prefix(key / KEYS), key % KEYS, VALUE))
                  .collect(Collectors.joining(",", "{\"then\":[", "]}")));
    }
  }

  private static String prefix(int slice) {
    return "s" + (1_000 + slice) + "-";
  }

  private String send(String method, String path, String body)
      throws IOException, InterruptedException {
    return servers.send(
        HttpRequest.newBuilder(servers.clientUri(servers.leader()).resolve(path))
            .timeout(TIMEOUT)
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build());
  }

  /** Writes one key of the slice. */
  void put(int slice) throws IOException, InterruptedException {
    var _ = send("PUT", "/keys/" + prefix(slice) + 0, VALUE);
  }

  /** Begins to give the slices from {@code first} to before {@code end} one shard. */
  void split(int first, int end) throws IOException, InterruptedException {
    String range = "{\"from\":\"%s\",\"to\":\"%s\"}".formatted(prefix(first), prefix(end));
    String id = find("\"id\":(\\d+)", send("POST", SHARDS, range));
    IntStream.range(first, end).forEach(slice -> shardOfSlice.put(slice, id));
  }

  private static String find(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    if (!found.find()) {
      throw new IllegalStateException("no " + pattern + " in " + text);
    }
    return found.group(1);
  }

  /** Returns whether all shards have their keys and a leader. */
  private boolean rests() throws IOException, InterruptedException {
    String table = send("GET", SHARDS, "");
    return !table.contains("\"filling\"")
        && !table.contains("\"leader_id\":\"\"")
        && shardOfSlice.values().stream().allMatch(id -> table.contains("{\"id\":" + id + ","));
  }

  void awaitRest() throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (!rests()) {
      checkDeadline(began);
      servers.runFor(Duration.ofMillis(250));
    }
  }

  private void checkDeadline(long beganNanos) throws IOException, InterruptedException {
    if (System.nanoTime() - beganNanos > TIMEOUT.toNanos()) {
      throw new IllegalStateException("the shards do not serve: " + send("GET", SHARDS, ""));
    }
  }

  private String field(int slice, String pattern) throws IOException, InterruptedException {
    return find(
        "\\{\"id\":" + shardOfSlice.getOrDefault(slice, "0") + ",.*?" + pattern,
        send("GET", SHARDS, ""));
  }

  int leaderOf(int slice) throws IOException, InterruptedException {
    return Integer.parseInt(field(slice, "\"leader_id\":\"n(\\d+)")) - 1;
  }

  /** Runs the loads at the same time. Fails if a request fails, since failures would look fast. */
  Result run(String kind, List<Load> loads, int seconds) throws IOException, InterruptedException {
    Shared countedBefore = counters();
    Duration before = servers.cpu();
    List<Generated> all = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<Generated> one :
          loads.stream()
              .map(load -> threads.submit(() -> generate(kind, load, seconds)))
              .toList()) {
        all.add(one.get());
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
    if (all.stream().anyMatch(one -> one.failed() > 0)) {
      throw new IllegalStateException(kind + " requests have failed: " + all);
    }
    Duration used = servers.cpu().minus(before);
    Shared counted = counters().since(countedBefore);
    double requests = all.stream().mapToDouble(Generated::requests).sum();
    return new Result(
        all.stream().mapToDouble(one -> one.requests() / one.seconds()).sum(),
        used.toNanos() / 1e3 / requests,
        kind.equals("GET") ? Double.NaN : counted.commandsPerEntry(),
        counted.perRequest(requests));
  }

  /** Counts the commands and entries of all replicas, since a node may lack some shards. */
  private Shared counters() throws IOException, InterruptedException {
    double commands = 0;
    double entries = 0;
    double allocated = 0;
    for (int node = 0; node < servers.count(); node++) {
      Metrics metrics = servers.metrics(node);
      commands += metrics.sum("raftkv_raft_batch_size_sum");
      entries += metrics.sum("raftkv_raft_batch_size_count");
      allocated += metrics.allocatedBytes();
    }
    return new Shared(commands, entries, 0, servers.wakeUps(), allocated);
  }

  private Generated generate(String kind, Load load, int seconds) throws InterruptedException {
    List<String> arguments = new ArrayList<>(List.of(kind, Integer.toString(KEYS)));
    load.slices().forEach(slice -> arguments.add(prefix(slice)));
    return Wrk.run(servers.clientUri(load.node()), SCRIPT, arguments, load.connections(), seconds);
  }

  /** Returns the share of a core that a node uses while no client calls. */
  double idleCores(Duration time) throws InterruptedException {
    Duration before = servers.cpu();
    long began = System.nanoTime();
    servers.runFor(time);
    return (double) servers.cpu().minus(before).toNanos()
        / (System.nanoTime() - began)
        / servers.count();
  }

  long threads() throws IOException {
    return servers.threads();
  }

  @Override
  public void close() throws IOException {
    servers.kill();
    servers.close();
    folder.close();
  }
}
