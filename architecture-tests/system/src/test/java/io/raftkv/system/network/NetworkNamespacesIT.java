package io.raftkv.system.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Shell;
import io.raftkv.system.network.NetworkNamespaces.Loss;
import io.raftkv.system.network.NodeNetwork.NodeAddresses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests {@link NetworkNamespaces} with standalone servers: only the intended packets are lost. */
@ResourceLock(value = NetworkNamespaces.LOCK, mode = ResourceAccessMode.READ)
final class NetworkNamespacesIT {
  private static final String CONNECTED = "connected";
  private static final String SILENCE = "silence";

  @RegisterExtension final Clusters clusters = new Clusters();

  /** Returns what a process in one node's network reports when it connects to another node. */
  private static String reach(ClusterNode from, ClusterNode to) throws IOException {
    List<String> command = new ArrayList<>(from.addresses().prefix());
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xshare:auto", "-XX:TieredStopAtLevel=1", "-cp"));
    command.add(Path.of("target", "test-classes").toAbsolutePath().toString());
    NodeAddresses addresses = to.addresses();
    command.addAll(
        List.of(Reach.class.getName(), addresses.host(), Integer.toString(addresses.httpPort())));
    return Shell.run(command, "").output();
  }

  @Test
  void losesOnlyTheIntendedPackets() throws IOException {
    NetworkNamespaces network = NetworkNamespaces.open();
    ClusterProcesses servers = clusters.open(network);
    List<ClusterNode> nodes = List.of(servers.add(), servers.add(), servers.add());
    ClusterNode a = nodes.get(0);
    ClusterNode b = nodes.get(1);
    ClusterNode c = nodes.get(2);
    servers.startAlone(a);
    servers.startAlone(b);
    servers.startAlone(c);
    servers.awaitReady(nodes);
    assertEquals(CONNECTED, reach(a, b));

    network.cutOneWay(a.addresses().host(), b.addresses().host(), Loss.SILENCE);
    assertEquals(SILENCE, reach(a, b));
    assertEquals(SILENCE, reach(b, a), "the answers of a are lost");
    network.heal();
    assertEquals(CONNECTED, reach(a, b));

    servers.isolate(a, true, false, Loss.ROUTE);
    String atOnce = reach(a, b);
    assertFalse(atOnce.equals(CONNECTED) || atOnce.equals(SILENCE), atOnce);
    assertEquals(SILENCE, reach(b, a));
    assertEquals(CONNECTED, reach(b, c));
    for (ClusterNode node : nodes) {
      assertEquals(200, node.client().get("/ready").status(), "tests reach every node");
    }
    network.heal();
    assertEquals(CONNECTED, reach(a, b));
    assertEquals(CONNECTED, reach(b, a));
  }

  @Test
  void removesNamespacesAndLinks() throws IOException {
    NetworkNamespaces network = NetworkNamespaces.open();
    NodeNetwork.NodeAddresses addresses;
    String host;
    try (network) {
      addresses = network.addresses();
      host = addresses.host();
      assertTrue(Shell.expect("ip", "route").contains(host.substring(0, host.lastIndexOf('.'))));
    }
    String subnet = host.substring(0, host.lastIndexOf('.') + 1);
    assertFalse(Shell.expect("ip", "route").contains(subnet));
    String namespace = addresses.prefix().getLast(); // other tests may have namespaces, too
    assertFalse(Shell.expect("ip", "netns", "list").contains(namespace));
    String links = namespace.substring(0, namespace.indexOf('-'));
    assertFalse(Shell.expect("ip", "link").contains(links.replace('n', 'b') + ":"));
    assertFalse(Shell.expect("ip", "link").contains(links.replace('n', 'v') + "0@"));
  }
}
