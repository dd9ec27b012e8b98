package io.raftkv.system.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.ServerProcess;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the messages of starts that fail, and stops during a start or a request. */
final class StartIT {
  private static final int VALUE_BYTES = 1_000_000;
  private static final int VALUES = 40;

  @TempDir Path folder;

  private static int status(URI uri) throws InterruptedException {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client
          .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding())
          .statusCode();
    } catch (IOException notYet) {
      return 0;
    }
  }

  private static void assertRefused(ServerProcess server, String... parts)
      throws InterruptedException {
    assertEquals(1, server.exitCode());
    assertEquals(1, server.err().lines().count(), server.err());
    assertTrue(server.err().startsWith("kvstore: cannot start: "), server.err());
    for (String part : parts) {
      assertTrue(server.err().contains(part), server.err());
    }
    assertEquals("", server.out());
  }

  /** Returns the JVM's lines about the classes of a server that starts and gets one request. */
  private List<String> loadedClasses(String flag) throws Exception {
    Path loaded = folder.resolve("classes.txt");
    List<String> command =
        List.of(
            ServerProcess.javaHome().resolve("bin/java").toString(),
            "-Xlog:class+load:file=" + loaded,
            "-jar",
            ServerProcess.JAR.toString(),
            "--server.http-addr=127.0.0.1:0",
            flag,
            "--storage.data-dir=" + folder.resolve("data"));
    try (ServerProcess server = ServerProcess.run(command, Map.of("AWS_CA_BUNDLE", ""))) {
      assertEquals(404, status(server.awaitReady().resolve("/keys/k")));
      assertEquals(0, server.terminate());
    }
    List<String> lines = Files.readAllLines(loaded);
    assertTrue(lines.stream().anyMatch(line -> line.contains(".WriteGate ")));
    return lines;
  }

  @Test
  void aServerLoadsCostlyLibrariesOnlyAtTheirFirstUse() throws Exception {
    Pattern costly = Pattern.compile("\\.(ObjectMapper|DescriptorProtos|PluginVisitors) ");
    List<String> lines = loadedClasses("--server.grpc-addr=127.0.0.1:0");
    assertEquals(List.of(), lines.stream().filter(costly.asPredicate()).toList());
  }

  @Test
  void aServerLoadsNoPartThatItsSettingsLeaveOut() throws Exception {
    List<String> lines = loadedClasses("--server.enable-grpc=false");
    Pattern unused =
        Pattern.compile(
            " (io\\.grpc|software\\.amazon|org\\.apache\\.ratis|io\\.raftkv\\.(protocol|adapters\\.grpc\\.(etcd|v1)"
                + "|adapters\\.backup\\.\\w+BackupStore|application\\.shard\\.(placement|transfer)))[. ]");
    assertEquals(List.of(), lines.stream().filter(unused.asPredicate()).toList());
  }

  @Test
  void aHeapTooSmallForTheLogEndsTheStartWithOneLine() throws Exception {
    try (ServerProcess server = ServerProcess.start(folder, "--storage.disk-quota-bytes=0");
        HttpClient client = HttpClient.newHttpClient()) {
      URI uri = server.awaitReady();
      HttpRequest.BodyPublisher value =
          HttpRequest.BodyPublishers.ofByteArray(new byte[VALUE_BYTES]);
      for (int i = 0; i < VALUES; i++) {
        HttpRequest put = HttpRequest.newBuilder(uri.resolve("/keys/k" + i)).PUT(value).build();
        assertEquals(201, client.send(put, HttpResponse.BodyHandlers.discarding()).statusCode());
      }
      server.killHard();
    }
    List<String> command =
        List.of(
            ServerProcess.javaHome().resolve("bin/java").toString(),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1", // only garbage collection takes time here
            "-Xmx32m",
            "-jar",
            ServerProcess.JAR.toString(),
            "--server.http-addr=127.0.0.1:0",
            "--server.grpc-addr=127.0.0.1:0",
            "--storage.disk-quota-bytes=0",
            "--storage.data-dir=" + folder);
    try (ServerProcess server = ServerProcess.run(command, Map.of())) {
      assertRefused(
          server,
          "out of memory (",
          "the heap may grow to ",
          " MiB",
          folder.toString(),
          "KVSTORE_OPTS=-Xmx");
    }
    try (ServerProcess server = ServerProcess.start(folder)) {
      assertEquals(200, status(server.awaitReady().resolve("/keys/k" + (VALUES - 1))));
    }
  }

  @Test
  void aStopDuringTheStartEndsTheProcessNormally() throws Exception {
    Path wal = Files.createDirectories(folder.resolve("wal"));
    // Opening a named pipe waits for a reader, so this start lasts as long as the test needs.
    assertEquals(0, new ProcessBuilder("mkfifo", wal.resolve("LOCK").toString()).start().waitFor());
    int port = LoopbackPort.next();
    URI ready = URI.create("http://127.0.0.1:" + port + "/ready");
    List<String> flags =
        List.of(
            "--server.http-addr=127.0.0.1:" + port,
            "--server.grpc-addr=127.0.0.1:0",
            "--storage.data-dir=" + folder);
    try (ServerProcess server = ServerProcess.run(ServerProcess.javaHome(), flags)) {
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
      while (status(ready) != 503) {
        assertTrue(System.nanoTime() < deadline, server.out() + server.err());
      }
      long began = System.nanoTime();
      assertEquals(0, server.terminate());
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
      assertTrue(seconds < 5, "it took " + seconds + " s");
      // On a busy machine, the first requests may be logged as slow.
      List<String> log =
          server.out().lines().filter(line -> !line.contains("slow request")).toList();
      assertEquals(1, log.size(), server.out());
      assertTrue(log.getFirst().contains("\"message\":\"RaftKV stopped\""), server.out());
      assertEquals("", server.err());
    }
  }

  @Test
  void anUnusableDataFolderIsReportedWithTheReason() throws Exception {
    Path file = Files.writeString(folder.resolve("file"), "x");
    try (ServerProcess server = ServerProcess.launch(file)) {
      assertRefused(
          server,
          "the data folder " + file + " cannot be used: not a directory: " + file,
          "; move the file in its way, or choose another --storage.data-dir");
    }
  }

  @Test
  void anUnwritableAuditLogIsReportedWithTheReason() throws Exception {
    Path file = folder.resolve("missing/audit.log");
    try (ServerProcess server =
        ServerProcess.launch(folder, "--observability.audit-file=" + file)) {
      assertRefused(
          server,
          "the audit log " + file + " cannot be written: no such file or directory; ",
          "choose another --observability.audit-file, in a folder that exists");
    }
  }

  @Test
  void aUsedHttpPortIsReportedWithARemedy() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerProcess server =
            ServerProcess.run(
                ServerProcess.javaHome(),
                List.of(
                    "--server.http-addr=127.0.0.1:" + taken.getLocalPort(),
                    "--storage.data-dir=" + folder))) {
      assertRefused(
          server,
          "cannot listen on 127.0.0.1:" + taken.getLocalPort(),
          "another process listens there: stop it, or choose another --server.http-addr");
    }
  }

  @Test
  void aUsedGrpcPortIsReportedWithARemedy() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerProcess server =
            ServerProcess.run(
                ServerProcess.javaHome(),
                List.of(
                    "--server.http-addr=127.0.0.1:0",
                    "--server.grpc-addr=127.0.0.1:" + taken.getLocalPort(),
                    "--storage.data-dir=" + folder))) {
      assertRefused(
          server,
          "cannot listen on 127.0.0.1:" + taken.getLocalPort(),
          "another process listens there: stop it, or choose another --server.grpc-addr, or"
              + " disable gRPC by --server.enable-grpc=false");
    }
  }

  @Test
  void invalidPathsAreConfigurationErrors() throws Exception {
    Path nul = folder.resolve("nul.yaml");
    Files.writeString(nul, "storage:\n  data_dir: \"a\\0b\"\n");
    for (String flag : List.of("--config=", "--storage.data-dir=", "--config=" + nul)) {
      try (ServerProcess server = ServerProcess.run(ServerProcess.javaHome(), List.of(flag))) {
        assertEquals(2, server.exitCode(), flag);
        assertEquals(1, server.err().lines().count(), server.err());
        assertFalse(server.err().contains("Exception"), server.err());
      }
    }
  }

  @Test
  void theStartLineHasTheAbsolutePathOfTheDataFolder() throws Exception {
    Path here = Path.of("").toAbsolutePath();
    Path relative = here.relativize(folder.toAbsolutePath());
    try (ServerProcess server = ServerProcess.start(relative)) {
      assertTrue(server.out().contains(" data=" + here.resolve(relative) + " "), server.out());
    }
  }

  @Test
  void aStopWaitsForRequestsButNotForever() throws Exception {
    try (ServerProcess server = ServerProcess.start(folder)) {
      URI uri = server.awaitReady();
      try (Socket stuck = new Socket(uri.getHost(), uri.getPort())) {
        stuck
            .getOutputStream()
            .write(
                "PUT /keys/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 10\r\n\r\nx"
                    .getBytes(StandardCharsets.US_ASCII));
        assertEquals(200, status(uri.resolve("/ready"))); // the stuck request has arrived, too
        assertEquals(0, server.terminate());
      }
      assertTrue(server.out().contains("some requests did not end within 8s;"), server.out());
    }
  }

  @Test
  void aServerThatLogsTextNamesItsConsole() throws Exception {
    try (ServerProcess server = ServerProcess.launch(folder, "--observability.log-format=text")) {
      int port = server.awaitReady().getPort();
      assertEquals(0, server.terminate());
      assertTrue(server.out().contains("The web console is at http://"), server.out());
      assertTrue(server.out().contains(":" + port + "/ui"), server.out());
    }
  }
}
