package io.raftkv.bootstrap.backup;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.adapters.backup.BackupLocation;
import io.raftkv.adapters.backup.S3Access;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ArchiveSourcesTest {
  @Test
  void aFolderThatDoesNotExistYetHasNoOtherSite(@TempDir Path folder) throws IOException {
    BackupLocation missing = new BackupLocation.Folder(folder.resolve("west"));
    assertNull(
        ArchiveSources.open(missing, S3Access.of("", "", Optional.empty()), null, null, false)
            .report(1));
  }
}
