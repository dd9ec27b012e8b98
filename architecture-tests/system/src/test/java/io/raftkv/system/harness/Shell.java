package io.raftkv.system.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs short system commands. */
public final class Shell {
  private static final int TIMEOUT_SECONDS = 20;

  private Shell() {}

  /** The exit code and the output of a command. */
  public record Result(int exitCode, String output) {}

  public static Result run(List<String> command, String input) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException(String.join(" ", command) + " does not end");
      }
      return new Result(process.exitValue(), output.strip());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    } finally {
      process.destroyForcibly();
    }
  }

  /**
   * Runs a command that must succeed, and returns its output.
   *
   * @throws IOException if the command fails; the message has its output
   */
  public static String expect(String... command) throws IOException {
    Result result = run(List.of(command), "");
    if (result.exitCode() != 0) {
      throw new IOException(
          String.join(" ", command) + ": " + result.exitCode() + " " + result.output());
    }
    return result.output();
  }
}
