package io.raftkv.bootstrap.node;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.MarkerFile;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.bootstrap.problem.IoReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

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

  /** Gives the clock the jump of the last run, if there was one. Blocks. */
  synchronized void resume() {
    try {
      if (Files.exists(file)) {
        stored = -1;
        stored = Long.parseLong(MarkerFile.read(file, "").strip());
        clock.resume(stored);
      }
    } catch (IOException | NumberFormatException e) {
      LOG.warn("keys may expire early, since {} cannot be read: {}", file, e.getMessage());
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
