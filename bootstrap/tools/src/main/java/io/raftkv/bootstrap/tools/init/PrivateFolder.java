package io.raftkv.bootstrap.tools.init;

import io.raftkv.adapters.storage.offline.restore.WorkFolder;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A writer of files that only their owner can read. Each new file or folder appears as a whole,
 * also after a kill or a power cut, and never replaces another. One process writes at a time.
 */
final class PrivateFolder implements AutoCloseable {
  private static final String LOCK = ".init-lock";
  private static final String UNFINISHED = ".init-unfinished";
  private static final FileAttribute<?> FILE_MODE = mode("rw-------");
  private static final FileAttribute<?> FOLDER_MODE = mode("rwx------");

  private final Path work;
  private final FileChannel lock;

  /** Creates the folder if it is missing, and waits until no other process writes there. */
  PrivateFolder(Path folder) throws IOException {
    Files.createDirectories(folder, FOLDER_MODE);
    work = folder.resolve(UNFINISHED);
    lock =
        FileChannel.open(
            folder.resolve(LOCK),
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
            FILE_MODE);
    var _ = lock.lock();
    if (Files.exists(work, LinkOption.NOFOLLOW_LINKS)) {
      WorkFolder.remove(work);
    }
  }

  /** Returns whether the folder is missing, or holds nothing but what a killed writer has left. */
  static boolean isUnused(Path folder) throws IOException {
    return List.of(folder.resolve(LOCK), folder.resolve(UNFINISHED)).containsAll(list(folder));
  }

  /** Returns the entries of a folder in order; none if it is missing. */
  static List<Path> list(Path folder) throws IOException {
    if (Files.notExists(folder)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.sorted().toList();
    }
  }

  void addFile(Path target, String text) throws IOException {
    write(work, text);
    publish(target);
  }

  void addFolder(Path target, Map<String, String> files) throws IOException {
    Files.createDirectory(work, FOLDER_MODE);
    for (Map.Entry<String, String> file : files.entrySet()) {
      write(work.resolve(file.getKey()), file.getValue());
    }
    sync(work);
    publish(target);
  }

  private void publish(Path target) throws IOException {
    Path parent = target.toAbsolutePath().resolveSibling("");
    Files.createDirectories(parent, FOLDER_MODE);
    Files.move(work, target);
    sync(parent);
  }

  private static void write(Path file, String text) throws IOException {
    sync(Files.writeString(Files.createFile(file, FILE_MODE), text));
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  private static FileAttribute<?> mode(String permissions) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
