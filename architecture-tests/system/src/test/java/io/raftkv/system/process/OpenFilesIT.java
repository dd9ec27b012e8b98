package io.raftkv.system.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.Programs;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose process reaches its limit of open files. */
final class OpenFilesIT {
  private static final int FILES_MAX = 400;
  private static final int IDLE = 300;
  private static final String VALUE = "v".repeat(900_000);
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

  @TempDir Path folder;

  @BeforeEach
  void needsPrlimit() {
    Programs.require("prlimit", "util-linux");
  }

  private ServerProcess start(int raftPort) throws IOException {
    List<String> command = new ArrayList<>(List.of("prlimit", "--nofile=" + FILES_MAX));
    command.addAll(Distribution.server());
    command.addAll(
        Arrays.asList(
            "--server.http-addr=127.0.0.1:0",
            "--server.grpc-addr=127.0.0.1:0",
            "--storage.data-dir=" + folder,
            "--raft.enabled",
            "--raft.bootstrap",
            "--raft.raft-addr=127.0.0.1:" + raftPort));
    return ServerProcess.run(command, Map.of());
  }

  /** Limits the server's open files, even to fewer than are open. */
  private static void limitOpenFiles(int files, ServerProcess server) throws Exception {
    Process prlimit =
        new ProcessBuilder("prlimit", "--pid", "" + server.pid(), "--nofile=" + files + ":")
            .inheritIO()
            .start();
    assertEquals(0, prlimit.waitFor());
  }

  private static void awaitReady(ServerClient client) throws IOException {
    long deadline = System.nanoTime() + TIMEOUT_NANOS;
    ServerClient.Reply reply = client.get("/ready");
    while (reply.status() != 200) {
      assertTrue(System.nanoTime() < deadline, reply.text());
      reply = client.get("/ready");
    }
  }

  @Test
  void idleConnectionsDoNotStopTheNodeFromServing() throws Exception {
    List<Socket> idle = new ArrayList<>();
    int raft = LoopbackPort.next();
    try (ServerProcess server = start(raft)) {
      URI uri = server.awaitReady();
      try (ServerClient client = new ServerClient(uri)) {
        awaitReady(client);
        Matcher grpc = Pattern.compile(" grpc=127\\.0\\.0\\.1:(\\d+) ").matcher(server.out());
        assertTrue(grpc.find(), server.out());
        for (int port : List.of(uri.getPort(), Integer.parseInt(grpc.group(1)), raft)) {
          for (int i = 0; i < IDLE; i++) {
            idle.add(new Socket(InetAddress.getLoopbackAddress(), port));
          }
          assertEquals(201, client.put("a", VALUE).status());
        }
        for (int i = 0; i < 20; i++) { // fills several segments of the log
          assertEquals(201, client.put("a", VALUE).status());
        }
      }
      try (ServerClient newClient = new ServerClient(uri)) {
        assertEquals(200, newClient.get("/health").status());
        assertEquals(200, newClient.get("/ready").status());
      }
      assertFalse(server.out().contains("Too many open files"), server::out);
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  @Test
  void aNodeThatRunsOutOfFilesRecoversByItself() throws Exception {
    try (ServerProcess server = start(LoopbackPort.next());
        ServerClient client = new ServerClient(server.awaitReady())) {
      awaitReady(client);
      assertEquals(201, client.put("first", VALUE).status());
      limitOpenFiles(50, server);
      // The node tries again at once, and serves for a moment if it gets the number of a closed
      // file.
      Await.until(
          Duration.ofNanos(TIMEOUT_NANOS),
          "the node refuses writes, and is not ready",
          () ->
              client.put("a", VALUE).code().equals("log_stalled")
                  && client.get("/ready").code().equals("log_stalled"));
      assertEquals(
          200,
          client.get("/health").status(),
          "a restart would not help, so the node must be healthy");
      limitOpenFiles(FILES_MAX, server);
      awaitReady(client);
      assertEquals(201, client.put("b", VALUE).status());
      assertEquals(VALUE, client.get("/keys/first").text());
    }
  }
}
