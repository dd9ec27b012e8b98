package io.raftkv.client.cli.io;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects the terminal on standard error. This takes a shell command, since Java only reports
 * whether standard input and standard output are both a terminal.
 */
public final class ErrorTerminal {
  private static final int DEFAULT_WIDTH = 80;
  private static final int MIN_WIDTH = 40;
  private static final Pattern SIZE = Pattern.compile("\\d+ (\\d+)\\s*");

  private ErrorTerminal() {}

  /** Returns the width in columns, or empty if standard error is not a terminal. */
  public static OptionalInt width() {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", "test -t 2 && { stty size <&2 2>/dev/null || echo; }")
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    try {
      Process process = builder.start();
      String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      if (process.waitFor() != 0) {
        return OptionalInt.empty();
      }
      Matcher size = SIZE.matcher(out);
      int width = size.matches() ? Integer.parseInt(size.group(1)) : DEFAULT_WIDTH;
      return OptionalInt.of(width < MIN_WIDTH ? DEFAULT_WIDTH : width);
    } catch (IOException noShell) {
      return OptionalInt.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return OptionalInt.empty();
    }
  }
}
