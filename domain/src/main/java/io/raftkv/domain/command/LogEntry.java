package io.raftkv.domain.command;

/**
 * A batch of commands and its position in the log.
 *
 * @param term the term of the leader that appended the entry; 0 on a standalone server
 * @param index the position in the log; higher than the index of every earlier entry
 */
public record LogEntry(long term, long index, CommandBatch batch) {
  /** Creates an entry for a log without terms. */
  public LogEntry(long index, CommandBatch batch) {
    this(0, index, batch);
  }
}
