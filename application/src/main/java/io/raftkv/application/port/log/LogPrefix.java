package io.raftkv.application.port.log;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.command.LogEntry;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The log entries before the newest snapshot. A start can apply them again to the state of an older
 * snapshot, so that the history of those entries survives the restart. For one thread.
 */
public interface LogPrefix {
  /** The entries of a log that does not reach back. */
  LogPrefix NONE =
      new LogPrefix() {
        @Override
        public boolean reachBackTo(long first, long last, long bytes) {
          return false;
        }

        @Override
        public void read(long first, long last, Consumer<LogEntry> into) {}
      };

  /**
   * Returns whether the log seems to have these entries, in at most this number of bytes. Cheap:
   * reads no entries.
   */
  boolean reachBackTo(long first, long last, long bytes) throws IOException;

  /**
   * Passes the entries from {@code first} to {@code last} on, in order. Some may be missing: the
   * caller must compare the state that they lead to.
   *
   * @throws MalformedBytesException if an entry is damaged, or of a later version
   */
  void read(long first, long last, Consumer<LogEntry> into)
      throws IOException, MalformedBytesException;
}
