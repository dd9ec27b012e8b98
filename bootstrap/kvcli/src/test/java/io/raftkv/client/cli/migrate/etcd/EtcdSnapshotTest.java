package io.raftkv.client.cli.migrate.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.client.cli.transport.CannedServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests of the import from files of {@code etcdctl snapshot save}. Three versions of etcd have
 * written the same history: 300 keys, of which 51 were deleted and 100 written again, a compaction,
 * a large value, a key with a lease and a key that is not text.
 */
final class EtcdSnapshotTest {
  private static final PrintStream NOWHERE = new PrintStream(new ByteArrayOutputStream());
  private static final int HASH_BYTES = 32;

  private final CliContext cli =
      new CliContext(
          new ByteArrayInputStream(new byte[0]),
          NOWHERE,
          NOWHERE,
          _ -> null,
          Map.of(),
          () -> false);

  @TempDir private Path folder;
  private Path file;

  @BeforeEach
  void name() {
    file = folder.resolve("snapshot.db");
  }

  static byte[] saved(String version) throws IOException {
    InputStream packed =
        EtcdSnapshotTest.class.getResourceAsStream("/snapshots/etcd-" + version + ".db.gz");
    try (InputStream in = new GZIPInputStream(Objects.requireNonNull(packed))) {
      return in.readAllBytes();
    }
  }

  private static Map<String, KeyState> content(EtcdSnapshot snapshot, String prefix) {
    Map<String, KeyState> found = new TreeMap<>();
    snapshot.scan(prefix, 0).forEachRemaining(key -> found.put(key.key().toStringUtf8(), key));
    return found;
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5", "3.6"})
  void readsTheLatestVersionOfEachKey(String version) throws IOException {
    Files.write(file, saved(version));
    try (EtcdSnapshot snapshot = EtcdSnapshot.open(cli, file)) {
      assertEquals(10, snapshot.scan("", 0).revision());
      Map<String, KeyState> found = content(snapshot, "");
      assertEquals(253, found.size());
      assertEquals("newest", text(found, "k/000"));
      assertEquals("value 099", text(found, "k/099"));
      assertEquals("old", text(found, "k/298"));
      assertEquals("x".repeat(20_000), text(found, "big"));
      assertEquals(17, key(found, "leased").lease());
      assertEquals(600, snapshot.timeToLive(17));
      assertEquals(ByteString.copyFrom(new byte[] {-1, 0}), key(found, "\ufffd\0").key());
      assertEquals(249, content(snapshot, "k/").size());
    }
  }

  private static KeyState key(Map<String, KeyState> found, String name) {
    return Objects.requireNonNull(found.get(name), name);
  }

  private static String text(Map<String, KeyState> found, String name) {
    return Objects.requireNonNull(key(found, name).value()).toStringUtf8();
  }

  @Test
  void importsAFile() throws IOException {
    Files.write(file, saved("3.6"));
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      Map<String, String> address = Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port());
      String[] command = {"import", "--from-etcd-snapshot", file.toString(), "--prefix", "leas"};
      assertEquals(
          new Ended(
              0,
              "Copied 1 keys of " + file + " as of revision 10\nLeases copied with them: 1\n",
              ""),
          Ended.of(address, command));
      assertTrue(server.requests().contains("POST /admin/revision {\"above\":10}"));
      assertTrue(
          server
              .requests()
              .contains(
                  "POST /batch {\"operations\":[{\"op\":\"put\",\"key\":\"leased\",\"value\":\"1\","
                      + "\"lease\":\"0000000000000011\"}]}"));
      int before = server.writes().size();
      assertEquals(
          new Ended(0, "'" + file + "' is sound: 253 keys would be imported\n", ""),
          Ended.of(address, "import", "--dry-run", "--from-etcd-snapshot", file.toString()));
      assertEquals(before, server.writes().size());
    }
  }

  private void assertRefused(byte[] content, String reason) throws IOException {
    Files.write(file, content);
    CliException error = assertThrows(CliException.class, () -> EtcdSnapshot.open(cli, file));
    assertEquals(CliException.USAGE, error.exitCode());
    assertTrue(error.text().startsWith(file + " cannot be imported: " + reason), error.text());
  }

  @Test
  void explainsBadFiles() throws IOException {
    byte[] whole = saved("3.6");
    assertRefused(new byte[0], "it is too short");
    assertRefused(
        "no database".repeat(1_000).getBytes(StandardCharsets.UTF_8),
        "it is not a database of etcd");
    assertRefused(Arrays.copyOf(whole, whole.length - HASH_BYTES), "it has no checksum at its end");
    assertRefused(Arrays.copyOf(whole, whole.length - 5_000), "it is damaged or was cut off");
    whole[whole.length / 2] ^= 1;
    assertRefused(whole, "it is damaged or was cut off, because its checksum is wrong");
  }

  @Test
  void refusesADatabaseWithoutTheBucketsOfEtcd() throws IOException {
    String whole = new String(saved("3.6"), StandardCharsets.ISO_8859_1);
    byte[] other = whole.replace("lease", "leash").getBytes(StandardCharsets.ISO_8859_1);
    assertRefused(new EtcdSnapshotFuzzTest(folder).repair(other), "it lacks the bucket lease");
  }
}
