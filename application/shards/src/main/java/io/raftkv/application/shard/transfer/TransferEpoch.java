package io.raftkv.application.shard.transfer;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.port.Scheduler;
import io.raftkv.application.shard.routing.ShardHandle;
import io.raftkv.application.shard.transfer.RangeTransferTask.Stopped;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.shard.ShardCommand;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The epoch of a transfer of keys: the fencing number under which a node submits the transfer's
 * commands. Blocks; for one thread.
 *
 * <p>A group refuses commands with a lower number than the highest that it knows. So the transfer
 * gets a higher number if another one of the same group has overtaken it. It also does after a
 * command that copies keys with an unknown outcome, which must not arrive after the commands that
 * follow it.
 */
final class TransferEpoch {
  private static final Duration PAUSE = Duration.ofMillis(10);

  /** The number of refusals of one command after which other transfers are no likely cause. */
  private static final int REFUSALS_MAX = 20;

  private final @Nullable ShardHandle firstGroup;
  private final long shard;
  private final BooleanSupplier mayGoOn;
  private final Runnable progress;
  private final Scheduler scheduler;
  private long number;

  /**
   * Creates the epoch for transferring the keys of a shard.
   *
   * @param firstGroup the first group; null if the epoch keeps its number
   * @param mayGoOn whether this node is still the one that moves the keys
   * @param progress is called after each command
   */
  TransferEpoch(
      @Nullable ShardHandle firstGroup,
      long shard,
      long number,
      BooleanSupplier mayGoOn,
      Runnable progress,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.firstGroup = firstGroup;
    this.shard = shard;
    this.number = number;
    this.mayGoOn = mayGoOn;
    this.progress = progress;
  }

  /** Returns an epoch that keeps its number, and stops at the first command that is refused. */
  static TransferEpoch fixed(long number, BooleanSupplier mayGoOn, Scheduler scheduler) {
    return new TransferEpoch(null, 0, number, mayGoOn, () -> {}, scheduler);
  }

  /** Submits the command for the present number until it is done. All commands can be repeated. */
  Outcome.ShardCommandApplied submit(ShardHandle group, LongFunction<ShardCommand> command)
      throws Stopped, InterruptedException {
    Outcome.ShardCommandApplied done = offer(group, command);
    if (done == null) {
      throw new Stopped("a step is too large for the log");
    }
    return done;
  }

  /** Works as {@link #submit}, but returns null if the command is too large for the group's log. */
  Outcome.@Nullable ShardCommandApplied offer(ShardHandle group, LongFunction<ShardCommand> command)
      throws Stopped, InterruptedException {
    int refusals = 0;
    while (true) {
      ShardCommand next = command.apply(number);
      switch (group.submit(new Command.ShardOp(next)).join()) {
        case WriteReply.Applied(Outcome.ShardCommandApplied done) -> {
          progress.run();
          return done;
        }
        case WriteReply.Applied(Outcome other) -> {
          if (++refusals > REFUSALS_MAX || !renumber()) {
            throw new Stopped("a step was refused: " + other.getClass().getSimpleName());
          }
        }
        case WriteReply.Refused(Refusal why) when why == Refusal.TOO_LARGE -> {
          return null;
        }
        case WriteReply.Refused(Refusal why) when why == Refusal.UPGRADING ->
            throw new Stopped("some nodes are too old for a step; upgrade all, or cancel the move");
        case WriteReply.Unknown(String reason) -> {
          pause();
          if (firstGroup != null && next.canUndoLaterSteps() && !renumber()) {
            throw new Stopped("the outcome of a step is unknown: " + reason);
          }
        }
        case WriteReply.Refused _, WriteReply.Denied _ -> pause();
      }
    }
  }

  /** Takes a higher number, and returns whether that was possible. */
  private boolean renumber() {
    if (firstGroup != null
        && firstGroup.submit(new Command.ShardOp(new ShardCommand.Renumber(shard, number))).join()
            instanceof WriteReply.Applied(Outcome.ShardCommandApplied done)) {
      number = done.number();
      return true;
    }
    return false;
  }

  /** Waits for a moment, and stops if the transfer must not go on. */
  void pause() throws Stopped, InterruptedException {
    sleep(PAUSE);
    check();
  }

  /** Stops if the transfer must not go on. */
  void check() throws Stopped {
    if (!mayGoOn.getAsBoolean()) {
      throw new Stopped("another node goes on, or the move was changed or cancelled");
    }
  }

  void sleep(Duration time) throws InterruptedException {
    scheduler.sleep(time);
  }
}
