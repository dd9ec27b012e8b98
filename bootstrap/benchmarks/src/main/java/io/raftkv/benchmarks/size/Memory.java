package io.raftkv.benchmarks.size;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The memory of a process, as Linux counts it.
 *
 * @param residentBytes all resident memory
 * @param anonymousBytes the resident memory without mapped files, which the system can reclaim
 */
public record Memory(long residentBytes, long anonymousBytes) {
  private static final int KIB = 1024;

  /** Reads the memory of a running process. */
  public static Memory of(long pid) throws IOException {
    List<String> status = Files.readAllLines(Path.of("/proc/" + pid + "/status"));
    return new Memory(field(status, "VmRSS:"), field(status, "RssAnon:"));
  }

  private static long field(List<String> status, String name) {
    return status.stream()
        .filter(line -> line.startsWith(name))
        .mapToLong(line -> KIB * Long.parseLong(line.replaceAll("\\D", "")))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no " + name + " in the process's status"));
  }
}
