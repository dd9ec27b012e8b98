package io.raftkv.application.port.log;

/** The result of opening a log. */
public sealed interface LogStart {
  /**
   * Every durable entry has been applied, and the log takes appends.
   *
   * @param lastIndex the last entry; 0 if the log is empty
   * @param snapshotIndex the last entry in the snapshot that was loaded; 0 if there was none
   * @param replayed the number of entries that were applied after the snapshot
   * @param tornBytes the number of bytes cut off, from a write that was never acknowledged
   */
  record Ready(long lastIndex, long snapshotIndex, long replayed, long tornBytes)
      implements LogStart {}

  /**
   * The log cannot be used, and nothing in it was changed.
   *
   * @param reason a line for the operator: which file, which offset, what to do
   */
  record Refused(String reason) implements LogStart {}
}
