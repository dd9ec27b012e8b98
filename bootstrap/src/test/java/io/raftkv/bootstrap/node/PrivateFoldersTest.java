package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PrivateFoldersTest {
  @TempDir private Path data;

  @ParameterizedTest
  @CsvSource({
    "wal, rwxr-xr-x, rwx------",
    "wal.migrated-2027, rwxr-xr-x, rwx------",
    "snapshots, rwx--x--x, rwx------",
    "shards, rwxrwxrwx, rwx------",
    "0b3e1391-5c1e-4d20-9a78-7be02c915abc, rwxr-xr-x, rwx------",
    "0b3e1391-5c1e-4d20-9a78-7be02c915abc.before-recovery, rwxr-xr-x, rwx------",
    "snapshots, rwxr-x---, rwxr-x---",
    "photos, rwxr-xr-x, rwxr-xr-x",
    "., rwxr-xr-x, rwxr-xr-x"
  })
  void onlyFoldersWithDataThatAreOpenToAllAreClosed(String name, String before, String after)
      throws IOException {
    Path folder = Files.createDirectories(data.resolve(name));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString(before));

    PrivateFolders.closeIn(data);

    assertEquals(after, PosixFilePermissions.toString(Files.getPosixFilePermissions(folder)));
  }
}
