package io.raftkv.bootstrap.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the tools on encrypted data that real servers have written: a standalone server and a node
 * with a shard, both killed after a rotation, and a backup. These data are never replaced, because
 * they stand for the disks of users. Each store has the keys {@code before}, {@code moved/one} and
 * {@code after}, the last one only in the log.
 */
final class EncryptedToolsTest {
  private static final Path KEPT = Path.of("src/test/resources/encrypted/0.2.0.zip");
  private static final String VALUE = "top-secret";

  @TempDir Path folder;
  private Path standalone;
  private Path sharded;
  private Path backup;
  private String key;

  @BeforeEach
  void unpack() throws IOException {
    try (InputStream in = Files.newInputStream(KEPT);
        ZipInputStream zip = new ZipInputStream(in)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
    standalone = folder.resolve("standalone");
    sharded = folder.resolve("sharded");
    backup = folder.resolve("backup.rkv.enc");
    key = "--encryption.key=file:" + folder.resolve("keys");
  }

  private static Ended run(Object... arguments) {
    return Ended.of(
        new byte[0], Arrays.stream(arguments).map(String::valueOf).toArray(String[]::new));
  }

  private static String output(Object... arguments) {
    Ended ended = run(arguments);
    assertEquals(0, ended.code(), ended::toString);
    return ended.out();
  }

  private static void assertRefused(String pattern, Ended ended) {
    assertEquals(1, ended.code(), ended::toString);
    assertTrue(ended.err().matches("raftkv \\w+: " + pattern + "\n"), ended::toString);
  }

  private static List<Path> files(Path tree) throws IOException {
    try (Stream<Path> files = Files.walk(tree)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private static boolean isReadable(Path tree) throws IOException {
    for (Path file : files(tree)) {
      if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(VALUE)) {
        return true;
      }
    }
    return false;
  }

  @Test
  void foldersAndFilesAreReadWithTheKey() throws IOException {
    assertFalse(isReadable(folder));
    for (Path data : List.of(standalone, sharded)) {
      String report = output("verify", "--data-dir", data, key);
      assertTrue(report.startsWith("encrypted with the master key local:"), report);
      Path snapshot = files(data.resolve("snapshots")).getLast();
      assertTrue(output("dump", "--from", snapshot, "--values", key).contains(VALUE));
    }
    assertTrue(output("dump", "--data-dir", standalone, key).contains("\"after\""));
    Path segment = standalone.resolve("wal/wal-00000000000000000001.log");
    assertTrue(output("dump", "--from", segment, key).contains("\"after\""));
    assertTrue(output("dump", "--from", backup, "--values", key).contains(VALUE));
    assertTrue(output("export", "--from", backup, key).contains(VALUE));
    long keys = output("export", "--from", backup, key).lines().count();
    assertTrue(
        output("du", "--from", backup, key).startsWith("{\"total\":{\"keys\":" + keys + ","));
  }

  @Test
  void everyToolNamesTheMissingKey() throws IOException {
    Path other = Files.writeString(folder.resolve("other"), "ab".repeat(32));
    String needs = ".* is encrypted with the master key local:[0-9a-f]{16}, ";
    for (List<Object> command :
        List.<List<Object>>of(
            List.of("verify", "--data-dir", sharded),
            List.of("dump", "--data-dir", standalone),
            List.of("dump", "--from", backup),
            List.of("export", "--from", backup),
            List.of("du", "--from", backup),
            List.of("drill", "--from", backup),
            List.of("restore", "--from", backup, "--data-dir", folder.resolve("new")),
            List.of("migrate", standalone),
            List.of("recover", "--force-new-cluster", sharded))) {
      assertRefused(needs + "and no key was given; it is not damaged.*", run(command.toArray()));
      Stream<Object> wrong = Stream.of("--encryption.key=file:" + other);
      assertRefused(
          needs + "which is not in file:.*; it is not damaged.*",
          run(Stream.concat(command.stream(), wrong).toArray()));
    }
    assertFalse(Files.exists(folder.resolve("new")));
  }

  @Test
  void aSnapshotAwayFromItsKeyringSaysSo() throws IOException {
    Path copy = Files.copy(files(standalone.resolve("snapshots")).getLast(), folder.resolve("s"));
    assertRefused(
        ".* is encrypted with the data key [0-9a-f]{16}, which is in no keyring here;.*",
        run("restore", "--from", copy, "--dry-run", key));
  }

  @Test
  void aRestoreEncryptsUnlessItIsToldNotTo() throws IOException {
    Path encrypted = folder.resolve("encrypted");
    assertTrue(
        output("restore", "--from", backup, "--data-dir", encrypted, key)
            .contains("The folder is encrypted"));
    assertFalse(isReadable(encrypted));
    assertTrue(output("verify", "--data-dir", encrypted, key).endsWith("sound\n"));
    Path plain = folder.resolve("plain");
    output("restore", "--from", backup, "--data-dir", plain, key, "--encryption.enabled=false");
    assertTrue(isReadable(plain));
    assertTrue(output("verify", "--data-dir", plain).endsWith("sound\n"));
    Path again = folder.resolve("again");
    output(
        "restore", "--from", files(plain.resolve("snapshots")).getLast(), "--data-dir", again, key);
    assertFalse(isReadable(again));
  }

  @Test
  void aRefusedRestoreLeavesNoKeyring() throws IOException {
    Path plain = folder.resolve("plain");
    output("restore", "--from", backup, "--data-dir", plain, key, "--encryption.enabled=false");
    byte[] bytes = Files.readAllBytes(files(plain.resolve("snapshots")).getLast());
    Path cut = Files.write(folder.resolve("cut.rkv"), Arrays.copyOf(bytes, bytes.length - 1));
    assertRefused(
        ".* is not a whole snapshot.*",
        run("restore", "--from", cut, "--data-dir", folder.resolve("new"), key));
    assertEquals(List.of(), files(folder.resolve("new/keyring")));
  }

  @Test
  void aDamagedBackupIsNotTakenForAWrongKey() throws IOException {
    byte[] bytes = Files.readAllBytes(backup);
    bytes[bytes.length - 20] ^= 1;
    Files.write(backup, bytes);
    assertRefused(
        ".*at offset \\d+: an encrypted chunk was changed or cut short.*",
        run("restore", "--from", backup, "--data-dir", folder.resolve("new"), key));
  }

  @Test
  void whatTheToolsWriteStaysEncrypted() throws IOException {
    assertTrue(output("migrate", standalone, key).startsWith("3 keys "));
    Path rescued = folder.resolve("rescued");
    assertTrue(output("recover", "--to-backup", rescued, sharded, key).contains("Wrote 3 keys"));
    Path restored = folder.resolve("restored");
    output(
        "restore",
        "--from",
        rescued,
        "--data-dir",
        restored,
        "--node-id=n1",
        "--initial-cluster=n1=127.0.0.1:7001",
        key);
    output("verify", "--data-dir", restored, key);
    assertFalse(isReadable(folder));
    assertEquals(3, output("export", "--from", rescued, key).lines().count());
  }

  @Test
  void verifyReportsADamagedCopyOfTheKeyring() throws IOException {
    Files.writeString(standalone.resolve("keyring/data-keys"), "junk");
    assertRefused(
        ".*data-keys is corrupt.*; a start writes it again from the other file",
        run("verify", "--data-dir", standalone, key));
  }
}
