package io.raftkv.application.archive;

import io.raftkv.domain.command.Command;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Removes the files of the continuous backup that have left its window. One thread calls {@link
 * #run} once in a {@link #PERIOD}. That must not be the thread of the {@link Archiver}, whose files
 * would come late.
 */
public final class ArchiveCleaner {
  public static final Duration PERIOD = Duration.ofSeconds(1);

  /** The runs between two searches for old files. */
  private static final int RUNS_IN_PAUSE = 120;

  private static final int REMOVALS_IN_RUN = 50;

  private final ArchiveCatalog catalog;
  private final LongSupplier storeId;
  private final Consumer<IOException> failures;
  private final Deque<Chain.Removal> removals = new ArrayDeque<>();
  private long idleRuns;

  /**
   * Creates the cleaner of a node.
   *
   * @param storeId returns the store's identity while this node writes the changes, and otherwise 0
   */
  ArchiveCleaner(ArchiveCatalog catalog, LongSupplier storeId, Consumer<IOException> failures) {
    this.catalog = catalog;
    this.storeId = storeId;
    this.failures = failures;
  }

  /** Removes a few files, if any are due. Blocks. */
  public void run() {
    long store = storeId.getAsLong();
    try {
      if (store != Command.NO_STORE_ID && removals.isEmpty() && idleRuns++ % RUNS_IN_PAUSE == 0) {
        removals.addAll(catalog.obsolete(catalog.archive(store)));
        // A full block suggests that more are due.
        idleRuns = removals.size() >= Chain.BLOCK_FILES ? 0 : idleRuns;
      }
      for (int i = 0; i < REMOVALS_IN_RUN && !removals.isEmpty(); i++) {
        Chain.Removal removal = removals.remove();
        removal.folder().remove(removal.name());
      }
    } catch (IOException e) {
      removals.clear();
      idleRuns = 1;
      failures.accept(e);
    }
  }
}
