package io.raftkv.bootstrap.etcd.flags;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.Settings;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.naming.Context;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
final class SrvDiscoveryTest {
  private static final String SRV = "--discovery-srv=test.";
  private static final int HEADER_BYTES = 12;
  private static final int SERVER_FAILURE = 2;
  private static final int NO_SUCH_NAME = 3;

  private final DatagramSocket dns = new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.1"));
  private volatile String service = "_etcd-server";
  private volatile int otherwise = NO_SUCH_NAME;
  @TempDir private Path data;

  SrvDiscoveryTest() throws IOException {}

  @BeforeEach
  void start() {
    System.setProperty(Context.PROVIDER_URL, "dns://127.0.0.1:" + dns.getLocalPort());
    Thread.ofPlatform().daemon().start(this::serve);
  }

  @AfterEach
  void stop() {
    System.clearProperty(Context.PROVIDER_URL);
    dns.close();
  }

  /** Answers queries for the service with the ports 1 to 3 of localhost. */
  private void serve() {
    try {
      while (true) {
        byte[] bytes = new byte[512];
        DatagramPacket packet = new DatagramPacket(bytes, bytes.length);
        dns.receive(packet);
        boolean isKnown =
            service.equals(
                new String(bytes, HEADER_BYTES + 1, bytes[HEADER_BYTES], StandardCharsets.UTF_8));
        ByteBuffer reply = ByteBuffer.wrap(bytes).position(packet.getLength());
        reply.putShort(2, (short) (0x8580 | (isKnown ? 0 : otherwise)));
        for (short port = 1; isKnown && port <= 3; port++) {
          reply.putShort(6, port); // the number of records
          // The name of the question, SRV, IN, no time to live, 17 bytes, no priority or weight.
          reply.put(HexFormat.of().parseHex("c00c0021000100000000001100000000"));
          reply.putShort(port).put("\11LocalHost\0".getBytes(StandardCharsets.UTF_8));
        }
        packet.setLength(reply.position());
        dns.send(packet);
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private String storedId = "";
  private boolean knowsMembers;

  private Configuration member(int port, String... flags) throws ConfigException {
    List<String> all = new ArrayList<>(List.of(flags));
    all.addAll(
        List.of(
            "--name=m" + port,
            "--data-dir=" + data,
            "--initial-advertise-peer-urls=http://127.0.0.1:" + port));
    EtcdCommandLine line = EtcdCommandLine.read(all, Map.of(), "3.7.0");
    return line.discovery()
        .complete(
            assertInstanceOf(ConfigOutcome.Run.class, line.outcome()).configuration(),
            storedId,
            knowsMembers);
  }

  private void assertRefused(String reason, int port, String... flags) {
    String line = assertThrows(ConfigException.class, () -> member(port, flags)).line();
    assertTrue(line.contains(reason), line);
  }

  @Test
  void allMembersGetOneListAndFindThemselvesByAddress() throws ConfigException {
    Map<String, String> list = member(1, SRV).value(Settings.INITIAL_CLUSTER);
    Configuration second = member(2, SRV);
    assertEquals(3, list.size());
    assertEquals(list, second.value(Settings.INITIAL_CLUSTER));
    assertEquals("localhost:2", list.get(second.value(Settings.NODE_ID)));
    assertEquals("localhost:2", second.value(Settings.RAFT_ADDR).toString());
    assertEquals("m2", second.value(EtcdSettings.NAME));
  }

  @Test
  void aNameSelectsOtherRecords() throws ConfigException {
    service = "_etcd-server-events";
    assertRefused("no SRV records", 1, SRV);
    assertEquals(
        3, member(1, SRV, "--discovery-srv-name=events").value(Settings.INITIAL_CLUSTER).size());
  }

  @Test
  void noClusterIsCreatedFromADoubtfulList() {
    assertRefused("must lead to this member", 4, SRV);
    assertRefused("version 2", 1, "--discovery=http://localhost:1");
    otherwise = SERVER_FAILURE;
    assertRefused("cannot be read", 1, SRV);
  }

  @Test
  void aMemberNeedsNoDnsOnceItsClusterExists() throws Exception {
    String id = member(1, SRV).value(Settings.NODE_ID);
    storedId = id;
    assertEquals(3, member(1, SRV).value(Settings.INITIAL_CLUSTER).size());
    knowsMembers = true;
    service = "";
    assertEquals(id, member(1, SRV).value(Settings.NODE_ID));
    assertFalse(member(1, SRV).value(Settings.BOOTSTRAP));
    assertEquals(id, member(1).value(Settings.NODE_ID));
  }

  @Test
  void anAddedMemberNeedsNoRecord() throws ConfigException {
    assertEquals("m4", member(4, SRV, "--initial-cluster-state=existing").value(Settings.NODE_ID));
  }
}
