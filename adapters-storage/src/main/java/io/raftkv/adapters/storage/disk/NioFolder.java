package io.raftkv.adapters.storage.disk;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.errno.SystemErrors;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A folder of the machine's file system. */
public final class NioFolder implements Folder {
  /**
   * The files that this process has locked. When a process closes <em>any</em> channel to a file,
   * the system releases all its locks on that file. So a locked file must not even be opened again.
   */
  private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

  /** The permissions of new folders; empty if the system has no such permissions. */
  private static final FileAttribute<?>[] OWNER_ONLY =
      FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
          ? new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
          }
          : new FileAttribute<?>[0];

  static {
    SystemErrors.load();
  }

  private final Path path;
  private final DataKeys keys;

  private NioFolder(Path path, DataKeys keys) {
    this.path = path;
    this.keys = keys;
  }

  /**
   * Returns the folder at the path. Creates the folder and its parents if they are missing. Only
   * the owner can use the created folders; the permissions of existing ones stay.
   */
  public static NioFolder at(Path path) throws IOException {
    return at(path, DataKeys.none());
  }

  /** Works as {@link #at(Path)}, for a folder whose files have these keys. */
  public static NioFolder at(Path path, DataKeys keys) throws IOException {
    Path present = nearestExisting(path);
    Files.createDirectories(path, OWNER_ONLY);
    // The name of a new folder must be as durable as the files in it.
    for (Path made = path.toAbsolutePath();
        made != null && !made.equals(present);
        made = made.getParent()) {
      sync(made.getParent());
    }
    return new NioFolder(path, keys);
  }

  /** Returns the absolute path, or the folder above it in which it would be created. */
  public static Path nearestExisting(Path path) {
    Path parent = path.toAbsolutePath().getParent();
    return parent == null || Files.exists(path) ? path.toAbsolutePath() : nearestExisting(parent);
  }

  /** Returns the folder at the path, which must exist. Creates nothing. */
  public static NioFolder existing(Path path) {
    return existing(path, DataKeys.none());
  }

  /** Works as {@link #existing(Path)}, for a folder whose files have these keys. */
  public static NioFolder existing(Path path, DataKeys keys) {
    return new NioFolder(path, keys);
  }

  /** Creates an empty file and its folder, durably, unless the file exists. */
  public static void mark(Path file) throws IOException {
    NioFolder folder = at(file.resolveSibling(""));
    if (!Files.exists(file)) {
      try (DiskFile mark = folder.create(String.valueOf(file.getFileName()))) {
        mark.sync();
      }
    }
    folder.sync();
  }

  /** Moves a file or folder within its file system, atomically and durably. */
  public static void move(Path from, Path to) throws IOException {
    NioFolder target = at(to.resolveSibling(""));
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    target.sync();
    sync(from.toAbsolutePath().getParent());
  }

  @Override
  public DataKeys keys() {
    return keys;
  }

  @Override
  public List<String> list() throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files
          .filter(Files::isRegularFile)
          .map(file -> file.getFileName().toString())
          .sorted()
          .toList();
    } catch (UncheckedIOException e) {
      throw translated(new IOException(e.getMessage(), e), path);
    }
  }

  @Override
  public DiskFile create(String name) throws IOException {
    return open(
        name, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return open(name, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  @Override
  public DiskFile openToRead(String name) throws IOException {
    return open(name, StandardOpenOption.READ);
  }

  private DiskFile open(String name, OpenOption... options) throws IOException {
    Path file = path.resolve(name);
    try {
      return new NioFile(FileChannel.open(file, options), file);
    } catch (IOException e) {
      throw translated(e, file);
    }
  }

  @Override
  public void rename(String from, String to) throws IOException {
    try {
      Files.move(
          path.resolve(from),
          path.resolve(to),
          StandardCopyOption.ATOMIC_MOVE,
          StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw translated(e, path.resolve(from));
    }
  }

  @Override
  public void delete(String name) throws IOException {
    try {
      Files.deleteIfExists(path.resolve(name));
    } catch (IOException e) {
      throw translated(e, path.resolve(name));
    }
  }

  @Override
  public void sync() throws IOException {
    sync(path);
  }

  /** Writes the names in a folder to disk. Does nothing for null, the parent of a root. */
  public static void sync(@Nullable Path folder) throws IOException {
    if (folder == null) {
      return;
    }
    try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public long usableBytes() throws IOException {
    return usableBytes(path);
  }

  @Override
  public @Nullable Object identity(String name) throws IOException {
    try {
      Object key = Files.readAttributes(path.resolve(name), BasicFileAttributes.class).fileKey();
      return key == null ? name : key;
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  /** Avoids {@link Files#getFileStore}, which finds no mount point in a chroot. */
  private static long usableBytes(Path folder) throws IOException {
    long bytes = folder.toFile().getUsableSpace();
    boolean hasFailed = bytes == 0 && folder.toFile().getTotalSpace() == 0;
    return hasFailed ? Files.getFileStore(folder).getUsableSpace() : bytes; // to learn the cause
  }

  @Override
  public @Nullable Closeable tryLock(String name) throws IOException {
    Path file = path.toRealPath().resolve(name);
    if (!LOCKED.add(file)) {
      return null;
    }
    FileChannel lock = null;
    try {
      lock =
          lockOrClose(
              FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE), false);
    } finally {
      if (lock == null) {
        LOCKED.remove(file);
      }
    }
    FileChannel held = lock;
    return held == null
        ? null
        : () -> {
          try {
            held.close();
          } finally {
            LOCKED.remove(file);
          }
        };
  }

  @Override
  public @Nullable Closeable tryShare(String name) throws IOException {
    try {
      Path file = path.toRealPath().resolve(name);
      return LOCKED.contains(file)
          ? null
          : lockOrClose(FileChannel.open(file, StandardOpenOption.READ), true);
    } catch (NoSuchFileException nobodyEverLockedIt) {
      return () -> {};
    }
  }

  private static @Nullable FileChannel lockOrClose(FileChannel channel, boolean shared)
      throws IOException {
    boolean acquired = false;
    try {
      acquired = channel.tryLock(0, Long.MAX_VALUE, shared) != null;
    } catch (OverlappingFileLockException e) {
      acquired = false; // this process holds the lock
    } finally {
      if (!acquired) {
        channel.close();
      }
    }
    return acquired ? channel : null;
  }

  @Override
  public String describe(String name) {
    return path.resolve(name).toString();
  }

  /**
   * Returns a {@link NoSpaceException} if the disk is full. Otherwise returns the exception, with
   * the file's name in its message: the messages of channels lack it.
   */
  private static IOException translated(IOException e, Path file) {
    String message = SystemErrors.inEnglish(e.getMessage());
    String named = message.contains(file.toString()) ? message : file + ": " + message;
    if (message.contains("No space left on device")
        || message.contains("Disk quota exceeded")
        || (isUnclassified(e) && !message.contains("Input/output error") && isDiskFull(file))) {
      return new NoSpaceException(named);
    }
    return e instanceof FileSystemException || e instanceof ClosedChannelException
        ? e
        : new IOException(named, e);
  }

  /** Returns whether the exception's type says nothing about the cause. */
  private static boolean isUnclassified(IOException e) {
    return e.getClass() == IOException.class || e.getClass() == FileSystemException.class;
  }

  /**
   * Returns whether the disk is full, for a message that {@link SystemErrors} could not translate.
   */
  private static boolean isDiskFull(Path file) {
    try {
      Path folder = file.toAbsolutePath().getParent();
      return folder != null && usableBytes(folder) == 0;
    } catch (IOException unknown) {
      return false;
    }
  }

  private record NioFile(FileChannel channel, Path file) implements DiskFile {
    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void write(ByteBuffer bytes, long position) throws IOException {
      long at = position;
      try {
        while (bytes.hasRemaining()) {
          at += channel.write(bytes, at);
        }
      } catch (IOException e) {
        throw translated(e, file);
      }
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      int total = 0;
      try {
        while (into.hasRemaining()) {
          int count = channel.read(into, position + total);
          if (count < 0) {
            break;
          }
          total += count;
        }
      } catch (IOException e) {
        throw translated(e, file);
      }
      return total;
    }

    @Override
    public void truncate(long size) throws IOException {
      try {
        channel.truncate(size);
      } catch (IOException e) {
        throw translated(e, file);
      }
    }

    @Override
    public void sync() throws IOException {
      try {
        channel.force(false);
      } catch (IOException e) {
        throw translated(e, file);
      }
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
