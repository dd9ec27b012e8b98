package io.raftkv.benchmarks.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An etcd cluster with default settings. Its JSON gateway reports which node leads. */
public final class EtcdServers extends Servers {
  private static final String HANDLED = "grpc_server_handled_total";
  private static final Pattern MEMBER = Pattern.compile("\"member_id\":\"(\\d+)\"");
  private static final Pattern LEADER = Pattern.compile("\"leader\":\"(\\d+)\"");

  private static final String SERVICE = "/etcdserverpb.KV/";
  private static final int SERIALIZABLE = 7;

  public EtcdServers(Path folder, int count) {
    super(folder, count, null);
  }

  /** Creates servers that require mutual TLS. */
  public EtcdServers(Path folder, int count, Certificates certificates) {
    super(folder, count, certificates);
  }

  @Override
  String name() {
    return "etcd";
  }

  @Override
  List<String> command(int node) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "etcd",
                "--name=" + nameOf(node),
                "--data-dir=" + folder().resolve(nameOf(node)),
                "--listen-client-urls=" + clientUri(node),
                "--advertise-client-urls=" + clientUri(node),
                "--listen-peer-urls=" + scheme() + peerAddress(node),
                "--initial-advertise-peer-urls=" + scheme() + peerAddress(node),
                "--initial-cluster=" + memberList(scheme()),
                "--logger=zap",
                "--log-level=error"));
    Certificates certificates = certificates();
    if (certificates != null) {
      for (String prefix : List.of("--", "--peer-")) {
        command.add(prefix + "client-cert-auth");
        command.add(prefix + "trusted-ca-file=" + certificates.authority());
        command.add(prefix + "cert-file=" + certificates.certificate(Certificates.node(node)));
        command.add(prefix + "key-file=" + certificates.key(Certificates.node(node)));
      }
    }
    return command;
  }

  @Override
  int leaderKnownTo(int node) throws IOException, InterruptedException {
    String leader = field(LEADER, status(node));
    for (int other = 0; other < count(); other++) {
      if (field(MEMBER, status(other)).equals(leader)) {
        return other;
      }
    }
    return -1;
  }

  private String status(int node) throws IOException, InterruptedException {
    return send(
        HttpRequest.newBuilder(clientUri(node).resolve("/v3/maintenance/status"))
            .POST(HttpRequest.BodyPublishers.ofString("{}"))
            .build());
  }

  private static String field(Pattern pattern, String status) {
    Matcher matcher = pattern.matcher(status);
    return matcher.find() ? matcher.group(1) : "none";
  }

  @Override
  Generated load(Operation.Kind kind, int node, int concurrent, int seconds)
      throws IOException, InterruptedException {
    return grpcLoad(kind, node, concurrent, 1, seconds);
  }

  @Override
  GrpcCall get(String key, boolean stale) {
    GrpcCall range = GrpcCall.to(SERVICE + "Range").text(1, key);
    return stale ? range.number(SERIALIZABLE, 1) : range;
  }

  @Override
  GrpcCall put(String key, String value) {
    return GrpcCall.to(SERVICE + "Put").text(1, key).text(2, value);
  }

  @Override
  URI grpcUri(int node) {
    return clientUri(node);
  }

  @Override
  URI etcdUri(int node) {
    return clientUri(node);
  }

  /**
   * Counts puts and syncs at the leader. Failures are counted from gRPC codes, because a failed
   * gRPC call may still have the HTTP status 200.
   */
  @Override
  public Shared counters() throws IOException, InterruptedException {
    Metrics metrics = metrics(leader());
    double failures = 0;
    double allocated = 0;
    for (int node = 0; node < count(); node++) {
      Metrics all = metrics(node);
      allocated += all.sum("go_memstats_alloc_bytes_total");
      for (String method : List.of("Put", "Range")) {
        String labels = "grpc_method=\"" + method + "\"";
        failures += all.sum(HANDLED, labels) - all.sum(HANDLED, "grpc_code=\"OK\"," + labels);
      }
    }
    return new Shared(
        metrics.sum("etcd_mvcc_put_total"),
        metrics.sum("etcd_disk_wal_fsync_duration_seconds_count"),
        failures,
        wakeUps(),
        allocated);
  }
}
