package io.raftkv.adapters.backup;

import io.raftkv.application.port.backup.BackupStore;
import java.io.BufferedOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores backups in an existing folder. A missing folder is not created: if its disk is not
 * mounted, the backups would fill another disk. Links and everything else but plain files are
 * ignored.
 */
final class FolderBackupStore implements BackupStore {
  private static final String UNFINISHED = ".part";

  /** The age of abandoned unfinished files. No backup takes this long to write. */
  private static final Duration ABANDONED = Duration.ofDays(1);

  private final Path folder;
  private final @Nullable FolderBackupStore parent;

  FolderBackupStore(Path folder) {
    this(folder, null);
  }

  private FolderBackupStore(Path folder, @Nullable FolderBackupStore parent) {
    this.parent = parent;
    this.folder = folder;
  }

  @Override
  public String describe() {
    return folder.toString();
  }

  @Override
  public List<Stored> list() throws IOException {
    List<Stored> found = new ArrayList<>();
    if (isUncreated()) {
      return found;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
      for (Path entry : entries) {
        String name = entry.getFileName().toString();
        try {
          BasicFileAttributes file = attributes(entry);
          if (file.isRegularFile() && !name.endsWith(UNFINISHED)) {
            found.add(new Stored(name, file.size()));
          }
        } catch (NoSuchFileException removedMeanwhile) {
          // Another node may delete old backups at the same time.
        }
      }
    }
    return found;
  }

  @Override
  public BackupStore folder(String name) {
    return new FolderBackupStore(folder.resolve(name), this);
  }

  @Override
  public List<String> names(String after) throws IOException {
    if (isUncreated()) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(folder)) {
      return entries
          .map(entry -> entry.getFileName().toString())
          .filter(name -> name.compareTo(after) > 0 && !name.endsWith(UNFINISHED))
          .sorted()
          .toList();
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  /**
   * Returns whether this is an inner folder that does not exist yet, while the outermost one does.
   */
  private boolean isUncreated() {
    return parent != null
        && Files.notExists(folder)
        && (Files.isDirectory(parent.folder) || parent.isUncreated());
  }

  private void create() throws IOException {
    if (parent != null && isUncreated()) {
      parent.create();
      Files.createDirectories(folder);
      parent.syncFolder();
    }
  }

  private static BasicFileAttributes attributes(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
  }

  @Override
  public void write(String name, Content content) throws IOException {
    if (parent == null) {
      removeAbandoned();
    }
    create();
    Path part = at(name + UNFINISHED);
    Files.deleteIfExists(part); // deletes a link itself, never its target
    try {
      try (FileChannel file =
              FileChannel.open(
                  part,
                  Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                  ownerOnly());
          OutputStream out = new BufferedOutputStream(Channels.newOutputStream(file), 1 << 16)) {
        content.writeTo(out);
        out.flush();
        file.force(true);
      }
      Files.move(part, at(name), StandardCopyOption.ATOMIC_MOVE);
      syncFolder();
    } finally {
      Files.deleteIfExists(part);
    }
  }

  /** Returns attributes that let only the owner read a new file: backups hold password hashes. */
  private static FileAttribute<?>[] ownerOnly() {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
        }
        : new FileAttribute<?>[0];
  }

  private void syncFolder() throws IOException {
    try (FileChannel entries = FileChannel.open(folder, StandardOpenOption.READ)) {
      entries.force(true);
    }
  }

  private void removeAbandoned() throws IOException {
    Instant before = Instant.now().minus(ABANDONED);
    try (DirectoryStream<Path> parts =
        Files.newDirectoryStream(folder, "raftkv-*.rkv*" + UNFINISHED)) {
      for (Path part : parts) {
        if (attributes(part).lastModifiedTime().toInstant().isBefore(before)) {
          Files.deleteIfExists(part);
        }
      }
    }
  }

  @Override
  public InputStream read(String name) throws IOException {
    Path file = at(name);
    // Check the type before opening: opening a named pipe could block forever.
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new FileNotFoundException(file + " is no file");
    }
    return Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS);
  }

  @Override
  public void remove(String name) throws IOException {
    Path entry = at(name);
    if (parent != null && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
      try (DirectoryStream<Path> parts = Files.newDirectoryStream(entry, "*" + UNFINISHED)) {
        for (Path part : parts) {
          Files.deleteIfExists(part);
        }
      }
    }
    try {
      Files.deleteIfExists(entry);
    } catch (DirectoryNotEmptyException e) {
      // Files that others have put there stay, and so does their folder.
    }
  }

  /** Returns the path of a file directly in the folder; other names are refused. */
  private Path at(String name) throws IOException {
    Path file = folder.resolve(name);
    if (name.isEmpty() || name.equals(".") || name.equals("..") || name.contains("/")) {
      throw new FileNotFoundException(name + " is no name of a file in " + folder);
    }
    return file;
  }
}
