package io.raftkv.adapters.storage.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Runs on the file system of the machine. */
final class NioFolderTest {
  @TempDir Path path;

  /** Returns whether another process can take the lock. */
  private boolean canOtherProcessLock() throws Exception {
    Path source = path.resolve("Try.java");
    Files.writeString(
        source,
        """
        import java.nio.channels.FileChannel;
        import java.nio.file.*;
        class Try {
          public static void main(String[] args) throws Exception {
            try (var lock = FileChannel.open(Path.of(args[0]), StandardOpenOption.WRITE)) {
              System.exit(lock.tryLock() == null ? 3 : 0);
            }
          }
        }
        """);
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                source.toString(),
                path.resolve("LOCK").toString())
            .inheritIO()
            .start();
    assertTrue(other.waitFor(60, TimeUnit.SECONDS));
    assertTrue(other.exitValue() == 0 || other.exitValue() == 3, "the other process failed");
    return other.exitValue() == 0;
  }

  @Test
  void secondLockAttemptDoesNotReleaseTheLock() throws Exception {
    NioFolder folder = NioFolder.at(path);
    try (Closeable held = folder.tryLock("LOCK")) {
      assertNotNull(held);
      assertNull(NioFolder.at(path).tryLock("LOCK"));
      assertNull(NioFolder.at(path).tryShare("LOCK"));
      assertFalse(canOtherProcessLock());
    }
    assertTrue(canOtherProcessLock());
    try (Closeable again = folder.tryLock("LOCK")) {
      assertNotNull(again);
    }
  }

  @Test
  void exceptionsNameTheFile() throws IOException {
    Files.createDirectory(path.resolve("folder"));
    NioFolder folder = NioFolder.at(path);
    try (DiskFile file = folder.openToRead("folder")) {
      assertNames("folder", () -> file.read(ByteBuffer.allocate(1), 0));
    }
    assertNames("missing", () -> folder.open("missing"));
    assertNames("missing", () -> folder.rename("missing", "other"));
  }

  private void assertNames(String name, Executable operation) {
    IOException error = assertThrows(IOException.class, operation);
    assertTrue(String.valueOf(error.getMessage()).contains(path.resolve(name).toString()));
  }

  /** The file system of /proc reports no free space, just as a full disk does. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void missingFileIsNotReportedAsAFullDisk() {
    assertThrows(
        NoSuchFileException.class, () -> NioFolder.existing(Path.of("/proc")).open("missing"));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void fullDiskIsReportedAsNoSpace() throws IOException {
    try (DiskFile full = NioFolder.existing(Path.of("/dev")).open("full")) {
      NoSpaceException error =
          assertThrows(NoSpaceException.class, () -> full.write(ByteBuffer.allocate(1), 0));
      assertTrue(String.valueOf(error.getMessage()).startsWith("/dev/full: "));
    }
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void newFoldersAreClosedToOtherUsers() throws IOException {
    Path old = Files.createDirectory(path.resolve("old"));
    Files.setPosixFilePermissions(old, PosixFilePermissions.fromString("rwxr-xr-x"));
    var _ = NioFolder.at(old.resolve("data/wal"));
    var _ = NioFolder.at(old);
    assertEquals("rwxr-xr-x", permissions(old));
    assertEquals("rwx------", permissions(old.resolve("data")));
    assertEquals("rwx------", permissions(old.resolve("data/wal")));
  }

  private static String permissions(Path folder) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(folder));
  }

  @Test
  void usableBytesArePositive() throws IOException {
    assertTrue(NioFolder.at(path).usableBytes() > 0);
  }
}
