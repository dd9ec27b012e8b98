package io.raftkv.bootstrap.node;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.MarkerFile;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.bootstrap.problem.IoReason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The file that tells the next start of a jump of the clocks that is still in doubt. That start
 * takes the clocks' time at once, and would end the keys early. For one thread at a time.
 */
final class ClockJumpFile {
  private static final Logger LOG = LogManager.getLogger(ClockJumpFile.class);

  private final Path file;
  private final StoreClock clock;
  private long stored;

  ClockJumpFile(Path dataFolder, StoreClock clock) {
    this.file = dataFolder.resolve(DataDirectory.CLOCK_JUMP);
    this.clock = clock;
  }

  /** Returns why a node must not start with the file in this folder, or null. Blocks. */
  static @Nullable String rejectionReason(Path dataFolder) {
    Path file = dataFolder.resolve(DataDirectory.CLOCK_JUMP);
    try {
      var _ = read(file);
      return null;
    } catch (IOException e) {
      return "the last run doubted a jump of the clock, and "
          + file
          + " cannot be read ("
          + IoReason.of(e)
          + "); keys could expire early, so make sure that the clock is right, then delete that file";
    }
  }

  /** Returns the stored jump in milliseconds; 0 if there is none. */
  private static long read(Path file) throws IOException {
    try {
      return Files.exists(file) ? Long.parseLong(MarkerFile.read(file, "").strip()) : 0;
    } catch (NumberFormatException e) {
      throw new IOException("it has no number", e);
    }
  }

  /** Gives the clock the jump of the last run, if there was one. Blocks. */
  synchronized void resume() {
    try {
      stored = read(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // the start has read the file before
    }
    if (stored != 0) {
      clock.resume(stored);
    }
  }

  /** Stores the present jump, or removes the file if there is none. Blocks. */
  synchronized void update() {
    long millis = clock.openJumpMillis();
    if (millis == stored) {
      return;
    }
    try {
      if (millis == 0) {
        Files.deleteIfExists(file);
      } else {
        MarkerFile.write(
            file.resolveSibling(""), DataDirectory.CLOCK_JUMP, "", Long.toString(millis));
      }
    } catch (IOException e) {
      LOG.warn("a restart during this jump of the clock would end keys early: {}", IoReason.of(e));
    }
    stored = millis;
  }
}
