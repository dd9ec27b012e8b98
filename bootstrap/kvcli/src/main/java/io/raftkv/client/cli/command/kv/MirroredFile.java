package io.raftkv.client.cli.command.kv;

import io.raftkv.client.cli.io.AtomicFile;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The file in which {@code watch --to-file} keeps the value of a key. Readers see the old content
 * or the new one, also after a power cut. The file keeps its mode, owner and group.
 */
final class MirroredFile {
  private static final int LINKS_MAX = 40;

  private final Path file;
  private final @Nullable Set<PosixFilePermission> mode;

  /**
   * Checks the file, which need not exist.
   *
   * @param mode the octal mode of each written file; null keeps the mode, and gives a new file 600
   * @throws CliException if the file cannot be replaced, or the mode is invalid
   */
  MirroredFile(Path file, @Nullable String mode) {
    this.file = file;
    this.mode = mode == null ? null : permissions(mode);
    AtomicFile.requireRegular(file);
    try {
      Files.delete(temporaryFile(target()));
    } catch (IOException e) {
      throw error("written", e);
    }
  }

  private static Set<PosixFilePermission> permissions(String mode) {
    if (!mode.matches("0?[0-7]{3}")) {
      throw new CliException(
          CliException.USAGE, "--mode must be octal digits such as 644, not \"" + mode + "\"");
    }
    int bits = Integer.parseInt(mode, 8);
    Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
    int bit = 1 << 8;
    for (PosixFilePermission permission : PosixFilePermission.values()) { // in the order of ls -l
      if ((bits & bit) != 0) {
        permissions.add(permission);
      }
      bit >>= 1;
    }
    return permissions;
  }

  Path path() {
    return file;
  }

  /** Returns the file behind all symbolic links, so that the links stay. */
  private Path target() throws IOException {
    Path target = file.toAbsolutePath();
    for (int links = 0; Files.isSymbolicLink(target); links++) {
      if (links == LINKS_MAX) {
        throw new IOException("too many levels of symbolic links");
      }
      target = target.resolveSibling(Files.readSymbolicLink(target));
    }
    return target;
  }

  /** Creates a hidden file beside the target, which patterns such as {@code conf.d/*} leave out. */
  private static Path temporaryFile(Path target) throws IOException {
    return Files.createTempFile(target.resolveSibling("."), ".kvcli-", ".tmp");
  }

  /**
   * Replaces the content. Returns false if the file has this content and mode already.
   *
   * @throws CliException if the file cannot be written; it is unchanged then
   */
  boolean write(byte[] content) {
    try {
      Path target = target();
      PosixFileAttributes old =
          Files.exists(target) ? Files.readAttributes(target, PosixFileAttributes.class) : null;
      if (old != null
          && (mode == null || mode.equals(old.permissions()))
          && old.size() == content.length
          && Arrays.equals(Files.readAllBytes(target), content)) {
        return false;
      }
      Path temporary = temporaryFile(target);
      try {
        fill(temporary, content, old);
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(temporary);
      }
      AtomicFile.syncFolderOf(target);
      return true;
    } catch (IOException e) {
      throw error("written", e);
    }
  }

  private void fill(Path temporary, byte[] content, @Nullable PosixFileAttributes old)
      throws IOException {
    try (FileChannel out =
        FileChannel.open(temporary, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
      for (ByteBuffer bytes = ByteBuffer.wrap(content); bytes.hasRemaining(); ) {
        out.write(bytes);
      }
      PosixFileAttributeView attributes =
          Files.getFileAttributeView(
              temporary, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
      if (old != null) {
        try {
          attributes.setGroup(old.group());
          attributes.setOwner(old.owner());
        } catch (IOException e) {
          throw new IOException("its owner and group cannot be kept: " + FileErrors.reason(e), e);
        }
      }
      if (mode != null) {
        attributes.setPermissions(mode);
      } else if (old != null) {
        attributes.setPermissions(old.permissions());
      }
      out.force(true);
    }
  }

  /** Removes the file. Returns false if there is none. */
  boolean remove() {
    try {
      Path target = target();
      boolean existed = Files.deleteIfExists(target);
      AtomicFile.syncFolderOf(target);
      return existed;
    } catch (IOException e) {
      throw error("removed", e);
    }
  }

  private CliException error(String verb, IOException cause) {
    return new CliException(
        CliException.USAGE, file + " could not be " + verb + ": " + FileErrors.reason(cause));
  }
}
