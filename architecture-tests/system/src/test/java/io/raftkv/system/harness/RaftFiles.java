package io.raftkv.system.harness;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Damages, copies and removes the files of a stopped node. */
public final class RaftFiles {
  private RaftFiles() {}

  /** Returns the segment to which the Raft log appends, if the node has one yet. */
  public static Optional<Path> openSegment(Path raftFolder) {
    return named(raftFolder, "log_inprogress_.*").stream().max(Comparator.naturalOrder());
  }

  /**
   * Flips a bit in the last byte of the log that is not zero. This byte belongs to the checksum of
   * the last entry.
   */
  public static void damageLastEntry(Path raftFolder) throws IOException {
    Path segment = openSegment(raftFolder).orElseThrow();
    try (FileChannel channel =
        FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
      int last = bytes.limit() - 1;
      while (bytes.get(last) == 0) {
        last--;
      }
      channel.write(ByteBuffer.wrap(new byte[] {(byte) (bytes.get(last) ^ 4)}), last);
    }
  }

  /** Returns the files below a folder whose names match, even while the folder changes. */
  public static List<Path> named(Path path, String pattern) {
    File[] children = path.toFile().listFiles();
    if (children == null) {
      return path.toFile().getName().matches(pattern) ? List.of(path) : List.of();
    }
    return Stream.of(children)
        .sorted()
        .flatMap(child -> named(child.toPath(), pattern).stream())
        .toList();
  }

  /** Flips a bit in the byte at this offset. */
  public static void flipBit(Path file, int offset) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[offset] ^= 4;
    Files.write(file, bytes);
  }

  /** Copies a folder with its content and the times of its files. */
  public static void copy(Path from, Path to) throws IOException {
    Files.walkFileTree(
        from,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes)
              throws IOException {
            Files.createDirectories(to.resolve(from.relativize(folder)));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            return FileVisitResult.CONTINUE;
          }
        });
  }

  /** Deletes a folder with its content. */
  public static void remove(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
