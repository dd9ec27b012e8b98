package org.apache.ratis.util;

import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.FileSystems;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The hooks that {@link FileUtils} calls in place of the JDK's file operations. Thread-safe.
 *
 * <p>Ratis never syncs a folder, so a power failure may undo a rename, a new file or a removal. The
 * node could lose a vote that it gave, or a segment of acknowledged writes. Here, each change is on
 * disk when the method returns.
 */
public final class SyncedFiles {
  /** The {@link CodeInjectionForTesting} point that is called after each sync of a folder. */
  public static final String SYNCED = "SyncedFiles.synced";

  /** The {@link CodeInjectionForTesting} point at which a test may wrap a file's channel. */
  public static final String OPENED = "SyncedFiles.opened";

  private SyncedFiles() {}

  static FileChannel open(Path file, OpenOption... options) throws IOException {
    boolean isNew = !Files.exists(file);
    var channel = new AtomicReference<>(FileChannel.open(file, options));
    CodeInjectionForTesting.execute(OPENED, file, null, channel);
    if (isNew) {
      syncFolderOf(file);
    }
    return channel.get();
  }

  /** Makes the closing fail after a failed write. Ratis would rename the file over the old one. */
  static OutputStream newOutputStreamForceAtClose(Path file, OpenOption... options)
      throws IOException {
    return new FilterOutputStream(FileUtils.newOutputStreamForceAtClose(file, options)) {
      private boolean isIncomplete;

      @Override
      public void write(int b) throws IOException {
        write(new byte[] {(byte) b});
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
          out.write(bytes, offset, length);
        } catch (IOException e) {
          isIncomplete = true;
          throw e;
        }
      }

      @Override
      public void close() throws IOException {
        super.close();
        if (isIncomplete) {
          throw new IOException(file + " is incomplete, since a write has failed");
        }
      }
    };
  }

  static FileChannel truncate(FileChannel channel, long length) throws IOException {
    channel.truncate(length);
    channel.force(true);
    return channel;
  }

  static Path createDirectories(Path folder, FileAttribute<?>... attributes) throws IOException {
    Path present = folder.toAbsolutePath();
    while (present != null && !Files.exists(present)) {
      present = present.getParent();
    }
    Path result = Files.createDirectories(folder, attributes.length > 0 ? attributes : ownerOnly());
    for (Path made = folder.toAbsolutePath();
        made != null && !made.equals(present);
        made = made.getParent()) {
      syncFolderOf(made);
    }
    return result;
  }

  /** The folder above may be open to all users, and the log has all keys and values. */
  private static FileAttribute<?>[] ownerOnly() {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
        }
        : new FileAttribute<?>[0];
  }

  static Path move(Path from, Path to, CopyOption... options) throws IOException {
    Files.move(from, to, options);
    syncFolderOf(to);
    if (!to.toAbsolutePath().getParent().equals(from.toAbsolutePath().getParent())) {
      syncFolderOf(from);
    }
    return to;
  }

  static void delete(Path file) throws IOException {
    Files.delete(file);
    syncFolderOf(file);
  }

  static boolean deleteIfExists(Path file) throws IOException {
    boolean existed = Files.deleteIfExists(file);
    if (existed) {
      syncFolderOf(file);
    }
    return existed;
  }

  private static void syncFolderOf(Path file) throws IOException {
    Path folder = file.toAbsolutePath().getParent();
    if (folder != null) {
      try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
        channel.force(true);
      }
      CodeInjectionForTesting.execute(SYNCED, folder, null, file);
    }
  }
}
