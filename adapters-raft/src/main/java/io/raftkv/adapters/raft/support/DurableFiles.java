package io.raftkv.adapters.raft.support;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/** Creates folders, and renames and syncs files so that they survive a loss of power. */
public final class DurableFiles {
  private DurableFiles() {}

  /**
   * Creates the folder and its parents for their owner alone. Existing ones keep their permissions.
   */
  public static void createPrivateFolder(Path folder) throws IOException {
    if (FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
      Files.createDirectories(
          folder,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } else {
      Files.createDirectories(folder);
    }
  }

  /**
   * Renames a file or folder atomically, and then syncs the folder of its new name. The caller
   * syncs the content first.
   */
  public static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    sync(Objects.requireNonNull(to.toAbsolutePath().getParent(), "a file has a folder"));
  }

  /** Writes a file to disk; of a folder, the names but not the content of its files. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Replaces or creates a file. After a power cut it has its old or its new text. */
  public static void replace(Path file, String text) throws IOException {
    Path aside = file.resolveSibling(file.getFileName() + ".tmp");
    sync(Files.writeString(aside, text));
    rename(aside, file);
  }
}
