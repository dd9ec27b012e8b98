package io.raftkv.benchmarks.store;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * A new folder for one benchmark, which is deleted when the benchmark ends. The system property
 * {@code raftkv.bench.dir} names its parent. The parent should be on a real disk: a sync means
 * nothing on a file system in memory.
 */
public final class WorkFolder implements AutoCloseable {
  /** The system property that names the parent of all work folders. */
  private static final String PROPERTY = "raftkv.bench.dir";

  private final Path path;

  private WorkFolder(Path path) {
    this.path = path;
  }

  public static WorkFolder create(String name) throws IOException {
    Path parent = Files.createDirectories(root());
    return new WorkFolder(Files.createTempDirectory(parent, name + "-"));
  }

  /** Returns the parent of all work folders. */
  public static Path root() {
    return Path.of(System.getProperty(PROPERTY, "target/bench"));
  }

  public Path path() {
    return path;
  }

  /**
   * Copies the files named {@code *.log} to a folder of this name, which outlasts the benchmark.
   * The system property {@code raftkv.bench.logs} names its parent.
   */
  public static void keepLogs(Path folder, String name) throws IOException {
    Path kept = Path.of(System.getProperty("raftkv.bench.logs", "target/benchmarks-logs"), name);
    Files.createDirectories(kept);
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(folder, "*.log")) {
      for (Path log : logs) {
        Files.copy(log, kept.resolve(log.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  @Override
  public void close() throws IOException {
    io.raftkv.adapters.storage.offline.restore.WorkFolder.remove(path);
  }
}
