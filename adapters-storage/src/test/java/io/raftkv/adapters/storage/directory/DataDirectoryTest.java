package io.raftkv.adapters.storage.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.member.InitialMembersFile;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.inspect.Verifier;
import io.raftkv.adapters.storage.offline.restore.StandaloneToCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DataDirectoryTest {
  @TempDir private Path data;

  @ParameterizedTest
  @CsvSource({
    "wal/LOCK, null",
    "S1.rkv V1.val values-on-disk, null",
    "S1.rkv S2.rkv wal/durable.mark, null",
    "S1.rkv S2.rkv wal.migrated-1/LOCK, null",
    "S1.rkv.tmp wal/durable.mark, null",
    "member.properties, belongs to a node of a cluster",
    "raft/01234567-0123-0123-0123-0123456789ab/current/raft-meta, put that file back",
    "S1.rkv raft/01234567-0123-0123-0123-0123456789ab.before-recovery/x, null",
    "member.properties/x, belongs to a node of a cluster",
    "last-erasure, null",
    "last-erasure snapshots/x, copy the whole folder",
    "S1.rkv S2.rkv wal/LOCK, copy the whole folder",
    "S1.rkv last-erasure, copy the whole folder",
    "V1.val, copy the whole folder",
    "S1.rkv.tmp, run raftkv restore again",
    "restoring/keys, run raftkv restore again"
  })
  void onlyANewOrRestoredFolderMayLackItsLog(String files, String expected) throws IOException {
    String zeros = "0".repeat(19);
    for (String name : files.split(" ", -1)) {
      Path file =
          data.resolve(
              name.replace("S", "snapshots/snapshot-" + zeros)
                  .replace("V", "snapshots/values-" + zeros));
      Files.createDirectories(file.resolveSibling(""));
      Files.createFile(file);
    }
    String reason = String.valueOf(refusal(data));
    assertTrue(reason.contains(expected), reason);
  }

  @Test
  void aServerDoesNotStartEmptyBelowARestoredFolder() throws IOException {
    Files.createFile(
        Files.createDirectory(data.resolve("snapshots"))
            .resolve("snapshot-%020d.rkv".formatted(1)));
    String reason = String.valueOf(refusal(data.resolve("data")));
    assertTrue(reason.contains(data + " holds restored data"), reason);
    Files.createFile(data.resolve("member.properties")); // another server's
    assertNull(refusal(data.resolve("data")));
  }

  @Test
  void theToolsRefuseSuchAFolderToo() throws IOException {
    Files.createFile(
        Files.createDirectory(data.resolve("snapshots")).resolve("snapshot-adopted.rkv.tmp"));
    String reason = "the restore of " + data + " was interrupted; run raftkv restore again";
    assertEquals(
        new ToolResult.Refused<>(reason), Verifier.of(data, DataKeys.none(), Progress.NONE));
    assertEquals(
        new ToolResult.Refused<>(reason),
        StandaloneToCluster.of(data, DataKeys.none(), Progress.NONE));
  }

  private static @Nullable String refusal(Path folder) {
    return Plan.of(DataDirectory.read(folder), Purpose.SERVE_ALONE).rejectionReason();
  }

  @Test
  void aNodeThatNeverFoundItsClusterMayStartAlone() throws IOException {
    Files.createDirectory(data.resolve("snapshots"));
    Files.createFile(data.resolve("last-erasure"));
    Files.writeString(data.resolve("security-settings"), "auth-undecided\nmembers-pending");
    assertNull(refusal(data));
  }

  @ParameterizedTest
  @CsvSource({"wal, wal", "wal, unmounted", "snapshots, snapshots", "raft, unmounted"})
  void aFolderThatCannotBeListedIsNotEmpty(String name, String target) throws IOException {
    Files.createSymbolicLink(data.resolve(name), data.resolve(target));
    Plan plan = Plan.of(DataDirectory.read(data), Purpose.SERVE_ALONE);
    assertEquals(Obstacle.DAMAGED, assertInstanceOf(Plan.Refused.class, plan).obstacle());
  }

  /** Flips each bit of the file, and cuts it at each length from the shortest. */
  private void damage(String name, int shortest, Runnable check) throws IOException {
    Path file = data.resolve(name);
    byte[] sound = Files.readAllBytes(file);
    for (int bit = 0; bit < 8 * sound.length; bit++) {
      byte[] flipped = sound.clone();
      flipped[bit / 8] ^= (byte) (1 << (bit % 8));
      Files.write(file, flipped);
      check.run();
    }
    for (int length = shortest; length < sound.length; length++) {
      Files.write(file, Arrays.copyOf(sound, length));
      check.run();
    }
  }

  @Test
  void aDamagedConversionNeverNamesOtherMembers() throws IOException {
    ConversionMark mark =
        new ConversionMark(8, "f", Map.of("a", "a:1", "b", "b:1"), "o", true, EtcdPeers.NONE);
    mark.write(data);
    assertEquals(mark, DataDirectory.read(data).mark());
    damage(
        "etcd-conversion.properties",
        0,
        () -> {
          DataDirectory found = DataDirectory.read(data);
          assertTrue(found.damage() != null || found.mark().equals(mark), found::toString);
        });
  }

  @Test
  void damageNeverDropsASecuritySetting() throws IOException {
    List<String> lines = List.of("auth.enabled", "tls.enabled");
    MarkerFile.write(data, "security-settings", "", String.join("\n", lines));
    assertEquals(lines, DataDirectory.read(data).securityLines());
    // Release 1.1.0 leaves an empty file in an open store.
    damage(
        "security-settings",
        1,
        () -> {
          DataDirectory found = DataDirectory.read(data);
          assertTrue(
              found.damage() != null || found.securityLines().containsAll(lines), found::toString);
        });
  }

  @Test
  void damageNeverChangesTheInitialMembersOfAShard() throws IOException {
    Map<String, String> members = Map.of("a", "a:1", "b", "b:1");
    InitialMembersFile.write(data, members);
    assertEquals(members, InitialMembersFile.of(data));
    assertEquals(
        members,
        Files.readAllLines(data.resolve("first-members")).stream()
            .map(line -> line.split("=", 2))
            .collect(Collectors.toMap(one -> one[0], one -> one[1], (_, later) -> later)),
        "as earlier releases read it");
    damage(
        "first-members",
        0,
        () -> {
          try {
            assertEquals(members, InitialMembersFile.of(data));
          } catch (UncheckedIOException e) {
            assertTrue(e.toString().contains("is damaged"), e::toString);
          }
        });
  }
}
