package io.raftkv.operator.rig;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;

/** The log of the rig's stand-ins and of the test's steps, in the order of time. Thread-safe. */
final class Journal {
  private final Path file;
  private final Map<String, String> latest = new HashMap<>();

  Journal(Path file) {
    this.file = file;
  }

  /** Adds a line, unless it repeats the latest line about the same subject. */
  synchronized void note(String subject, String event) {
    if (!event.equals(latest.put(subject, event))) {
      Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
      try {
        Files.writeString(file, now + " " + subject + ": " + event + "\n", CREATE, APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
