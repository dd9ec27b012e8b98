package io.raftkv.benchmarks.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A RaftKV cluster, or one node, with default settings. Its load comes over HTTP unless gRPC is
 * asked for. The system property {@code raftkv.bench.dist} names the distribution.
 */
public final class RaftServers extends Servers {
  private static final Pattern LEADER = Pattern.compile("\"leader_id\":\"n(\\d)\"");
  private static final Pattern READY = Pattern.compile("\"status\":\"ready\"");

  private static final String SERVICE = "/raftkv.v1.KV/";
  private static final int CONSISTENCY = 3;
  private static final int STALE = 2;
  private static final String HANDLED = "kvstore_grpc_requests_total";

  private final int[] grpcPorts;
  private final int[] etcdPorts; // empty if the nodes do not serve etcd's API

  public RaftServers(Path folder, int count) {
    this(folder, count, 0, null);
  }

  private RaftServers(
      Path folder, int count, int withEtcdApi, @Nullable Certificates certificates) {
    super(folder, count, certificates);

    grpcPorts = new int[count];
    etcdPorts = new int[withEtcdApi];
    Arrays.setAll(grpcPorts, _ -> FreePort.find());
    Arrays.setAll(etcdPorts, _ -> FreePort.find());
  }

  /** Creates servers that serve etcd's API, too. */
  public static RaftServers withEtcdApi(Path folder, int count) {
    return new RaftServers(folder, count, count, null);
  }

  /** Returns the distribution that is measured. */
  public static Path distribution() {
    return Path.of(System.getProperty("raftkv.bench.dist"));
  }

  /** Creates servers that serve etcd's API, too, and require mutual TLS. */
  public static RaftServers withTls(Path folder, int count, Certificates certificates) {
    return new RaftServers(folder, count, count, certificates);
  }

  @Override
  String name() {
    return "RaftKV";
  }

  @Override
  List<String> command(int node) {
    Path data = folder().resolve(nameOf(node));
    List<String> command = new ArrayList<>();
    command.add(distribution().resolve("bin/kvstore").toString());
    command.add("--server.http-addr=" + clientUri(node).getAuthority());
    command.add("--server.grpc-addr=" + grpcUri(node).getAuthority());
    command.add("--storage.data-dir=" + data);
    if (etcdPorts.length > 0) {
      command.add("--etcd.addr=" + etcdUri(node).getAuthority());
    }
    if (count() > 1) {
      command.add("--raft.enabled");
      command.add("--raft.node-id=" + nameOf(node));
      command.add("--raft.raft-addr=" + peerAddress(node));
      command.add("--raft.raft-dir=" + data.resolve("raft"));
      command.add("--raft.initial-cluster=" + memberList(""));
    }
    Certificates certificates = certificates();
    if (certificates != null) {
      command.add("--tls.enabled");
      command.add("--tls.enable-mtls");
      command.add("--tls.ca-file=" + certificates.authority());
      command.add("--tls.cert-file=" + certificates.certificate(Certificates.node(node)));
      command.add("--tls.key-file=" + certificates.key(Certificates.node(node)));
    }
    return command;
  }

  @Override
  int leaderKnownTo(int node) throws IOException, InterruptedException {
    if (!READY.matcher(fetch(node, "/ready")).find()) {
      return -1;
    }
    if (count() == 1) {
      return 0;
    }
    Matcher leader = LEADER.matcher(fetch(node, "/cluster/leader"));
    return leader.find() ? Integer.parseInt(leader.group(1)) - 1 : -1;
  }

  private String fetch(int node, String path) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(clientUri(node).resolve(path)).build());
  }

  @Override
  Generated load(Operation.Kind kind, int node, int concurrent, int seconds)
      throws InterruptedException {
    String key = "/keys/" + KEY;
    return switch (kind) {
      case PUT -> Wrk.run(clientUri(node), "PUT", key, concurrent, seconds);
      case GET -> Wrk.run(clientUri(node), "GET", key, concurrent, seconds);
      case STALE ->
          Wrk.run(clientUri(node), "GET", key + "?consistency=stale", concurrent, seconds);
    };
  }

  @Override
  GrpcCall get(String key, boolean stale) {
    GrpcCall get = GrpcCall.to(SERVICE + "Get").text(1, key);
    return stale ? get.number(CONSISTENCY, STALE) : get;
  }

  @Override
  GrpcCall put(String key, String value) {
    return GrpcCall.to(SERVICE + "Put").text(1, key).text(2, value);
  }

  @Override
  public URI grpcUri(int node) {
    return URI.create(scheme() + "127.0.0.1:" + grpcPorts[node]);
  }

  @Override
  URI etcdUri(int node) {
    return URI.create(scheme() + "127.0.0.1:" + etcdPorts[node]);
  }

  /**
   * Counts log entries at the leader, and failures at every node. Calls that the client has
   * cancelled are no failures: etcd's client ends streams like that.
   */
  @Override
  public Shared counters() throws IOException, InterruptedException {
    Metrics leading = metrics(leader());
    double failures = 0;
    double allocated = 0;
    for (int node = 0; node < count(); node++) {
      Metrics metrics = metrics(node);
      allocated += metrics.allocatedBytes();
      failures +=
          metrics.sum(HANDLED)
              - metrics.sum(HANDLED, "code=\"OK\"")
              - metrics.sum(HANDLED, "code=\"CANCELLED\"");
    }
    return new Shared(
        leading.sum("raftkv_raft_batch_size_sum"),
        leading.sum("raftkv_raft_batch_size_count"),
        failures, // of gRPC only: wrk sees the status of HTTP requests
        wakeUps(),
        allocated);
  }
}
