package io.raftkv.bootstrap.debug;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A private folder for the files that the JVM can write only to a disk. Closing deletes it. */
record ScratchFolder(Path path) implements AutoCloseable {
  /** The free space that the files need at most. */
  static final long BYTES = 32L << 20;

  static boolean fitsIn(Path parent) {
    return Files.isWritable(parent) && parent.toFile().getUsableSpace() >= BYTES;
  }

  static ScratchFolder in(Path parent) throws IOException {
    return new ScratchFolder(Files.createTempDirectory(parent.toAbsolutePath(), "raftkv-debug-"));
  }

  @Override
  public void close() throws IOException {
    try (var files = Files.newDirectoryStream(path)) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
    Files.delete(path);
  }
}
