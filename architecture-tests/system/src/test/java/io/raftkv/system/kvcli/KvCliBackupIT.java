package io.raftkv.system.kvcli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.backup.SavedState;
import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.KvCliProcess;
import io.raftkv.system.harness.KvCliProcess.Ended;
import io.raftkv.system.harness.ToolRun;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Snapshots and backups by kvcli. A backup's file gets its name once it is complete; a failed
 * backup leaves no file.
 */
final class KvCliBackupIT {
  @TempDir Path folder;
  private Path file;
  private Path part;

  @BeforeEach
  void names() throws IOException {
    Path backups = Files.createDirectory(folder.resolve("backups"));
    file = backups.resolve("monday.rkv");
    part = backups.resolve("monday.rkv.part");
  }

  private Ended cli(String server, String... arguments) throws Exception {
    return KvCliProcess.run(folder, Map.of("RAFTKV_SERVER", server), "", arguments);
  }

  private SavedState savedState(String dataFolder) throws IOException {
    return SavedState.of(Files.readAllBytes(file), folder.resolve(dataFolder));
  }

  @Test
  void aBackupHoldsTheWholeState() throws Exception {
    try (InProcessServer server = InProcessServer.start(folder.resolve("data"))) {
      String address = server.awaitReady().getAuthority();
      assertEquals(0, cli(address, "put", "a", "one").code());
      assertEquals(0, cli(address, "put", "b", "two").code());
      Ended taken = cli(address, "snapshot");
      String name = "snapshot-00000000000000000002.rkv";
      assertEquals(new Ended(0, "Snapshot created: " + name + "\n", ""), taken);
      assertEquals(
          "{\"snapshot\":\"" + name + "\",\"message\":\"snapshot created successfully\"}\n",
          cli(address, "--json", "snapshot").out());

      Ended backup = cli(address, "backup", file.toString());
      assertEquals(
          new Ended(
              0, "Backed up revision 2 to '" + file + "' (" + Files.size(file) + " bytes)\n", ""),
          backup);
      assertFalse(Files.exists(part));
      assertEquals(Map.of("a", "one", "b", "two"), savedState("check").values());
      Ended usage = cli(address, "du", "b", "--json", "--from", file.toString());
      assertTrue(usage.out().startsWith("{\"total\":{\"keys\":1,\"bytes\":4}"), usage::toString);

      byte[] before = Files.readAllBytes(file);
      assertEquals(0, cli(address, "put", "a", "other").code());
      Ended refused = cli(address, "backup", file.toString());
      assertEquals(2, refused.code());
      assertTrue(refused.err().contains("exists; name another file"), refused.err());
      assertEquals(-1, java.util.Arrays.mismatch(before, Files.readAllBytes(file)));
      Files.writeString(part, "left by a broken run".repeat(1000));
      Ended replaced = cli(address, "--json", "backup", "--force", file.toString());
      assertEquals(
          "{\"file\":\""
              + file
              + "\",\"size\":"
              + Files.size(file)
              + ",\"revision\":3,\"status\":\"success\"}\n",
          replaced.out());
      assertEquals(Map.of("a", "other", "b", "two"), savedState("again").values());
      assertEquals(3, savedState("once more").revision());
      assertFalse(Files.exists(part));
    }
  }

  @Test
  void theBackupOfAnEncryptedServerIsEncryptedAndCanBeRestored() throws Exception {
    String key =
        "--encryption.key=file:" + Files.writeString(folder.resolve("keys"), "ab".repeat(32));
    String value = "SECRET".repeat(10_000); // several chunks
    try (InProcessServer server = InProcessServer.start(folder.resolve("data"), key)) {
      String address = server.awaitReady().getAuthority();
      assertEquals(0, cli(address, "put", "a", value).code());
      assertEquals(0, cli(address, "backup", "--plain", file.toString()).code());
      assertEquals(Map.of("a", value), savedState("plain").values());
      Ended backup = cli(address, "backup", "--force", file.toString());
      assertTrue(backup.out().contains("--encryption.key"), backup::toString);
    }
    assertFalse(Files.readString(file, StandardCharsets.ISO_8859_1).contains("SECRET"));
    Path restored = folder.resolve("restored");
    ToolRun.of("restore", "--from=" + file, "--data-dir=" + restored).assertFailed("master key");
    ToolRun.of("restore", "--from=" + file, "--data-dir=" + restored, key).assertSucceeded();
    try (InProcessServer server = InProcessServer.start(restored, key)) {
      assertEquals(value + "\n", cli(server.awaitReady().getAuthority(), "get", "a").out());
    }
  }

