package io.raftkv.client.cli.command.lock;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.context.DurationOption;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.StopSignals;
import io.raftkv.client.cli.io.TimeToLive;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli lock} command, which runs a program while it holds a lock. */
@Command(
    name = "lock",
    description = {
      "Runs a command while holding a lock, and ends the command if the lock is lost.",
      "The command finds the fencing token in RAFTKV_LOCK_TOKEN and the lock's key in"
          + " RAFTKV_LOCK_KEY. The exit code is that of the command."
    })
public final class LockCommand implements Callable<Integer> {
  private final CliContext cli;

  @Parameters(index = "0", paramLabel = "NAME", description = "name of the lock")
  private String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "command to run, with its arguments; write -- before it")
  private List<String> command = List.of();

  @Option(
      names = "--ttl",
      description = "time after which the lock is free if kvcli dies; default ${DEFAULT-VALUE}")
  private String ttl = "15s";

  @Option(names = "--wait", description = "longest time to wait for the lock; default: no limit")
  private @Nullable String wait;

  @Option(
      names = "--hold-at-least",
      paramLabel = "DURATION",
      description =
          "keep the lock for this time from the start of the command, even if the command and"
              + " kvcli end earlier; default ${DEFAULT-VALUE}")
  private String shortestHold = "0s";

  @Option(
      names = "--grace",
      description =
          "time that the command has to end itself if the lock is lost; default ${DEFAULT-VALUE}")
  private String grace = "10s";

  @Option(
      names = "--leave-running",
      description = "do not wait for processes that the command leaves behind, such as a daemon")
  private boolean leavesRunning;

  @Option(names = "--value", description = "text that others see beside the lock")
  private String value = "";

  public LockCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public Integer call() {
    TimeToLive.check("--ttl", ttl, false);
    Duration waitLimit = wait == null ? null : DurationOption.parse("--wait", wait);
    LockedProcess process =
        new LockedProcess(cli, DurationOption.parse("--grace", grace), leavesRunning, false);
    Duration hold = DurationOption.parse("--hold-at-least", shortestHold);
    // The lease covers the shortest hold, so that the hold survives the end of kvcli.
    String leaseTtl = hold.compareTo(DurationOption.parse("--ttl", ttl)) > 0 ? shortestHold : ttl;
    try (StopSignals signals = StopSignals.catching();
        LockSession session = LockSession.begin(cli, name, leaseTtl)) {
      LockSession.Holding holding = session.acquire(value, waitLimit, signals);
      StopSignals.Signal signal = signals.arrived();
      if (signal != null) {
        return signal.exitCode();
      }
      if (holding == null) {
        throw new CliException(
            CliException.REFUSED, "the lock " + name + " was not free within " + wait);
      }
      long began = System.nanoTime();
      LockedProcess.Ended ended = process.run(command, name, session, holding, signals);
      Duration rest = hold.minusNanos(System.nanoTime() - began);
      if (rest.isPositive() && !ended.isLockLost()) {
        session.releaseAfter(holding, rest);
      }
      return ended.isLockLost() ? CliException.REFUSED : ended.exitCode();
    }
  }
}
