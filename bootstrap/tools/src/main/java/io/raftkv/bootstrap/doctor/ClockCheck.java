package io.raftkv.bootstrap.doctor;

import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The check of the clock: whether it agrees with the other nodes' clocks. Times to live, tokens and
 * certificates depend on it.
 */
final class ClockCheck implements Check {
  private static final String SUBJECT = "clock";
  private static final Path SYNCHRONIZED = Path.of("/run/systemd/timesync/synchronized");
  private static final Set<String> TIME_SERVICES =
      Set.of("chronyd", "ntpd", "systemd-timesyncd", "ptp4l");
  private static final String ADVICE =
      "run chrony or systemd-timesyncd; if this is a container, on its host";

  /** The difference that is reported: more than rounding and a slow network can explain. */
  private static final Duration APART = Duration.ofSeconds(2);

  private final boolean inCluster;
  private final RunningNodes runningNodes;

  ClockCheck(Configuration configuration, RunningNodes runningNodes) {
    this.inCluster = configuration.value(Settings.RAFT_ENABLED);
    this.runningNodes = runningNodes;
  }

  @Override
  public List<Finding> check() {
    List<RunningNodes.Node> others = runningNodes.others();
    return others.isEmpty()
        ? List.of(alone(isSynchronized()))
        : others.stream().map(ClockCheck::compared).toList();
  }

  private static Finding compared(RunningNodes.Node other) {
    Duration apart = other.ahead().abs();
    if (apart.compareTo(APART) <= 0) {
      return Finding.ok(SUBJECT, "within two seconds of that of " + other.address());
    }
    return Finding.warn(
        SUBJECT,
        apart.toSeconds()
            + " s "
            + (other.ahead().isNegative() ? "ahead of" : "behind")
            + " that of "
            + other.address()
            + ": keys and tokens expire that much too early or too late",
        ADVICE);
  }

  private static boolean isSynchronized() {
    return Files.exists(SYNCHRONIZED)
        || ProcessHandle.allProcesses()
            .flatMap(process -> process.info().command().stream())
            .anyMatch(
                command -> TIME_SERVICES.contains(String.valueOf(Path.of(command).getFileName())));
  }

  /** Evaluates the clock if no other node can be reached, by whether a service synchronizes it. */
  Finding alone(boolean isSynchronized) {
    if (isSynchronized) {
      return Finding.ok(SUBJECT, "a service of this machine synchronizes it");
    }
    return inCluster
        ? Finding.warn(
            SUBJECT, "nothing shows whether it agrees with the clocks of the other nodes", ADVICE)
        : Finding.ok(SUBJECT, "not compared: a node alone needs no other clock");
  }
}
