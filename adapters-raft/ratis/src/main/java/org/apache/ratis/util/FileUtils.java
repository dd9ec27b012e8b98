package org.apache.ratis.util;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.CopyOption;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.util.function.CheckedSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file operations of Ratis. Thread-safe.
 *
 * <p>This interface replaces Ratis's interface of the same name, which never syncs a folder. After
 * a power failure, a rename, a new file or a removal may then be undone. The node could lose a vote
 * that it gave, or a segment of acknowledged writes. Here, each change of a folder's entries is on
 * disk when the method returns. The interface has only the methods that Ratis calls.
 */
public interface FileUtils {
  /** The {@link CodeInjectionForTesting} point that is called after each sync of a folder. */
  String SYNCED = "FileUtils.synced";

  /** The {@link CodeInjectionForTesting} point at which a test may wrap a file's channel. */
  String OPENED = "FileUtils.opened";

  /** The logger, which Ratis's own classes use too. */
  Logger LOG = LoggerFactory.getLogger(FileUtils.class);

  /** Tries the operation up to five times, a second apart. */
  static <T> T attempt(CheckedSupplier<T, IOException> operation, Supplier<?> name)
      throws IOException {
    try {
      return JavaUtils.attempt(operation, 5, TimeDuration.ONE_SECOND, name, LOG);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw IOUtils.toInterruptedIOException("Interrupted " + name.get(), e);
    }
  }

  /** Returns the file below the folder; fails if the path leads out of it. */
  static File resolveFullPath(File folder, String path) throws IOException {
    File file = new File(folder, path);
    if (!file.getCanonicalFile().toPath().startsWith(folder.getCanonicalFile().toPath())) {
      throw new IOException(path + " leads out of " + folder);
    }
    return file;
  }

  /** Opens a file to read. */
  static InputStream newInputStream(File file, OpenOption... options) throws IOException {
    return Files.newInputStream(file.toPath(), options);
  }

  /** Opens a file to read and write. If the file is new, its name is on disk afterwards. */
  static FileChannel newFileChannel(File file, OpenOption... options) throws IOException {
    boolean isNew = !file.exists();
    var channel = new AtomicReference<>(FileChannel.open(file.toPath(), options));
    CodeInjectionForTesting.execute(OPENED, file.toPath(), null, channel);
    if (isNew) {
      syncFolderOf(file.toPath());
    }
    return channel.get();
  }

  /**
   * Opens a file to write. The content is on disk once the stream is closed. Closing fails if a
   * write has failed, since Ratis would else rename the incomplete file over the old one.
   */
  static OutputStream newOutputStreamForceAtClose(File file, OpenOption... options)
      throws IOException {
    FileChannel channel = newFileChannel(file, options);
    OutputStream out = Channels.newOutputStream(channel);
    return new OutputStream() {
      private boolean isIncomplete;
      private boolean isClosed;

      @Override
      public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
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
        if (isClosed) {
          return;
        }
        isClosed = true;
        try (channel) {
          if (isIncomplete) {
            throw new IOException(file + " is incomplete, since a write has failed");
          }
          channel.force(true);
        }
      }
    };
  }

  /** Truncates the file to the length, in bytes. */
  static void truncateFile(File file, long length) throws IOException {
    try (FileChannel channel = newFileChannel(file, StandardOpenOption.WRITE)) {
      channel.truncate(length);
      channel.force(true);
    }
  }

  /** Creates the folder and its missing parents. */
  static void createDirectories(File folder) throws IOException {
    createDirectories(folder.toPath());
  }

  private static void createDirectories(Path folder) throws IOException {
    Path present = folder.toAbsolutePath();
    while (present != null && !Files.exists(present)) {
      present = present.getParent();
    }
    Files.createDirectories(folder);
    for (Path made = folder.toAbsolutePath();
        made != null && !made.equals(present);
        made = made.getParent()) {
      syncFolderOf(made);
    }
  }

  /** Creates the folder, and replaces a file of the same name. */
  static void createDirectoriesDeleteExistingNonDirectory(File folder) throws IOException {
    try {
      createDirectories(folder);
    } catch (FileAlreadyExistsException e) {
      delete(folder.toPath());
      createDirectories(folder);
    }
  }

  /** Renames the file, atomically if the file system can. */
  static void move(File from, File to, CopyOption... options) throws IOException {
    CopyOption[] atomic = Arrays.copyOf(options, options.length + 1);
    atomic[options.length] = StandardCopyOption.ATOMIC_MOVE;
    try {
      Files.move(from.toPath(), to.toPath(), atomic);
    } catch (AtomicMoveNotSupportedException e) {
      Files.move(from.toPath(), to.toPath(), options);
    }
    syncFolderOf(to.toPath());
    if (!to.getAbsoluteFile().getParentFile().equals(from.getAbsoluteFile().getParentFile())) {
      syncFolderOf(from.toPath());
    }
  }

  /** Adds the suffix to the file's name, and returns the renamed file. */
  static File move(File file, String suffix) throws IOException {
    File renamed = new File(file.getPath() + suffix);
    move(file, renamed);
    return renamed;
  }

  /** Moves all files of the folder, and then deletes the folder. */
  static void moveDirectory(Path from, Path to) throws IOException {
    createDirectories(to);
    Files.walkFileTree(
        from,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes)
              throws IOException {
            createDirectories(to.resolve(from.relativize(folder)));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            move(file.toFile(), to.resolve(from.relativize(file)).toFile());
            return FileVisitResult.CONTINUE;
          }
        });
    deleteFully(from.toFile());
  }

  /** Deletes the file or the empty folder. */
  static void delete(Path path) throws IOException {
    Files.delete(path);
    syncFolderOf(path);
  }

  /** Deletes the file, and returns its path. */
  static Path deleteFile(File file) throws IOException {
    delete(file.toPath());
    return file.toPath();
  }

  /** Deletes the file if it exists. */
  static void deleteIfExists(File file) throws IOException {
    if (Files.deleteIfExists(file.toPath())) {
      syncFolderOf(file.toPath());
    }
  }

  /** Deletes the file or the empty folder. Returns whether that succeeded. */
  static boolean deletePathQuietly(Path path) {
    try {
      delete(path);
      return true;
    } catch (IOException e) {
      LOG.debug("{} was not removed", path, e);
      return false;
    }
  }

  /** Deletes the file, or the folder with its contents. Deletes a link, but not its target. */
  static void deleteFully(File root) throws IOException {
    if (!Files.exists(root.toPath(), LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    Files.walkFileTree(
        root.toPath(),
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file); // needs no sync: its folder is deleted too
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path folder, IOException fault)
              throws IOException {
            if (fault != null) {
              throw fault;
            }
            Files.delete(folder);
            return FileVisitResult.CONTINUE;
          }
        });
    syncFolderOf(root.toPath());
  }

  /**
   * Passes each entry of the folder to {@code out}, or the reason for a failure to {@code failed}.
   */
  static void listDir(File folder, Consumer<Object> out, BiConsumer<String, Throwable> failed) {
    try (Stream<Path> files = Files.list(folder.toPath())) {
      files.forEach(out);
    } catch (NotDirectoryException e) {
      failed.accept(folder + " is not a folder", e);
    } catch (IOException e) {
      failed.accept(folder + " cannot be read", e);
    }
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
