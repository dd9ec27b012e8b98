package io.raftkv.domain.command;

import java.util.List;

/**
 * The content of a log entry: commands that were proposed together and become durable together. The
 * commands are still applied one by one.
 *
 * @param proposedAtMillis the time of the proposal, in milliseconds since the epoch. The proposer's
 *     clock sets this time; the node that appends the batch to the log may correct it
 * @param commands at least one command
 */
public record CommandBatch(long proposedAtMillis, List<Command> commands) {
  /** The largest difference between the clocks of a store's nodes that is treated as normal. */
  public static final long CLOCKS_APART_MILLIS = 300_000;

  /** The lag from which the leader takes a batch's time for that of a clock that stood still. */
  public static final long LATE_MILLIS = 5_000;

  public CommandBatch {
    commands = List.copyOf(commands);
    if (commands.isEmpty()) {
      throw new IllegalArgumentException("a batch holds at least one command");
    }
  }

  /**
   * Returns this batch as the leader appends it to the log. The leader corrects the batch's time,
   * so that the wrong clock of another node cannot spoil the time of the whole cluster.
   *
   * <p>A time ahead of the leader's clock is replaced by the leader's time. If the two clocks
   * differ by {@link #CLOCKS_APART_MILLIS} or more, the proposer's clock is wrong. Then all times
   * in the commands are shifted by the difference, so that each time to live keeps its length. The
   * deadlines of keys are also shifted if the time is {@link #LATE_MILLIS} behind: the proposer's
   * machine may have been paused, and cannot know that yet.
   *
   * @param leaderMillis the leader's clock, in milliseconds since the epoch
   */
  public CommandBatch withLeaderTime(long leaderMillis) {
    if (proposedAtMillis > leaderMillis - CLOCKS_APART_MILLIS && proposedAtMillis <= leaderMillis) {
      long lag = leaderMillis - proposedAtMillis;
      List<Command> shifted =
          lag < LATE_MILLIS ? commands : new ClockCorrection(lag).correctDeadlines(commands);
      return shifted.equals(commands) ? this : new CommandBatch(leaderMillis, shifted);
    }
    ClockCorrection correction = ClockCorrection.between(proposedAtMillis, leaderMillis);
    return new CommandBatch(
        leaderMillis, correction.millis() == 0 ? commands : correction.correct(commands));
  }
}
