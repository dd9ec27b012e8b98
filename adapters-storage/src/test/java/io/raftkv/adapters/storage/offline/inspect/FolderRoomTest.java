package io.raftkv.adapters.storage.offline.inspect;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.offline.restore.Restorer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FolderRoomTest {
  @TempDir Path folder;

  private DataDirectory with(String... files) throws IOException {
    Path data = Files.createTempDirectory(folder, "data");
    for (String file : files) {
      Files.createDirectories(data.resolve(file + "/..").normalize());
      Files.createFile(data.resolve(file));
    }
    return DataDirectory.read(data);
  }

  @Test
  void folderIsNewUntilAServerHasRunWithIt() throws IOException {
    assertTrue(
        with("lost+found/1", "wal/LOCK", "snapshots/snapshot-00000000000000000001.rkv").isNew());
    assertFalse(with("wal/wal-00000000000000000001.log").isNew());
    assertFalse(with("wal/durable.mark").isNew());
    assertFalse(with("member.properties").isNew());
    assertFalse(with("member.properties.recovered-1").isNew());
    assertFalse(with("wal.migrated-20260101T000000Z/LOCK").isNew());
  }

  @Test
  void aMissingFolderHasRoomAndTheMarkOfAnEarlierReleaseLeavesItEmpty() throws IOException {
    Path data = folder.resolve("a/b");
    assertTrue(FolderRoom.bytes(DataDirectory.read(data), folder) > 0);
    assertFalse(Files.exists(data));
    NioFolder.mark(data.resolve("values-on-disk"));

    assertNull(Restorer.rejectionReason(data));
  }
}
