package io.raftkv.operator.control;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.raftkv.operator.plan.Node;
import io.raftkv.operator.plan.Problem;
import io.raftkv.operator.plan.Problem.Kind;
import io.raftkv.operator.shape.Pods;
import io.raftkv.operator.store.Reply;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out why a node does not work, from what Kubernetes and the node say.
 *
 * @param warnings returns the newest warning about an object, or null
 */
record Diagnosis(Function<HasMetadata, @Nullable Event> warnings, Instant now) {
  /** The time in which a new pod normally gets a machine and its volumes. */
  private static final Duration SETTLING = Duration.ofSeconds(10);

  /** The time for which a restarted container is still diagnosed by its last crash. */
  private static final Duration RELAPSE = Duration.ofSeconds(20);

  /** The time after a pod's deadline in which a working machine confirms its end. */
  private static final Duration CONFIRMATION = Duration.ofSeconds(10);

  /**
   * The most log entries that a healthy member lacks. Under load, a follower is always a little
   * behind.
   */
  private static final long LAG_MAX = 256;

  /** The exit code after SIGKILL. The log does not explain such an end. */
  private static final int KILLED = 137;

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String REFUSAL = "kvstore: cannot start: ";
  private static final Pattern DAMAGE =
      Pattern.compile("folders away|bring the data folder back|/data/\\S+ is (corrupt|damaged)");

  /**
   * The messages of a server that cannot start without its master key. A new volume would not help,
   * but lose data.
   */
  private static final Pattern MASTER_KEY =
      Pattern.compile("is encrypted with the master key|encryption cannot be switched on");

  private static final Set<String> IMAGE =
      Set.of(
          "ErrImagePull",
          "ImagePullBackOff",
          "InvalidImageName",
          "ErrImageNeverPull",
          "RegistryUnavailable");

  Node.Phase phase(Pod pod) {
    String deadline = pod.getMetadata().getDeletionTimestamp();
    if (deadline != null) {
      return isOlder(deadline, CONFIRMATION) ? Node.Phase.STUCK : Node.Phase.STOPPING;
    }
    return hasEnded(pod) ? Node.Phase.ENDED : Node.Phase.ACTIVE;
  }

  private static boolean hasEnded(Pod pod) {
    return Set.of("Failed", "Succeeded").contains(String.valueOf(pod.getStatus().getPhase()));
  }

  static boolean isReady(Pod pod) {
    PodCondition ready = condition(pod, "Ready");
    return ready != null
        && "True".equals(ready.getStatus())
        && pod.getMetadata().getDeletionTimestamp() == null;
  }

  /**
   * Returns when the node got its present health. A problem that Kubernetes does not see is always
   * new.
   */
  Instant since(Pod pod, boolean healthy) {
    if (phase(pod) == Node.Phase.STUCK) {
      // The time in which the pod had another problem says nothing about its machine.
      return Instant.parse(pod.getMetadata().getDeletionTimestamp());
    }
    PodCondition ready = condition(pod, "Ready");
    if (ready == null || ready.getLastTransitionTime() == null) {
      return Instant.parse(pod.getMetadata().getCreationTimestamp());
    }
    return "True".equals(ready.getStatus()) == healthy
        ? Instant.parse(ready.getLastTransitionTime())
        : now;
  }

  /** Returns why Kubernetes runs no container for a node; null if it does. */
  @Nullable Problem ofNode(
      @Nullable Pod pod, @Nullable PersistentVolumeClaim claim, boolean mustHaveData) {
    if (claim == null || (pod == null && claim.getMetadata().getDeletionTimestamp() != null)) {
      return mustHaveData
          ? Kind.CLAIM_LOST.because("its claim was deleted")
          : Kind.STARTING.because("it has no claim yet");
    }
    String name = claim.getMetadata().getName();
    if ("Lost".equals(claim.getStatus().getPhase())) {
      return Kind.CLAIM_LOST.because("the volume of the claim " + name + " is lost");
    }
    if (pod == null) {
      return Kind.STARTING.because("it has no pod yet");
    }
    if (!"Bound".equals(claim.getStatus().getPhase())
        && phase(pod) == Node.Phase.ACTIVE
        && isOlder(claim.getMetadata().getCreationTimestamp(), SETTLING)) {
      Event warning = warnings.apply(claim);
      PodCondition scheduled = condition(pod, "PodScheduled");
      boolean unscheduled = scheduled != null && "False".equals(scheduled.getStatus());
      if (warning != null
          || (scheduled != null
              && unscheduled
              && String.valueOf(scheduled.getMessage())
                  .toLowerCase(Locale.ROOT)
                  .contains("volume"))) {
        return Kind.CLAIM_UNBOUND.because(
            "the claim "
                + name
                + " has no volume: "
                + (warning != null
                    ? warning.getMessage()
                    : Objects.requireNonNull(scheduled).getMessage()));
      }
    }
    return ofPod(pod);
  }

