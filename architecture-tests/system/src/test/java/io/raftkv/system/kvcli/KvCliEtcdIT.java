package io.raftkv.system.kvcli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.KvCliProcess;
import io.raftkv.system.harness.KvCliProcess.Ended;
import io.raftkv.system.harness.Programs;
import io.raftkv.system.harness.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys move from RaftKV to a real etcd and back, with their leases. */
final class KvCliEtcdIT {
  @TempDir Path folder;

  private Ended cli(String server, String... arguments) throws Exception {
    Ended ended =
        KvCliProcess.run(
            folder, Map.of("RAFTKV_SERVER", server, "RAFTKV_TIMEOUT", "60s"), "", arguments);
    assertEquals(0, ended.code(), ended.toString());
    return ended;
  }

  /** Returns the address of a port that was free a moment ago. */
  private static String freeAddress() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "http://127.0.0.1:" + socket.getLocalPort();
    }
  }

  private ServerProcess startEtcd(String clients) throws IOException {
    String peers = freeAddress();
    return ServerProcess.run(
        List.of(
            "etcd",
            "--data-dir=" + folder.resolve("etcd"),
            "--listen-client-urls=" + clients,
            "--advertise-client-urls=" + clients,
            "--listen-peer-urls=" + peers,
            "--initial-advertise-peer-urls=" + peers,
            "--initial-cluster=default=" + peers),
        Map.of());
  }

  private static boolean isOpen(URI address) {
    try (Socket socket = new Socket(address.getHost(), address.getPort())) {
      return socket.isConnected();
    } catch (IOException notYet) {
      return false;
    }
  }

  @Test
  void keysMoveToEtcdAndBack() throws Exception {
    Programs.require("etcd", "etcd-server");
    String etcd = freeAddress();
    try (ServerProcess process = startEtcd(etcd);
        InProcessServer server = InProcessServer.start(folder.resolve("data"))) {
      String address = server.awaitReady().getAuthority();
      while (!isOpen(URI.create(etcd))) {
        process.runFor(Duration.ofMillis(50));
      }
      String lease = cli(address, "lease", "grant", "10m").out().strip();
      cli(address, "put", "workers/7", "ready", "--lease", lease);
      cli(address, "put", "binary", "--file", "/bin/true");
      String moved = "2 keys are equal, 0 missing, 0 different\n";
      Ended there = cli(address, "export", "--to-etcd", etcd, "--no-follow");
      assertTrue(there.out().endsWith(moved), there.toString());
      cli(address, "lease", "revoke", lease);
      cli(address, "delete", "binary");
      Ended back = cli(address, "import", "--from-etcd", etcd, "--no-follow");
      assertTrue(back.out().endsWith(moved), back.toString());
      assertTrue(cli(address, "lease", "show", lease).out().contains("workers/7"));
    }
  }
}
