package io.raftkv.client.cli.command.data;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.EmptyStore;
import io.raftkv.client.cli.transport.Tls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests of inputs that give their bytes only once, or change. A second opening would block. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class PipeInputTest {
  private static final String LINE = "{\"key\":\"a\",\"value\":\"1\"}\n";

  @TempDir private Path folder;

  private static Ended cli(CannedServer server, String input, String... arguments) {
    return Ended.of(
        new ByteArrayInputStream(bytes(input)),
        Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()),
        arguments);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static void write(Path file, byte[] content) {
    try {
      Files.write(file, content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path emptyPipe() throws Exception {
    Path pipe = folder.resolve("pipe");
    assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
    return pipe;
  }

  private Path pipeOf(byte[] content) throws Exception {
    Path pipe = emptyPipe();
    var _ = Thread.ofPlatform().daemon().start(() -> write(pipe, content));
    return pipe;
  }

  @Test
  void importsAllKeysOfAPipe() throws Exception {
    Path pipe = pipeOf(bytes(LINE.repeat(5_001)));
    try (CannedServer server = EmptyStore.serve()) {
      assertEquals(
          new Ended(0, "Imported 5001 keys from '" + pipe + "'\n", ""),
          cli(server, "", "import", pipe.toString()));
      assertEquals(6, server.writes().size());
    }
  }

  @Test
  void checksAllOfTheStandardInputBeforeItWrites() throws IOException {
    try (CannedServer server = EmptyStore.serve()) {
      Ended bad = cli(server, LINE.repeat(600) + "{", "import", "-");
      assertTrue(bad.err().startsWith("Error: line 601 of -: not valid JSON"), bad.err());
      assertEquals(List.of(), server.requests());
      assertEquals(
          new Ended(0, "Imported 2 keys from '-'\n", ""),
          cli(server, LINE.repeat(3), "import", "--skip", "1", "-"));
      assertEquals(1, server.writes().size());
    }
  }

  @Test
  void aFileThatShrinksDuringTheImportIsNoSuccess() throws IOException {
    // Lines of 32 bytes end where the reader's buffer does, so no line is cut.
    String line = "{\"key\":\"a\",\"value\":\"123456789\"}\n";
    Path file = Files.writeString(folder.resolve("keys"), line.repeat(20_000));
    try (CannedServer server =
        CannedServer.responding(
            request -> {
              if (request.startsWith("POST")) {
                write(file, new byte[0]);
              }
              return EmptyStore.respond(request);
            })) {
      Ended ended = cli(server, "", "import", file.toString());
      assertEquals(CliException.REFUSED, ended.code(), ended.toString());
      assertTrue(ended.err().contains("changed during the import, from 20000 to"), ended.err());
    }
  }

  @Test
  void readsASnapshotOfEtcdFromAPipe() throws Exception {
    InputStream packed = PipeInputTest.class.getResourceAsStream("/snapshots/etcd-3.6.db.gz");
    try (InputStream in = new GZIPInputStream(Objects.requireNonNull(packed));
        CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      Path pipe = pipeOf(in.readAllBytes());
      assertEquals(
          new Ended(0, "'" + pipe + "' is sound: 253 keys would be imported\n", ""),
          cli(server, "", "import", "--dry-run", "--from-etcd-snapshot", pipe.toString()));
    }
  }

  @Test
  void aKeyFromAPipeServesEachConnection() throws Exception {
    Path pipe = pipeOf(bytes("key"));
    assertArrayEquals(bytes("key"), Tls.read("--key", pipe));
    assertArrayEquals(bytes("key"), Tls.read("--key", pipe));
  }

  @Test
  void aBackupDoesNotReplaceAPipe() throws Exception {
    Path pipe = emptyPipe();
    try (CannedServer server = EmptyStore.serve()) {
      Ended ended = cli(server, "", "backup", "--force", pipe.toString());
      assertTrue(ended.err().contains("is a pipe or a device"), ended.err());
    }
    assertFalse(Files.isRegularFile(pipe));
  }
}
