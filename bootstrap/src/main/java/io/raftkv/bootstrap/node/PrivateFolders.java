package io.raftkv.bootstrap.node;

import static java.nio.file.attribute.PosixFilePermission.OTHERS_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;

import io.raftkv.bootstrap.problem.IoReason;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Set;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Keeps the other users of the machine out of the folders with data. Those may be open after a
 * copy, or because somebody has created them beforehand.
 *
 * <p>The data folder itself keeps its mode. It has no keys in its own files, and may be a mount
 * point or a home folder. A mode that admits only a group stays too, since somebody has chosen it.
 */
final class PrivateFolders {
  private static final Logger LOG = LogManager.getLogger(PrivateFolders.class);

  /** The names of the folders with data, also once they are set aside. Ratis's name is a UUID. */
  private static final String WITH_DATA =
      "{wal,wal.migrated-*,snapshots,keyring,shards,lost-writes,????????-????-????-????-????????????*}";

  private static final Set<PosixFilePermission> OF_OTHERS =
      Set.of(OTHERS_READ, OTHERS_WRITE, OTHERS_EXECUTE);

  private PrivateFolders() {}

  /** Closes the open folders within a data folder or the folder of a Raft log. Blocks. */
  static void closeIn(Path parent) {
    if (!FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
        || !Files.isDirectory(parent)) {
      return;
    }
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(parent, WITH_DATA)) {
      folders.forEach(PrivateFolders::close);
    } catch (IOException e) {
      warn(parent, e);
    }
  }

  private static void close(Path folder) {
    try {
      if (Files.isDirectory(folder)
          && !Collections.disjoint(Files.getPosixFilePermissions(folder), OF_OTHERS)) {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
        LOG.info("{} was open to all users of this machine, and now has the mode 0700", folder);
      }
    } catch (IOException e) {
      warn(folder, e);
    }
  }

  /** Some volumes of containers have one fixed owner and mode, so this is no reason to refuse. */
  private static void warn(Path folder, IOException e) {
    LOG.warn(
        "other users of this machine may read {}: {}; give it to the server's user",
        folder,
        IoReason.of(e));
  }
}
