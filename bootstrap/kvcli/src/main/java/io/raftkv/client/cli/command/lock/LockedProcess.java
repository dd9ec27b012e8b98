package io.raftkv.client.cli.command.lock;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CallerEnvironment;
import io.raftkv.client.cli.io.ProcessTree;
import io.raftkv.client.cli.io.StopSignals;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A command that runs while a lock is held, with all processes that it starts. */
final class LockedProcess {
  private static final int NOT_FOUND = 127;
  private static final Duration SHORT_POLL = Duration.ofMillis(50);
  private static final Duration LONG_POLL = Duration.ofMillis(500);
  private static final int POLLS_BEFORE_HINT = 20;
  private static final Duration KILL_NOTICE_MAX = Duration.ofMillis(500);

  private final CliContext cli;
  private final Duration grace;
  private final boolean leavesRunning;
  private final boolean endsBeforeLease;

  /**
   * Creates a runner.
   *
   * @param grace the time until processes are killed: from the loss of the lock, or from the end of
   *     a command that was asked to end
   * @param leavesRunning whether processes may run on after a command that has ended by itself
   * @param endsBeforeLease whether all processes end before a lease that cannot be renewed, and so
   *     before the next holder begins. That can shorten the grace
   */
  LockedProcess(CliContext cli, Duration grace, boolean leavesRunning, boolean endsBeforeLease) {
    this.cli = cli;
    this.grace = grace;
    this.leavesRunning = leavesRunning;
    this.endsBeforeLease = endsBeforeLease;
  }

  /** Returns how long before the end of the lease the processes are asked to end. */
  Duration notice(LeaseKeepAlive lease) {
    return Collections.min(List.of(grace.plus(killNotice(lease)), lease.interval()));
  }

  /** Returns how long before the end of the lease they are killed. A busy machine needs a while. */
  private static Duration killNotice(LeaseKeepAlive lease) {
    return Collections.min(List.of(KILL_NOTICE_MAX, lease.interval().dividedBy(2)));
  }

  /**
   * The end of a command.
   *
   * @param isLockLost whether the command had to end because the lock was lost
   */
  record Ended(int exitCode, boolean isLockLost) {}

  /**
   * Runs the command, and returns when all its processes have ended. A signal or the loss of the
   * lock ends them.
   */
  Ended run(
      List<String> command,
      String name,
      LockSession session,
      LockSession.Holding holding,
      StopSignals signals) {
    ProcessBuilder builder = CallerEnvironment.builder(command).inheritIO();
    builder.environment().put("RAFTKV_LOCK_NAME", name);
    builder.environment().put("RAFTKV_LOCK_KEY", holding.key());
    builder.environment().put("RAFTKV_LOCK_TOKEN", Long.toString(holding.token()));
    builder.environment().put("RAFTKV_LOCK_LEASE", session.lease().id());
    cli.out().flush();
    try (ProcessTree tree = ProcessTree.start(builder)) {
      session.guard(holding);
      var _ = session.lost().thenAccept(signals::add);
      var _ = tree.command().onExit().thenAccept(signals::add); // only ends the wait for an event
      return new Run(tree, name, session).await(signals);
    } catch (IOException e) {
      cli.hint("The command could not be started: " + e.getMessage());
      return new Ended(NOT_FOUND, false);
    }
  }

  private final class Run {
    private final ProcessTree tree;
    private final String name;
    private final LockSession session;
    private boolean isTerminated;
    private @Nullable Long graceBeganNanos;
    private boolean isLockLost;
    private boolean hasCtrlC;
    private int pollsAfterExit;

    Run(ProcessTree tree, String name, LockSession session) {
      this.tree = tree;
      this.name = name;
      this.session = session;
    }

    Ended await(StopSignals signals) {
      while (tree.isAlive()) {
        boolean hasExited = !tree.command().isAlive();
        if (hasExited && hasCtrlC) {
          terminate(); // a script's background processes ignore Ctrl-C
        }
        if (isTerminated) {
          // While the lock is held, the command may clean up for as long as it needs.
          if (((isLockLost || hasExited) && isGraceOver()) || isLeaseOver()) {
            tree.kill();
          }
        } else if (hasExited && leavesRunning) {
          break;
        } else if (hasExited && ++pollsAfterExit == POLLS_BEFORE_HINT) {
          cli.hint(
              "The command has ended, but the lock %s stays until its processes %s have ended; see --leave-running"
                  .formatted(name, tree.ids()));
        }
        boolean endsSoon = isTerminated || (hasExited && pollsAfterExit < POLLS_BEFORE_HINT);
        Duration poll = endsSoon ? SHORT_POLL : LONG_POLL;
        if (endsBeforeLease && !session.giveUpWithin(notice(session.lease()))) {
          Duration untilNotice = session.lease().left().minus(notice(session.lease()));
          poll = Collections.min(List.of(poll, untilNotice.plusMillis(1)));
        }
        handle(signals.poll(poll));
      }
      return new Ended(tree.command().exitValue(), isLockLost);
    }

    private boolean isLeaseOver() {
      LeaseKeepAlive lease = session.lease();
      return endsBeforeLease && isLockLost && lease.left().compareTo(killNotice(lease)) <= 0;
    }

    /** Returns whether the grace has passed since the first call. */
    private boolean isGraceOver() {
      long now = System.nanoTime();
      long began = graceBeganNanos == null ? now : graceBeganNanos;
      graceBeganNanos = began;
      return Duration.ofNanos(now - began).compareTo(grace) >= 0;
    }

    private void handle(@Nullable Object event) {
      if (event instanceof LockSession.Lost(String why)) {
        cli.hint("The lock " + name + " is lost: " + why + "; its command is ended");
        isLockLost = true;
        terminate();
      } else if (event instanceof StopSignals.Signal signal) {
        // The terminal sends Ctrl-C to the command as well, which may handle it and go on.
        if (signal.name().equals("INT") && cli.isTerminal()) {
          hasCtrlC = true;
        } else if (isTerminated) {
          tree.command().destroy(); // many programs end at once at the second signal
        } else {
          terminate();
        }
      }
    }

    /** Asks the processes to end. Only once, so that those that clean up are not disturbed. */
    private void terminate() {
      if (!isTerminated) {
        isTerminated = true;
        tree.terminate();
      }
    }
  }
}
