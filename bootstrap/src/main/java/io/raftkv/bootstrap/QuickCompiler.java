package io.raftkv.bootstrap;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The JVM's quick compiler. Under load on few cores, it competes with the threads that wait for its
 * code, and a new server stays in the interpreter for seconds.
 */
final class QuickCompiler {
  private static final int CORES_MAX = 4;
  private static final String NICENESS = "-10";

  private QuickCompiler() {}

  /**
   * Lets the compiler go before the server's threads, on Linux and if the process may. A process of
   * its own tries that, since a filter of system calls may kill whoever does.
   */
  static void prefer() {
    if (Runtime.getRuntime().availableProcessors() <= CORES_MAX) {
      renice();
    }
  }

  private static void renice() {
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
      for (Path thread : threads) {
        if (Files.readString(thread.resolve("comm")).startsWith("C1 Compiler")) {
          var _ =
              new ProcessBuilder("renice", NICENESS, "-p", thread.getFileName().toString())
                  .redirectErrorStream(true)
                  .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                  .start();
          return;
        }
      }
    } catch (IOException _) {
      // The server works without it.
    }
  }
}