  @Test
  void aFileThatCannotBeWrittenIsRefusedBeforeAnyRequest() throws Exception {
    Ended inFolder = cli("127.0.0.1:1", "backup", folder.toString());
    assertEquals(2, inFolder.code());
    assertTrue(inFolder.err().contains("is a folder"), inFolder.err());
    Ended nowhere = cli("127.0.0.1:1", "backup", folder.resolve("no/such/file").toString());
    assertEquals(2, nowhere.code());
    assertTrue(
        nowhere.err().contains("could not be written: there is no such file or folder"),
        nowhere.err());
    try (FileChannel other =
            FileChannel.open(part, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock held = other.lock()) {
      assertTrue(held.isValid());
      Ended second = cli("127.0.0.1:1", "backup", file.toString());
      assertEquals(2, second.code());
      assertTrue(second.err().contains("is under way"), second.err());
      assertTrue(Files.exists(part));
    }
  }

  @Test
  void anUnreachableServerLeavesNoFile() throws Exception {
    Ended down = cli("127.0.0.1:1", "backup", file.toString());
    assertEquals(3, down.code());
    assertTrue(down.err().contains("could not reach"), down.err());
    assertNoFile();
  }

  private void assertNoFile() {
    assertFalse(Files.exists(file));
    assertFalse(Files.exists(part));
  }

  /**
   * Runs a backup against a fake server that sends this response and nothing else.
   *
   * @param closes whether the server closes the connection after the response
   */
  private Ended backUpFrom(String response, boolean closes, String timeout) throws Exception {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      listener.setSoTimeout(30_000); // in case the client ends without a connection
      CompletableFuture<Socket> accepted =
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  Socket socket = listener.accept();
                  OutputStream out = socket.getOutputStream();
                  var _ = socket.getInputStream().read(new byte[8192]);
                  out.write(response.getBytes(StandardCharsets.US_ASCII));
                  out.flush();
                  if (closes) {
                    socket.close();
                  }
                  return socket;
                } catch (IOException e) {
                  throw new IllegalStateException(e);
                }
              });
      String server = "127.0.0.1:" + listener.getLocalPort();
      Ended ended = cli(server, "--timeout", timeout, "backup", file.toString());
      accepted.join().close();
      return ended;
    }
  }

  private static String head(int length) {
    return "HTTP/1.1 200 OK\r\nX-Raft-Revision: 7\r\nContent-Length: " + length + "\r\n\r\n";
  }

  @Test
  void anIncompleteBackupIsDeleted() throws Exception {
    Ended ended = backUpFrom(head(1000) + "x".repeat(999), true, "20s");
    assertEquals(3, ended.code(), ended.err());
    assertTrue(ended.err().contains("was lost"), ended.err());
    assertNoFile();
  }

  @Test
  void aSilentServerIsGivenUp() throws Exception {
    Ended ended = backUpFrom(head(1000) + "x".repeat(500), false, "1s");
    assertEquals(3, ended.code(), ended.err());
    assertTrue(ended.err().contains("sent nothing for 1000 ms"), ended.err());
    assertNoFile();
  }

  @Test
  void anAnswerThatIsNoBackupIsNotKept() throws Exception {
    Ended page = backUpFrom("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello", true, "2s");
    assertEquals(3, page.code(), page.err());
    assertTrue(page.err().contains("is not a RaftKV server"), page.err());
    assertNoFile();
    String refusal = "{\"error\":\"the disk is full\",\"code\":\"disk_full\"}";
    Ended full =
        backUpFrom(
            "HTTP/1.1 503 No\r\nContent-Type: application/json\r\nX-Request-ID: 1\r\nContent-Length: "
                + refusal.length()
                + "\r\n\r\n"
                + refusal,
            false,
            "20s");
    assertEquals(new Ended(1, "", "Error: the disk is full\n"), full);
    assertNoFile();
  }
}
