package io.raftkv.benchmarks.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs programs to their end. */
public final class Program {
  private Program() {}

  /**
   * Runs a program and returns its output, with its error output.
   *
   * @throws IllegalStateException if the program fails; the message holds its output
   */
  public static String output(List<String> command) throws InterruptedException {
    return output(command, 0);
  }

  /** Works as {@link #output(List)}, but accepts any exit code up to this one. */
  public static String output(List<String> command, int exitCodeMax) throws InterruptedException {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() > exitCodeMax) {
        throw new IllegalStateException(command.getFirst() + " failed: " + printed);
      }
      return printed;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
