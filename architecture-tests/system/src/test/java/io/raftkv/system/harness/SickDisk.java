package io.raftkv.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** The disk of one process, whose syncs a test can delay or fail. Needs Linux and a C compiler. */
public final class SickDisk {
  private final Path orders;

  /** Builds the library in a new folder. */
  public SickDisk(Path folder) throws IOException {
    orders = Files.createDirectories(folder.toAbsolutePath());
    String library = orders.resolve("sick-disk.so").toString();
    Shell.expect(
        "cc",
        "-Wall",
        "-Wextra",
        "-Werror",
        "-shared",
        "-fPIC",
        "-o",
        library,
        "src/test/c/sick-disk.c");
  }

  /** Returns the variables that give a process this disk. */
  public Map<String, String> environment() {
    return Map.of(
        "LD_PRELOAD", orders.resolve("sick-disk.so").toString(), "SICK_DISK", orders.toString());
  }

  public void slowDown(Duration sync) throws IOException {
    Files.createSymbolicLink(orders.resolve("delay"), Path.of(Long.toString(sync.toMillis())));
  }

  public void failNextSync() throws IOException {
    Files.createSymbolicLink(orders.resolve("glitch"), Path.of("yes"));
  }

  /** Returns whether {@link #failNextSync} has taken effect. */
  public boolean hasFailed() {
    return Files.notExists(orders.resolve("glitch"), LinkOption.NOFOLLOW_LINKS);
  }

  public void failAllSyncs() throws IOException {
    Files.createSymbolicLink(orders.resolve("broken"), Path.of("yes"));
  }

  public void repair() throws IOException {
    Files.deleteIfExists(orders.resolve("delay"));
    Files.deleteIfExists(orders.resolve("broken"));
  }
}
