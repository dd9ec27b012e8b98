package io.raftkv.application.log;

import io.raftkv.application.batching.WriteTurns;
import io.raftkv.application.budget.SharedLimit;
import java.time.Duration;

/**
 * The limits of group commit.
 *
 * @param batchEnabled whether several commands may share an entry and its sync
 * @param batchCommands the greatest number of commands in an entry
 * @param batchBytes the approximate greatest size of an entry; a larger command gets an entry of
 *     its own
 * @param batchWait how long a batch may gather while the log is busy. After that, the next command
 *     that arrives sends the batch without waiting for the entry in progress. A batch never waits
 *     for an idle log.
 * @param queueCommands the greatest number of waiting commands; beyond it, callers are refused at
 *     once
 * @param deadline the longest time that a caller waits for an outcome
 * @param shared the limit for the unanswered commands of all groups of the node
 * @param turns lets groups take turns while the node is busy
 */
public record CommitOptions(
    boolean batchEnabled,
    int batchCommands,
    long batchBytes,
    Duration batchWait,
    int queueCommands,
    Duration deadline,
    SharedLimit shared,
    WriteTurns turns) {
  /** Creates the limits of a group that never waits for other groups. */
  public CommitOptions(
      boolean batchEnabled,
      int batchCommands,
      long batchBytes,
      Duration batchWait,
      int queueCommands,
      Duration deadline,
      SharedLimit shared) {
    this(
        batchEnabled,
        batchCommands,
        batchBytes,
        batchWait,
        queueCommands,
        deadline,
        shared,
        WriteTurns.neverBusy());
  }

  /** Creates the limits of a node's only group. */
  public CommitOptions(
      boolean batchEnabled,
      int batchCommands,
      long batchBytes,
      Duration batchWait,
      int queueCommands,
      long unansweredBytes,
      Duration deadline) {
    this(
        batchEnabled,
        batchCommands,
        batchBytes,
        batchWait,
        queueCommands,
        deadline,
        new SharedLimit(unansweredBytes));
  }
}
