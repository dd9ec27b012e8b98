package io.raftkv.system.etcd;

import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.ClusterTls;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.network.Loopback;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes that serve the API of etcd.
 *
 * @param tls the certificates; null if the nodes use no TLS
 */
public record EtcdNodes(ClusterProcesses cluster, @Nullable ClusterTls tls) {
  /**
   * Starts the nodes. With TLS, each client must show a certificate.
   *
   * @param tls the certificates; null for nodes without TLS
   */
  public static EtcdNodes start(Clusters clusters, @Nullable ClusterTls tls) throws IOException {
    List<String> flags = new ArrayList<>(List.of("--raft.election-timeout=1s"));
    if (tls != null) {
      flags.add("--tls.enable-mtls=true");
    }
    ClusterProcesses cluster = clusters.open(new Loopback(), tls, flags.toArray(String[]::new));
    for (int i = 0; i < 3; i++) {
      cluster.add().serveEtcd();
    }
    cluster.startAll();
    return new EtcdNodes(cluster, tls);
  }

  /** Returns the URL of a node for clients of etcd. */
  public URI address(ClusterNode node) {
    return URI.create((tls == null ? "http://" : "https://") + node.etcdAddress());
  }

  /** Returns the URLs of all nodes, and this node's URL first. */
  List<URI> addresses(ClusterNode first) {
    List<URI> all = new ArrayList<>(List.of(address(first)));
    cluster.without(first).forEach(node -> all.add(address(node)));
    return all;
  }
}
