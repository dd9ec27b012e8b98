package io.raftkv.bootstrap.tools.init;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.offline.restore.WorkFolder;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A writer of files that only their owner can read. Each new file or folder appears as a whole,
 * also after a kill or a power cut, and replaces another only on request. One process writes at a
 * time.
 */
final class PrivateFolder implements AutoCloseable {
  private static final String LOCK = ".init-lock";
  private static final String UNFINISHED = ".init-unfinished";
  private static final FileAttribute<?> FILE_MODE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private final Path work;
  private final FileChannel lock;

  /** Creates the folder if it is missing, and waits until no other process writes there. */
  PrivateFolder(Path folder) throws IOException {
    var _ = NioFolder.at(folder);
    work = folder.resolve(UNFINISHED);
    lock =
        FileChannel.open(
            folder.resolve(LOCK),
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
            FILE_MODE);
    var _ = lock.lock();
    WorkFolder.remove(work);
  }

  /** Returns whether the folder is missing, or holds nothing but what a killed writer has left. */
  static boolean isUnused(Path folder) throws IOException {
    return List.of(LOCK, UNFINISHED, UNFINISHED + "/").containsAll(DataDirectory.namesIn(folder));
  }

  void addFile(Path target, String text) throws IOException {
    write(work, text);
    publish(target);
  }

  void replaceFile(Path target, String text) throws IOException {
    write(work, text);
    publish(target, StandardCopyOption.ATOMIC_MOVE);
  }

  void addFolder(Path target, Map<String, String> files) throws IOException {
    NioFolder folder = NioFolder.at(work);
    for (Map.Entry<String, String> file : files.entrySet()) {
      write(work.resolve(file.getKey()), file.getValue());
    }
    folder.sync();
    publish(target);
  }

  private void publish(Path target, CopyOption... options) throws IOException {
    NioFolder parent = NioFolder.at(target.resolveSibling(""));
    Files.move(work, target, options);
    parent.sync();
  }

  private static void write(Path file, String text) throws IOException {
    NioFolder.sync(Files.writeString(Files.createFile(file, FILE_MODE), text));
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