  /** Returns why the pod's containers do not run; null if they do. */
  @Nullable Problem ofPod(Pod pod) {
    Problem ended =
        switch (phase(pod)) {
          case ACTIVE -> null;
          case STOPPING -> Kind.STOPPING.because("its pod stops");
          case STUCK -> ofStuckPod(pod);
          case ENDED ->
              Kind.STOPPING.because(
                  "its pod has ended: "
                      + Objects.requireNonNullElse(
                          pod.getStatus().getMessage(), pod.getStatus().getPhase()));
        };
    if (ended != null || isReady(pod)) {
      return ended;
    }
    boolean settled = isOlder(pod.getMetadata().getCreationTimestamp(), SETTLING);
    PodCondition scheduled = condition(pod, "PodScheduled");
    if (scheduled != null && "False".equals(scheduled.getStatus()) && settled) {
      return Kind.UNSCHEDULABLE.because("no machine takes its pod: " + scheduled.getMessage());
    }
    List<ContainerStatus> containers =
        Stream.concat(
                pod.getStatus().getInitContainerStatuses().stream(),
                pod.getStatus().getContainerStatuses().stream())
            .toList();
    Optional<Problem> failure =
        containers.stream().map(this::ofContainer).filter(Objects::nonNull).findFirst();
    if (failure.isPresent()) {
      return failure.get();
    }
    ContainerStatus running =
        containers.stream()
            .filter(
                container ->
                    container.getState() != null && container.getState().getRunning() != null)
            .findFirst()
            .orElse(null);
    if (running != null) {
      return running.getName().equals(Pods.RESTORE)
          ? Kind.STARTING.because("it reads the backup")
          : null;
    }
    Event warning = settled ? warnings.apply(pod) : null;
    return warning != null
            && Set.of("FailedMount", "FailedAttachVolume")
                .contains(String.valueOf(warning.getReason()))
        ? Kind.MOUNT.because(String.valueOf(warning.getMessage()))
        : Kind.STARTING.because("its pod starts");
  }

  private static Problem ofStuckPod(Pod pod) {
    List<String> finalizers = pod.getMetadata().getFinalizers();
    if (!finalizers.isEmpty()) {
      return Kind.STOPPING.because("its deleted pod waits for the finalizers " + finalizers);
    }
    return hasEnded(pod)
        ? Kind.STOPPING.because("its pod has stopped, but Kubernetes has not removed it yet")
        : Kind.UNREACHABLE.because(
            "the machine "
                + pod.getSpec().getNodeName()
                + " does not confirm that its pod has stopped");
  }

  private @Nullable Problem ofContainer(ContainerStatus container) {
    if (container.getState() == null) {
      return null;
    }
    ContainerStateWaiting waiting = container.getState().getWaiting();
    String reason = waiting == null ? "" : String.valueOf(waiting.getReason());
    if (waiting != null && IMAGE.contains(reason)) {
      return Kind.IMAGE.because(
          "the image "
              + container.getImage()
              + " cannot be pulled: "
              + Objects.requireNonNullElse(waiting.getMessage(), reason));
    }
    if (waiting != null && reason.endsWith("Error")) {
      return Kind.CONTAINER.because(
          "its container cannot start: "
              + Objects.requireNonNullElse(waiting.getMessage(), reason));
    }
    ContainerStateTerminated end = container.getState().getTerminated();
    var running = container.getState().getRunning();
    if (end == null
        && container.getLastState() != null
        && (running == null || !isOlder(running.getStartedAt(), RELAPSE))) {
      end = container.getLastState().getTerminated();
    }
    return end == null || end.getExitCode() == 0
        ? null
        : ofCrash(container.getName(), end, running != null);
  }

