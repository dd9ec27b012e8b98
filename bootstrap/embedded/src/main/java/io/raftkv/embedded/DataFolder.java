package io.raftkv.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * The folder with the files of all embedded nodes.
 *
 * @param temporary whether the folder is deleted at the end
 */
record DataFolder(Path path, boolean temporary) {
  /** The file system in memory of Linux. */
  private static final Path MEMORY = Path.of("/dev/shm");

  /** The least room in memory that is used. A container has 64 MiB there by default. */
  private static final long ROOM_BYTES = 512L << 20;

  private static final String PREFIX = "raftkv-embedded-";

  /** Creates a temporary folder, in memory if the system has room for files there. */
  static DataFolder inMemory() throws IOException {
    boolean fits = Files.isWritable(MEMORY) && MEMORY.toFile().getUsableSpace() >= ROOM_BYTES;
    return new DataFolder(
        fits ? Files.createTempDirectory(MEMORY, PREFIX) : Files.createTempDirectory(PREFIX), true);
  }

  /** Returns the folder at the path, which is created if it is missing, and never deleted. */
  static DataFolder at(Path path) throws IOException {
    return new DataFolder(Files.createDirectories(path.toAbsolutePath()), false);
  }

  /**
   * Returns the address at which the other nodes reach the node. A cluster's data name its members
   * by these addresses, so each later start in this folder gets the same ones.
   */
  String raftAddress(String node) throws IOException {
    Path file = path.resolve(node + ".address");
    if (!Files.exists(file)) {
      Files.writeString(file, FreePorts.next());
    }
    return Files.readString(file).strip();
  }

  /** Deletes the folder if it is temporary. No node may run. */
  void release() throws IOException {
    if (temporary && Files.exists(path)) {
      try (Stream<Path> files = Files.walk(path)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
