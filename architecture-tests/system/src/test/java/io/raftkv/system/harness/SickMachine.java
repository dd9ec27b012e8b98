package io.raftkv.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** The disk and the wall clock of one process, which a test can make sick. Needs Linux and cc. */
public final class SickMachine {
  private final Path orders;

  /** Builds the library in a new folder. */
  public SickMachine(Path folder) throws IOException {
    orders = Files.createDirectories(folder.toAbsolutePath());
    String library = orders.resolve("sick-machine.so").toString();
    Shell.expect(
        "cc",
        "-std=gnu23",
        "-Wall",
        "-Wextra",
        "-Werror",
        "-shared",
        "-fPIC",
        "-o",
        library,
        "src/test/c/sick-machine.c",
        "-ldl");
  }

  /** Returns the variables that put a process on this machine. */
  public Map<String, String> environment() {
    return Map.of(
        "LD_PRELOAD",
        orders.resolve("sick-machine.so").toString(),
        "SICK_MACHINE",
        orders.toString());
  }

  public void slowDown(Duration sync) throws IOException {
    Files.createSymbolicLink(orders.resolve("delay"), Path.of(Long.toString(sync.toMillis())));
  }

  public void failNextSync() throws IOException {
    Files.createSymbolicLink(orders.resolve("glitch"), Path.of("/"));
  }

  /** Lets the next sync of a Raft log's open segment fail. Other files may be synced before it. */
  public void failNextLogSync() throws IOException {
    Files.createSymbolicLink(orders.resolve("glitch"), Path.of("log_inprogress_"));
  }

  /** Returns whether {@link #failNextSync} has taken effect. */
  public boolean hasFailed() {
    return Files.notExists(orders.resolve("glitch"), LinkOption.NOFOLLOW_LINKS);
  }

  /** Lets the next sync of a Raft log fail, and all later syncs wait for the repair. */
  public void hangAfterFailedSync() throws IOException {
    Files.createSymbolicLink(orders.resolve("hang"), Path.of("yes"));
    failNextLogSync(); // which releases the waiting syncs
  }

  /** Lets the syncs of all files with this part in their path wait for the repair. */
  public void hangSyncsOf(String part) throws IOException {
    Files.createSymbolicLink(orders.resolve("stuck"), Path.of(part));
  }

  public void failAllSyncs() throws IOException {
    Files.createSymbolicLink(orders.resolve("broken"), Path.of("yes"));
  }

  public void setClockAhead(Duration error) throws IOException {
    Files.createSymbolicLink(orders.resolve("ahead"), Path.of(Long.toString(error.toSeconds())));
  }

  public void repair() throws IOException {
    Files.deleteIfExists(orders.resolve("ahead"));
    Files.deleteIfExists(orders.resolve("hang"));
    Files.deleteIfExists(orders.resolve("stuck"));
    Files.deleteIfExists(orders.resolve("delay"));
    Files.deleteIfExists(orders.resolve("broken"));
  }
}