  private static @Nullable Problem ofCrash(
      String container, ContainerStateTerminated end, boolean runsAgain) {
    List<String> lines =
        Objects.requireNonNullElse(end.getMessage(), "")
            .lines()
            .filter(line -> !line.isBlank())
            .toList();
    String refusal =
        lines.reversed().stream()
            .filter(line -> line.startsWith(REFUSAL))
            .findFirst()
            .map(line -> line.substring(REFUSAL.length()))
            .orElse(null);
    String last = lines.isEmpty() ? "no message" : message(lines.getLast());
    if ("OOMKilled".equals(end.getReason())
        || last.contains("out of memory")
        || last.contains("OutOfMemoryError")) {
      return Kind.OUT_OF_MEMORY.because("it ran out of memory; raise spec.resources.limits.memory");
    }
    if (container.equals(Pods.RESTORE)) {
      return Kind.RESTORE.because("the backup cannot be restored: " + last);
    }
    if (refusal != null && MASTER_KEY.matcher(refusal).find()) {
      return Kind.MASTER_KEY.because("the server cannot start: " + refusal);
    }
    if (refusal != null && DAMAGE.matcher(refusal).find()) {
      // The server's advice after the semicolon is for people without an operator.
      return Kind.DAMAGED.because("its data cannot be used: " + refusal.replaceFirst(";.*", ""));
    }
    if (refusal != null) {
      return Kind.CRASH.because("the server cannot start: " + refusal);
    }
    String how =
        end.getExitCode() == KILLED
            ? "was killed"
            : "ended with exit code " + end.getExitCode() + " after the message: " + last;
    return Kind.CRASH.because("the server " + how + (runsAgain ? "; it starts again" : ""));
  }

  /** Returns the text of a log line, which may be JSON. */
  private static String message(String line) {
    try {
      return JSON.readTree(line).path("message").asText(line);
    } catch (JsonProcessingException plainText) {
      return line;
    }
  }

  /**
   * Returns why a running server is not healthy; null if it is.
   *
   * @param ready the server's response to {@code GET /ready}
   * @param member the server's entry in the leader's list of members; null if there is none
   * @param noList why there is no list of members; null if there is one
   */
  @Nullable Problem ofServer(
      Pod pod, Reply ready, @Nullable JsonNode member, @Nullable String noList) {
    if (ready.status() == 0) {
      boolean starts =
          pod.getStatus().getContainerStatuses().stream()
              .anyMatch(container -> Boolean.FALSE.equals(container.getStarted()));
      return starts
          ? Kind.STARTING.because("the server starts")
          : Kind.UNREACHABLE.because(ready.error());
    }
    if (!ready.ok()) {
      Kind kind =
          switch (ready.text("code")) {
            case "recovering", "catching_up", "joining", "founding" -> Kind.CATCHING_UP;
            case "diverged", "removed" -> Kind.DAMAGED;
            case "disk_full" -> Kind.DISK_FULL;
            case "log_failed", "log_stalled", "disk_stalled" -> Kind.DISK_FAILED;
            case "cut_off" -> Kind.UNREACHABLE;
            default -> Kind.NOT_READY;
          };
      return kind.because(ready.error());
    }
    if (member == null) {
      return Kind.NOT_READY.because(noList != null ? noList : "the leader does not list it");
    }
    if (member.has("obstacle")) {
      return Kind.NOT_READY.because("the leader reports it as " + member.path("obstacle").asText());
    }
    if (!member.path("suffrage").asText().equals("Voter")
        || member.path("lag").asLong() > LAG_MAX) {
      return Kind.CATCHING_UP.because("it catches up with the leader");
    }
    return isReady(pod)
        ? null
        : Kind.STARTING.because("Kubernetes does not count its pod as ready yet");
  }

  boolean isOlder(@Nullable String time, Duration age) {
    return time != null && Instant.parse(time).plus(age).isBefore(now);
  }

  private static @Nullable PodCondition condition(Pod pod, String type) {
    return pod.getStatus().getConditions().stream()
        .filter(condition -> type.equals(condition.getType()))
        .findFirst()
        .orElse(null);
  }
}
