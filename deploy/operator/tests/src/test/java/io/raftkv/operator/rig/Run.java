package io.raftkv.operator.rig;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateTerminatedBuilder;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Probe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** One run of a container: its process, with the probes and the orderly stop. Thread-safe. */
final class Run {
  private final Pod pod;
  private final Container container;
  private final Sandbox sandbox;
  private final Process process;
  private final Path log;
  private final Consumer<String> journal;
  private final String startedAt = now();
  private final AtomicBoolean stopping = new AtomicBoolean();
  private volatile boolean started;
  private volatile boolean ready;
  private volatile boolean wasReady;

  Run(
      Pod pod,
      Container container,
      Sandbox sandbox,
      Process process,
      Path log,
      Consumer<String> journal) {
    this.pod = pod;
    this.container = container;
    this.sandbox = sandbox;
    this.process = process;
    this.log = log;
    this.journal = journal;
  }

  /** Returns the time as Kubernetes writes it. */
  static String now() {
    return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
  }

  void startProbes() {
    Probe startup = container.getStartupProbe();
    if (startup == null) {
      hasStarted();
    } else {
      repeat(startup, this::startupResult);
    }
  }

  private void startupResult(boolean success) {
    if (success) {
      hasStarted();
    } else {
      failed("startup");
    }
  }

  private void hasStarted() {
    started = true;
    if (container.getReadinessProbe() == null) {
      ready = true;
    } else {
      repeat(
          container.getReadinessProbe(),
          success -> {
            ready = success;
            if (success) {
              wasReady = true;
            }
          });
    }
    if (container.getLivenessProbe() != null) {
      repeat(
          container.getLivenessProbe(),
          success -> {
            if (!success) {
              failed("liveness");
            }
          });
    }
  }

  private void failed(String probe) {
    journal.accept("failed its " + probe + " probe");
    stop(Duration.ofSeconds(pod.getSpec().getTerminationGracePeriodSeconds()));
  }

  /** Reports each success, and each failure from the probe's threshold on. */
  private void repeat(Probe probe, Consumer<Boolean> result) {
    boolean isStartup = !started;
    Thread.startVirtualThread(
        () -> {
          int pause = Objects.requireNonNullElse(probe.getInitialDelaySeconds(), 0);
          int failures = 0;
          while (!(isStartup && started) && !endsWithin(process, Duration.ofSeconds(pause))) {
            failures = passes(probe) ? 0 : failures + 1;
            if (failures == 0 || failures >= probe.getFailureThreshold()) {
              result.accept(failures == 0);
            }
            pause = probe.getPeriodSeconds();
          }
        });
  }

  private boolean passes(Probe probe) {
    Duration timeout = Duration.ofSeconds(probe.getTimeoutSeconds());
    try {
      if (probe.getHttpGet() != null) {
        return Probes.get(pod, probe.getHttpGet(), timeout);
      }
      if (probe.getTcpSocket() != null) {
        Probes.connect(pod, probe.getTcpSocket().getPort(), timeout);
        return true;
      }
      return exec(probe.getExec().getCommand(), timeout);
    } catch (IOException _) {
      return false;
    }
  }

  private boolean exec(List<String> command, Duration timeout) throws IOException {
    Process child = sandbox.exec(process, command);
    if (!endsWithin(child, timeout)) {
      Programs.kill(child);
    }
    return child.exitValue() == 0;
  }

  private static boolean endsWithin(Process process, Duration time) {
    return process
        .onExit()
        .thenApply(_ -> true)
        .completeOnTimeout(false, time.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  /** Begins the stop: the preStop hook, SIGTERM, and SIGKILL after the grace period. */
  void stop(Duration grace) {
    if (!stopping.getAndSet(true)) {
      long deadline = System.nanoTime() + grace.toNanos();
      Thread.startVirtualThread(
          () -> {
            preStop(grace);
            journal.accept("gets SIGTERM");
            process.destroy();
            if (!endsWithin(process, Duration.ofNanos(deadline - System.nanoTime()))) {
              kill();
            }
          });
    }
  }

  private void preStop(Duration grace) {
    LifecycleHandler hook =
        container.getLifecycle() == null ? null : container.getLifecycle().getPreStop();
    if (hook == null) {
      return;
    }
    try {
      if (hook.getSleep() != null) {
        endsWithin(process, Duration.ofSeconds(hook.getSleep().getSeconds()));
      } else if (hook.getExec() != null
          ? !exec(hook.getExec().getCommand(), grace)
          : !Probes.get(pod, hook.getHttpGet(), grace)) {
        journal.accept("its preStop hook failed");
      }
    } catch (IOException e) {
      journal.accept("its preStop hook failed: " + e);
    }
  }

  void kill() {
    Programs.kill(process);
  }

  boolean isAlive() {
    return process.isAlive();
  }

  boolean isStarted() {
    return started;
  }

  boolean isReady() {
    return ready;
  }

  /** Returns whether a readiness probe has ever succeeded. */
  boolean wasReady() {
    return wasReady;
  }

  String image() {
    return container.getImage();
  }

  String startedAt() {
    return startedAt;
  }

  /** Returns how the process has ended, with the kubelet's limits for the message. */
  ContainerStateTerminated outcome() throws IOException {
    int code = process.exitValue();
    Path file = sandbox.messageFile();
    String message = Files.exists(file) ? Folders.end(file, Integer.MAX_VALUE, 4096) : "";
    if (message.isEmpty()
        && code != 0
        && "FallbackToLogsOnError".equals(container.getTerminationMessagePolicy())) {
      message = Folders.end(log, 80, 2048);
    }
    return new ContainerStateTerminatedBuilder()
        .withExitCode(code)
        .withReason(code == 0 ? "Completed" : "Error")
        .withMessage(message.isEmpty() ? null : message)
        .withStartedAt(startedAt)
        .withFinishedAt(now())
        .build();
  }
}
