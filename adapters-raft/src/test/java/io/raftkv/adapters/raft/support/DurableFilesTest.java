package io.raftkv.adapters.raft.support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs({OS.LINUX, OS.MAC})
final class DurableFilesTest {
  @TempDir Path path;

  private static String permissions(Path folder) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(folder));
  }

  @Test
  void onlyNewFoldersAreClosedToOtherUsers() throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
    DurableFiles.createPrivateFolder(path.resolve("a/raft"));
    DurableFiles.createPrivateFolder(path);
    assertEquals("rwxr-xr-x", permissions(path));
    assertEquals("rwx------", permissions(path.resolve("a")));
    assertEquals("rwx------", permissions(path.resolve("a/raft")));
  }
}
