package io.raftkv.system.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.load.HttpContractClient;
import io.raftkv.system.load.SteadyLoad;
import io.raftkv.system.network.Loopback;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a cluster whose only secret is {@code raft.cluster_token}. */
final class ClusterTokenIT {
  private static final String FLAG = "--raft.cluster-token=";
  private static final String TOKEN = ClusterProcesses.TOKEN;
  private static final String OTHER = "Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o";
  private static final String VALUE = "the value that only members may see";
  private static final String MISMATCH = "does not share this node's raft.cluster_token";

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void strangersAndEavesdroppersGetNothing() throws IOException {
    ClusterProcesses cluster = clusters.open(new Loopback());
    ClusterNode first = cluster.add();
    ClusterNode second = cluster.add();
    try (Wiretap toFirst = new Wiretap(first.addresses().raftPort());
        Wiretap toSecond = new Wiretap(second.addresses().raftPort());
        Wiretap join = new Wiretap(first.addresses().httpPort())) {
      start(first, toFirst.address(), FLAG + TOKEN, "--raft.bootstrap");
      start(second, toSecond.address(), FLAG + TOKEN, "--raft.join-addr=http://" + join.address());
      cluster.awaitReady(cluster.nodes());
      assertEquals(201, second.client().put("key", VALUE).status());
      assertEquals(VALUE, second.client().read("key").body());

      String recorded = text(toFirst, toSecond, join);
      assertTrue(recorded.contains("X-Cluster-Token") && recorded.contains("RKVLINK1"));
      assertFalse(recorded.contains(TOKEN) || recorded.contains(VALUE));

      assertStrangerIsRefused(cluster.add(), first, OTHER);
      assertTrue(cluster.node("n3").log().contains(MISMATCH), cluster.node("n3").logTail());
      assertTrue(first.log().contains(MISMATCH), first.logTail());
      assertStrangerIsRefused(cluster.add(), first, "");
      assertReplayIsRefused(toFirst, first);
      assertEquals("", send(first, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1)));

      assertEquals(2, first.client().get("/cluster/nodes").json().number("count"));
      assertEquals(1, cluster.awaitSameContent(List.of(first, second)).keyCount());
      assertFalse(first.log().replaceAll("(?m)^===.*", "").contains(TOKEN));
    }
  }

  private static void start(ClusterNode node, String address, String... flags) throws IOException {
    List<String> all = new ArrayList<>(List.of(flags));
    all.add("--raft.enabled");
    all.add("--raft.node-id=" + node.name());
    all.add("--raft.raft-addr=" + address);
    all.add("--raft.listen-addrs=" + node.addresses().raftAddress());
    node.start(all);
  }

  private static String text(Wiretap... taps) {
    return Stream.of(taps)
        .flatMap(tap -> Stream.concat(tap.sent().stream(), tap.answered().stream()))
        .map(bytes -> new String(bytes, ISO_8859_1))
        .collect(Collectors.joining());
  }

  /** The stranger asks at both ports. */
  private static void assertStrangerIsRefused(
      ClusterNode stranger, ClusterNode member, String token) throws IOException {
    String peers = "raft://" + member.addresses().raftAddress();
    String http = "http://" + member.addresses().httpAddress();
    start(
        stranger,
        stranger.addresses().raftAddress(),
        FLAG + token,
        "--raft.join-addr=" + peers + "," + http);
    Await.until(
        ClusterProcesses.START,
        stranger + " is refused twice",
        () ->
            Stream.of(peers, http)
                .allMatch(url -> stranger.log().contains("could not join through " + url)));
    assertEquals(503, stranger.client().get("/keys/key?consistency=stale").status());
    stranger.kill();
  }

  /** The node answers the recorded hello, but neither greets nor responds to the requests. */
  private static void assertReplayIsRefused(Wiretap tap, ClusterNode node) throws IOException {
    byte[] conversation =
        tap.sent().stream().max(Comparator.comparingInt(bytes -> bytes.length)).orElseThrow();
    int header = "RKVLINK1".length() + 3; // the magic, and the type and version of a record
    int helloEnd = header + Short.BYTES + ByteBuffer.wrap(conversation).getShort(header);
    assertTrue(conversation.length > 2 * helloEnd, "the recording holds requests");

    String handshake = send(node, Arrays.copyOf(conversation, helloEnd));
    String replayed = send(node, conversation);
    assertNotEquals("", handshake);
    int alertBytesMax = 64;
    assertTrue(replayed.length() <= handshake.length() + alertBytesMax, "only an alert follows");
  }

  /** Sends bytes to the peers' port, and returns all that comes until the node disconnects. */
  private static String send(ClusterNode node, byte[] bytes) throws IOException {
    ByteArrayOutputStream got = new ByteArrayOutputStream();
    try (Socket socket = new Socket(node.addresses().host(), node.addresses().raftPort())) {
      socket.setSoTimeout((int) ClusterProcesses.AGREEMENT.toMillis());
      socket.getOutputStream().write(bytes);
      socket.getInputStream().transferTo(got);
    } catch (SocketException _) {
      // A node that leaves bytes unread resets the connection.
    }
    return got.toString(ISO_8859_1);
  }

  @Test
  void threeRollingRestartsReplaceTheToken() throws IOException {
    ClusterProcesses cluster = clusters.form(3, "--raft.election-timeout=1s", FLAG + OTHER);
    List<URI> urls =
        cluster.nodes().stream()
            .map(node -> URI.create("http://" + node.addresses().httpAddress()))
            .toList();
    SteadyLoad load = new SteadyLoad();
    try (load) {
      load.add("key", new HttpContractClient(NodeClient.connections(), urls, 0));
      for (String tokens : List.of(OTHER + "," + TOKEN, TOKEN + "," + OTHER, TOKEN)) {
        for (ClusterNode node : cluster.nodes()) {
          load.awaitMore(10);
          assertEquals(0, node.stop());
          node.start(
              node.flags().stream()
                  .map(one -> one.startsWith(FLAG) ? FLAG + tokens : one)
                  .toList());
          cluster.awaitReady(cluster.nodes());
        }
      }
      load.awaitMore(10);
    }
    assertEquals(List.of(), load.unknownWrites());
    assertEquals(List.of(), load.badReads());
    assertEquals(load.written().size(), cluster.awaitSameContent(cluster.nodes()).keyCount());
    for (ClusterNode node : cluster.nodes()) {
      assertFalse(node.log().contains(MISMATCH), node.logTail());
      assertEquals(List.of(), node.raisedAlarms());
    }
  }
}
