package io.raftkv.operator.rig;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateRunning;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.raftkv.operator.rig.Images.Image;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Starts and restarts one container of a pod, and knows its status. Not thread-safe. */
final class ContainerWorker {
  /**
   * The pauses before restarts, in seconds. They begin anew after a run that was ready. The real
   * kubelet's pauses grow to five minutes, and begin anew after a run of ten minutes.
   */
  private static final int[] BACK_OFF = {0, 5, 10, 20};

  private final Machine machine;
  private final String subject;
  private final Path root;
  private final boolean init;
  private @Nullable Run run;
  private @Nullable ContainerStateTerminated last;
  private @Nullable ContainerStateTerminated beforeLast;
  private ContainerStateWaiting waiting;
  private boolean finished;
  private int runs;
  private int crashes;
  private long notBefore = System.nanoTime();

  ContainerWorker(Machine machine, Pod pod, String name, Path folder, boolean init) {
    this.machine = machine;
    this.subject = pod.getMetadata().getName() + "." + name;
    this.root = folder.resolve("root-" + name);
    this.init = init;
    boolean hasInit = !pod.getSpec().getInitContainers().isEmpty();
    waiting = waiting(hasInit ? "PodInitializing" : "ContainerCreating", null);
  }

  private static ContainerStateWaiting waiting(String reason, @Nullable String message) {
    return new ContainerStateWaiting(message, reason);
  }

  /** Notices the end of the process, and decides whether the container starts again. */
  void observe(Pod pod) throws IOException {
    if (run == null || run.isAlive()) {
      return;
    }
    beforeLast = last;
    last = run.outcome();
    crashes = run.wasReady() ? 0 : crashes + 1;
    run = null;
    int code = last.getExitCode();
    note("ended with " + code);
    String policy = pod.getSpec().getRestartPolicy();
    finished =
        pod.isMarkedForDeletion()
            || policy.equals("Never")
            || (code == 0 && (init || policy.equals("OnFailure")));
    int pause = BACK_OFF[Math.min(crashes, BACK_OFF.length - 1)];
    notBefore = System.nanoTime() + Duration.ofSeconds(pause).toNanos();
    waiting = waiting("CrashLoopBackOff", "back-off " + pause + "s restarting failed container");
  }

  /** Starts the container if it is due, and stops a run with an outdated image. */
  void advance(Pod pod, Container container, Network.Host host, PodVolumes volumes)
      throws IOException {
    if (run != null && !run.image().equals(container.getImage())) {
      run.stop(Duration.ofSeconds(pod.getSpec().getTerminationGracePeriodSeconds()));
    }
    if (run != null || finished || System.nanoTime() < notBefore) {
      return;
    }
    Image image = Images.pull(container.getImage());
    if (image == null) {
      refuse("ImagePullBackOff", "Back-off pulling image \"" + container.getImage() + "\"");
      return;
    }
    Sandbox sandbox;
    try {
      sandbox = new Sandbox(machine, pod, container, image, root);
    } catch (IOException e) {
      refuse("CreateContainerConfigError", String.valueOf(e.getMessage()));
      return;
    }
    String uid = pod.getMetadata().getUid().substring(0, 4);
    Path log = machine.logs().resolve(subject + "." + uid + "." + runs + ".log");
    Process process = sandbox.start(host, volumes, machine.services().folder(), log);
    runs++;
    run = new Run(pod, container, sandbox, process, log, this::note);
    run.startProbes();
    machine.starts().add(new Rig.Start(pod.getMetadata().getName(), container.getImage()));
    note(
        "started from "
            + container.getImage()
            + " at "
            + host.address()
            + ", "
            + log.getFileName());
  }

  private void refuse(String reason, String message) {
    waiting = waiting(reason, message);
    note(reason + ": " + message);
  }

  private void note(String event) {
    machine.journal().note(subject, event);
  }

  void stop(Duration grace) {
    if (run != null) {
      run.stop(grace);
    }
  }

  void kill() {
    if (run != null) {
      run.kill();
    }
  }

  boolean isRunning() {
    return run != null;
  }

  boolean hasRun() {
    return runs > 0;
  }

  boolean isFinished() {
    return finished;
  }

  boolean hasSucceeded() {
    return finished && last != null && last.getExitCode() == 0;
  }

  boolean isReady() {
    return init ? hasSucceeded() : run != null && run.isReady();
  }

  ContainerStatus status(Container container) {
    ContainerState state = new ContainerState();
    ContainerState lastState = new ContainerState();
    lastState.setTerminated(finished ? beforeLast : last);
    if (run != null) {
      state.setRunning(new ContainerStateRunning(run.startedAt()));
    } else if (finished) {
      state.setTerminated(last);
    } else {
      state.setWaiting(waiting);
    }
    return new ContainerStatusBuilder()
        .withName(container.getName())
        .withImage(run == null ? container.getImage() : run.image())
        .withImageID("")
        .withStarted(run != null && run.isStarted())
        .withReady(isReady())
        .withRestartCount(Math.max(0, runs - 1))
        .withState(state)
        .withLastState(lastState)
        .build();
  }
}
