package io.raftkv.system.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests where a server without storage settings keeps its large values. */
final class DefaultStorageIT {
  private static final String VALUE = "v".repeat(900_000);
  private static final String HEAP = "-Xmx96m";

  /** The number of values that outgrow the heap. */
  private static final int KEYS = 130;

  @TempDir Path folder;

  private static ServerProcess run(String... arguments) throws IOException {
    List<String> command = Distribution.server(HEAP, "-XX:+ExitOnOutOfMemoryError");
    command.addAll(List.of(arguments));
    return ServerProcess.run(command, Map.of());
  }

  private ServerProcess serve(String name) throws IOException {
    return run(
        "--server.http-addr=127.0.0.1:0",
        "--server.grpc-addr=127.0.0.1:0",
        "--storage.data-dir=" + folder.resolve(name));
  }

  private static void tool(String... arguments) throws Exception {
    try (ServerProcess tool = run(arguments)) {
      assertEquals(0, tool.exitCode(), tool.out() + tool.err());
    }
  }

  @Test
  void folderThatHadAllValuesInTheHeapMovesToTheDiskWithItsHistory() throws Exception {
    try (ServerProcess server =
            ServerProcess.start(folder.resolve("data"), "--storage.disk-quota-bytes=0");
        ServerClient client = new ServerClient(server.awaitReady())) {
      assertEquals(201, client.put("k", VALUE).status());
      assertEquals(201, client.put("other", "v").status());
      assertTrue(client.call("DELETE", "/keys/k", "").status() < 300);
      server.killHard();
    }
    try (ServerProcess server = serve("data");
        ServerClient client = new ServerClient(server.awaitReady())) {
      assertTrue(server.out().contains(" values=disk "), server.out());
      assertTrue(client.get("/keys/k?revision=1").text().equals(VALUE));
    }
  }

  @Test
  void newStoreOutgrowsTheHeapAndSoDoesItsBackup() throws Exception {
    try (ServerProcess server = serve("data")) {
      var _ = server.awaitReady();
      server.killHard(); // before any snapshot or value file
    }
    Path backup = folder.resolve("backup.rkv");
    try (ServerProcess server = serve("data");
        ServerClient client = new ServerClient(server.awaitReady())) {
      for (int i = 0; i < KEYS; i++) {
        assertEquals(201, client.put("k" + i, VALUE).status());
      }
      Files.write(backup, client.download("/admin/backup"));
    }
    tool("drill", "--from=" + backup, "--work-dir=" + folder);
    tool("restore", "--from=" + backup, "--data-dir=" + folder.resolve("restored"));
    try (ServerProcess server = serve("restored");
        ServerClient client = new ServerClient(server.awaitReady())) {
      assertTrue(client.get("/keys/k0").text().equals(VALUE));
      assertEquals(201, client.put("more", VALUE).status());
    }
  }
}
