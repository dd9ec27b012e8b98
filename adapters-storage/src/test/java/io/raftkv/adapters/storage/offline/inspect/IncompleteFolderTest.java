package io.raftkv.adapters.storage.offline.inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.restore.StandaloneToCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IncompleteFolderTest {
  @TempDir private Path data;

  @ParameterizedTest
  @CsvSource({
    "wal/LOCK, null",
    "S1.rkv V1.val values-on-disk, null",
    "S1.rkv S2.rkv wal/durable.mark, null",
    "S1.rkv S2.rkv wal.migrated-1/LOCK, null",
    "S1.rkv.tmp member.properties, null",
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
    String reason =
        String.valueOf(IncompleteFolder.rejectionReason(data, files.contains("last-erasure")));
    assertTrue(reason.contains(expected), reason);
  }

  @Test
  void aServerDoesNotStartEmptyBelowARestoredFolder() throws IOException {
    Files.createFile(
        Files.createDirectory(data.resolve("snapshots"))
            .resolve("snapshot-%020d.rkv".formatted(1)));
    String reason = String.valueOf(IncompleteFolder.rejectionReason(data.resolve("data"), false));
    assertTrue(reason.contains(data + " holds restored data"), reason);
    Files.createFile(data.resolve("member.properties")); // another server's
    assertNull(IncompleteFolder.rejectionReason(data.resolve("data"), false));
  }

  @Test
  void theToolsRefuseSuchAFolderToo() throws IOException {
    Files.createFile(
        Files.createDirectory(data.resolve("snapshots")).resolve("snapshot-adopted.rkv.tmp"));
    String reason = "the restore of " + data + " was interrupted; run raftkv restore again";
    assertEquals(
        new Verifier.Result.Unusable(reason), Verifier.of(data, DataKeys.none(), Progress.NONE));
    assertEquals(
        new StandaloneToCluster.Result.Refused(reason),
        StandaloneToCluster.of(data, DataKeys.none(), Progress.NONE));
  }
}
