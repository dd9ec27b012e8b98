package io.raftkv.bootstrap.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * The file in which a node keeps the state of its erasures over restarts. Its lines are {@link
 * #last}, {@link #lastComplete}, and a word if an erasure is pending. Thread-safe; changes wait for
 * the disk.
 */
final class ErasureFile {
  static final String NAME = "last-erasure";

  private static final Logger LOG = LogManager.getLogger(ErasureFile.class);
  private static final String PENDING = "pending";

  private final Path file;
  private volatile Instant last;
  private volatile Instant lastComplete = Instant.EPOCH;

  // The numbers of the newest request, and of the newest that an erasure has served.
  private long requested;
  private long served;

  /** Reads the file, or creates it with a first interval that begins now. */
  ErasureFile(Path dataFolder, Instant now) {
    file = dataFolder.resolve(NAME);
    last = now;
    if (!Files.exists(file)) {
      write();
      return;
    }
    try {
      List<String> lines = List.of(Files.readString(file).strip().split("\n", -1));
      last = Instant.parse(lines.getFirst());
      lastComplete = lines.size() > 1 ? Instant.parse(lines.get(1)) : Instant.EPOCH;
      requested = lines.contains(PENDING) ? 1 : 0;
    } catch (IOException | DateTimeParseException torn) {
      requested = 1; // the lost write may have been that of a request
    }
  }

  /** Returns the beginning of the last erasure that has ended, or of the first interval. */
  Instant last() {
    return last;
  }

  /** Returns the beginning of the last erasure that has left no file; the epoch if none has. */
  Instant lastComplete() {
    return lastComplete;
  }

  synchronized void request() {
    boolean wasPending = requested > served;
    requested++;
    if (!wasPending) {
      write();
    }
  }

  /** Returns the number of the newest request, or 0 if an erasure has served it. */
  synchronized long pendingRequest() {
    return requested > served ? requested : 0;
  }

  /**
   * Notes the end of an erasure.
   *
   * @param request the {@link #pendingRequest} at its beginning; later requests stay pending
   */
  synchronized void end(Instant began, long request, boolean isComplete) {
    last = began;
    if (isComplete) {
      lastComplete = began;
    }
    served = Math.max(served, request);
    write();
  }

  private void write() {
    try {
      Files.writeString(
          file,
          last + "\n" + lastComplete + "\n" + (requested > served ? PENDING + "\n" : ""),
          StandardOpenOption.CREATE,
          StandardOpenOption.TRUNCATE_EXISTING,
          StandardOpenOption.SYNC);
    } catch (IOException e) {
      LOG.warn("the state of the erasure could not be saved: {}", e.getMessage());
    }
  }
}
