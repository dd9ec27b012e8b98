package io.raftkv.operator.shape;

import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EmptyDirVolumeSource;
import io.fabric8.kubernetes.api.model.EnvFromSourceBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAffinityTermBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.raftkv.operator.api.ClusterSpec;
import io.raftkv.operator.plan.OperatorState;
import io.raftkv.operator.plan.PodFingerprint;
import io.raftkv.operator.plan.Transport;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the pods of a cluster for one spec. The file {@code pod.yaml} has the parts that never
 * change.
 */
public record Pods(ObjectNames names, ClusterSpec spec) {
  /** The name of the container that runs {@code raftkv restore}. */
  public static final String RESTORE = "restore";

  private static final KubernetesSerialization SERIALIZATION = new KubernetesSerialization();
  private static final String TEMPLATE = resource("pod.yaml");
  private static final String RESTORE_SCRIPT = resource("restore.sh");

  private static String resource(String name) {
    try (InputStream in = Objects.requireNonNull(Pods.class.getResourceAsStream(name))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the fingerprint of the nodes' pods.
   *
   * @param secrets a text that changes with the Secrets that a server reads only at its start
   */
  public PodFingerprint podFingerprint(Transport transport, String secrets) {
    return new PodFingerprint(
        Digests.of(SERIALIZATION.asJson(template(0)) + secrets),
        PodFingerprint.mode(spec, transport));
  }

  /** Returns the fingerprint with which a node's pod was made. */
  public static PodFingerprint fingerprint(Pod pod) {
    return new PodFingerprint(
        pod.getMetadata().getLabels().getOrDefault(ObjectNames.REVISION, ""),
        pod.getMetadata().getAnnotations().getOrDefault(ObjectNames.MODE, ""));
  }

  /** Returns the connections that the pod's server accepts. */
  public static Transport transport(Pod pod) {
    return Transport.of(fingerprint(pod).mode());
  }

  /** Returns whether the pod's server has users. */
  public static boolean hasAuth(Pod pod) {
    return fingerprint(pod).hasAuth();
  }

  /** Returns the names of the Secrets from which the pods have their certificates. */
  public static Stream<String> tlsSecrets(Collection<Pod> pods) {
    return pods.stream()
        .flatMap(pod -> pod.getSpec().getVolumes().stream())
        .filter(volume -> volume.getName().equals("tls") && volume.getSecret() != null)
        .map(volume -> volume.getSecret().getSecretName());
  }

  /**
   * Returns the names of the Secrets that may have the admin's password, the likeliest first. A
   * spec without access control may no longer name the Secret of the pods that still have it.
   */
  public Stream<String> passwordSecrets(Collection<Pod> pods) {
    Stream<String> ofPods =
        pods.stream()
            .filter(pod -> !spec.auth().applies() && hasAuth(pod))
            .flatMap(pod -> pod.getSpec().getContainers().stream())
            .flatMap(container -> Environment.passwordSecret(container.getEnv()))
            .sorted();
    return Stream.concat(ofPods, Stream.of(names.authSecret(spec)));
  }

  /** Returns whether clients shall use TLS: as the spec says, once all these pods allow that. */
  public boolean needTls(Collection<Pod> serving) {
    List<Transport> transports = serving.stream().map(Pods::transport).toList();
    return spec.tls().applies()
        ? transports.stream().allMatch(Transport::hasTls)
        : transports.contains(Transport.TLS);
  }

  /**
   * Returns the pod of a node that has data or joins. Such a node can never create a second
   * cluster.
   */
  public Pod member(OperatorState.Timeline timeline, int ordinal, PodFingerprint fingerprint) {
    String node = names.node(timeline.number(), ordinal);
    Pod pod = template(timeline.number());
    ObjectMeta own = names.metadata(node, timeline.number(), ordinal);
    own.getLabels().put(ObjectNames.APPLICATION, ObjectNames.NODE_APPLICATION);
    own.getLabels().put(ObjectNames.REVISION, fingerprint.revision());
    pod.getMetadata().getLabels().forEach(own.getLabels()::putIfAbsent);
    own.getAnnotations().putAll(pod.getMetadata().getAnnotations());
    own.getAnnotations()
        .putAll(Map.of(ObjectNames.MODE, fingerprint.mode(), ObjectNames.VERSION, spec.version()));
    pod.setMetadata(own);
    pod.getSpec().setHostname(node);
    pod.getSpec().setSubdomain(names.peers());
    pod.getSpec().getVolumes().add(claim("data", ObjectNames.claim(node)));
    List<String> others =
        nodes(timeline)
            .filter(other -> timeline.size() == 1 || !other.equals(node))
            .flatMap(other -> joinUrls(names.host(other)))
            .toList();
    List<EnvVar> variables = container(pod).getEnv();
    variables.add(Environment.setting("raft.node_id", node));
    variables.add(Environment.setting("raft.raft_addr", raftAddress(node)));
    variables.add(Environment.setting("raft.join_addr", String.join(",", others)));
    for (EnvVar ofMode : Environment.ofMode(names, spec, Transport.of(fingerprint.mode()))) {
      variables.removeIf(variable -> variable.getName().equals(ofMode.getName()));
      variables.add(ofMode);
    }
    return pod;
  }

  /**
   * Returns the pod of a node that creates its timeline with the others, after it has restored the
   * timeline's backup.
   */
  public Pod initialMember(
      OperatorState.Timeline timeline, int ordinal, PodFingerprint fingerprint) {
    boolean resets = timeline.stage() == OperatorState.Stage.RESETTING_ADMIN;
    Pod pod = member(timeline, ordinal, resets ? fingerprint.resettingAdmin() : fingerprint);
    String initialMembers =
        nodes(timeline)
            .map(node -> node + "=" + raftAddress(node))
            .collect(Collectors.joining(","));
    container(pod).getEnv().add(Environment.setting("raft.initial_cluster", initialMembers));
    if (resets) {
      container(pod).getEnv().add(Environment.setting("auth.reset_admin", "true"));
    }
    if (!timeline.backup().isEmpty()) {
      // A moment is the same for all nodes, even if the place gets newer backups meanwhile.
      List<String> options =
          new ArrayList<>(
              spec.restore().hasMoment()
                  ? sourceOptions()
                  : List.of("--from=" + timeline.backup()));
      options.add("--node-id=" + pod.getMetadata().getName());
      options.add("--initial-cluster=" + initialMembers);
      pod.getSpec().setInitContainers(List.of(restorer(pod, "restore", options)));
      VaultAgent.runFirst(pod);
    }
    return pod;
  }

  /**
   * Returns the label {@link ObjectNames#REVISION} of the pod that verifies the backup of this
   * spec.
   */
  public String checkRevision(PodFingerprint fingerprint, String restoreSecret) {
    return Digests.of(
        fingerprint.revision()
            + spec.restore().request()
            + spec.restore().existingSecret()
            + restoreSecret);
  }

  /**
   * Returns the pod that finds and verifies the backup. Its termination message names the backup.
   */
  public Pod check(String revision) {
    Pod pod = template(0);
    Container restore = restorer(pod, "check", sourceOptions());
    restore.getVolumeMounts().removeIf(mount -> mount.getName().equals("data"));
    if (spec.restore()
        .hasMoment()) { // a replay sorts all keys in encrypted files, which need a disk
      pod.getSpec().getVolumes().stream()
          .filter(volume -> volume.getName().equals("tmp"))
          .forEach(volume -> volume.setEmptyDir(new EmptyDirVolumeSource()));
    }
    ObjectMeta own = names.metadata(names.check());
    own.getLabels()
        .putAll(
            Map.of(
                ObjectNames.APPLICATION, "raftkv-restore-check", ObjectNames.REVISION, revision));
    own.setAnnotations(pod.getMetadata().getAnnotations());
    pod.getMetadata().getLabels().forEach(own.getLabels()::putIfAbsent);
    own.getLabels().remove(ObjectNames.TIMELINE); // with this label, the pod would count as a node
    pod.setMetadata(own);
    pod.getSpec().setContainers(List.of(restore));
    pod.getSpec().setRestartPolicy("OnFailure");
    pod.getSpec().setTerminationGracePeriodSeconds(1L);
    pod.getSpec().setAffinity(null);
    pod.getSpec().setTopologySpreadConstraints(List.of());
    VaultAgent.omitSidecar(pod);
    return pod;
  }

  /** Returns the options of the tool that select what the spec wants restored. */
  private List<String> sourceOptions() {
    List<String> options = new ArrayList<>(List.of("--from=" + spec.restore().from()));
    if (!spec.restore().store().isEmpty()) {
      options.add("--store=" + spec.restore().store());
    }
    if (spec.restore().to() != null) {
      options.add("--to=" + spec.restore().to());
    }
    if (spec.restore().toRevision() != null) {
      options.add("--to-revision=" + spec.restore().toRevision());
    }
    return options;
  }

  /**
   * Returns the container that runs the tool. The spec's texts are arguments of the script, never
   * part of it.
   */
  private Container restorer(Pod pod, String task, List<String> options) {
    Container restore =
        new ContainerBuilder(container(pod))
            .withName(RESTORE)
            .withCommand("sh", "-c", RESTORE_SCRIPT, "sh", task)
            .withArgs(options.stream().map(Environment::literal).toList())
            .withEnv(Environment.common(spec))
            .withPorts(List.of())
            .withStartupProbe(null)
            .withLivenessProbe(null)
            .withReadinessProbe(null)
            .withLifecycle(null)
            .build();
    String secret = spec.restore().existingSecret();
    if (!secret.isEmpty()) {
      // The Secret is optional, so that a node can restart after the user has deleted it.
      Volume volume = secret(RESTORE, secret);
      volume.getSecret().setOptional(true);
      mount(pod, restore, volume, "/etc/raftkv/restore");
      restore.getEnvFrom().add(new EnvFromSourceBuilder().withNewSecretRef(secret, true).build());
    }
    return restore;
  }

  /** Returns the URLs of another node. While TLS is switched, it may accept only one of them. */
  private Stream<String> joinUrls(String host) {
    return Transport.of(spec) == Transport.TLS_OR_PLAIN
        ? Stream.of(ObjectNames.url(true, host), ObjectNames.url(false, host))
        : Stream.of(ObjectNames.url(spec.tls().applies(), host));
  }

  private Stream<String> nodes(OperatorState.Timeline timeline) {
    return IntStream.range(0, timeline.size())
        .mapToObj(ordinal -> names.node(timeline.number(), ordinal));
  }

  private String raftAddress(String node) {
    return names.host(node) + ":" + ObjectNames.RAFT_PORT;
  }

  private static Container container(Pod pod) {
    return pod.getSpec().getContainers().getFirst();
  }

  private Pod template(int timeline) {
    Pod pod = SERIALIZATION.unmarshal(TEMPLATE, Pod.class);
    pod.setMetadata(
        new ObjectMetaBuilder()
            .withLabels(new TreeMap<>(spec.podLabels()))
            .withAnnotations(new TreeMap<>(spec.podAnnotations()))
            .build());
    Container server = container(pod);
    server.setImage(spec.image().repository() + ":" + spec.version());
    server.setImagePullPolicy(spec.image().pullPolicy());
    server.setEnv(Environment.server(names, spec));
    server.setResources(
        new ResourceRequirementsBuilder()
            .withRequests(sorted(spec.resources().requests()))
            .withLimits(sorted(spec.resources().limits()))
            .build());
    server
        .getLifecycle()
        .getPreStop()
        .getExec()
        .setCommand(List.of("sleep", Integer.toString(spec.preStopSeconds())));
    pod.getSpec()
        .setTerminationGracePeriodSeconds(
            pod.getSpec().getTerminationGracePeriodSeconds() + spec.preStopSeconds());
    if (spec.tls().applies()) {
      mount(pod, server, secret("tls", names.tlsSecret(spec)), Environment.TLS_FOLDER);
      Stream.of(server.getStartupProbe(), server.getLivenessProbe(), server.getReadinessProbe())
          .forEach(probe -> probe.getHttpGet().setScheme("HTTPS"));
    }
    if (!spec.encryption().existingSecret().isEmpty()) {
      mount(
          pod,
          server,
          secret("encryption", spec.encryption().existingSecret()),
          Environment.ENCRYPTION_FOLDER);
    }
    if (!spec.backup().existingClaim().isEmpty()) {
      mount(
          pod, server, claim("backups", spec.backup().existingClaim()), ClusterSpec.BACKUP_FOLDER);
    }
    if (!spec.backup().existingSecret().isEmpty()) {
      server
          .getEnvFrom()
          .add(
              new EnvFromSourceBuilder()
                  .withNewSecretRef(spec.backup().existingSecret(), null)
                  .build());
    }
    VaultAgent.addToken(pod);
    schedule(pod.getSpec(), timeline);
    return pod;
  }

  private static Map<String, Quantity> sorted(@Nullable Map<String, Quantity> quantities) {
    return quantities == null ? Map.of() : new TreeMap<>(quantities);
  }

  private void schedule(PodSpec pod, int timeline) {
    pod.setImagePullSecrets(spec.image().pullSecrets());
    pod.setNodeSelector(new TreeMap<>(spec.nodeSelector()));
    pod.setTolerations(spec.tolerations());
    pod.setPriorityClassName(spec.priorityClassName().isEmpty() ? null : spec.priorityClassName());
    pod.setServiceAccountName(
        spec.serviceAccountName().isEmpty() ? null : spec.serviceAccountName());
    // Only nodes of one timeline avoid each other, so a restore needs no further machines.
    LabelSelector peers =
        new LabelSelectorBuilder().withMatchLabels(names.labels(timeline)).build();
    pod.getTopologySpreadConstraints().getFirst().setLabelSelector(peers);
    PodAffinityTerm term =
        new PodAffinityTermBuilder()
            .withTopologyKey("kubernetes.io/hostname")
            .withLabelSelector(peers)
            .build();
    var affinity = new AffinityBuilder().withNewPodAntiAffinity();
    if (spec.antiAffinity().equals("required")) {
      affinity.addToRequiredDuringSchedulingIgnoredDuringExecution(term);
    } else {
      affinity
          .addNewPreferredDuringSchedulingIgnoredDuringExecution()
          .withWeight(100)
          .withPodAffinityTerm(term)
          .endPreferredDuringSchedulingIgnoredDuringExecution();
    }
    pod.setAffinity(affinity.endPodAntiAffinity().build());
  }

  private static void mount(Pod pod, Container container, Volume volume, String folder) {
    pod.getSpec().getVolumes().add(volume);
    container
        .getVolumeMounts()
        .add(
            new VolumeMountBuilder()
                .withName(volume.getName())
                .withMountPath(folder)
                .withReadOnly(volume.getSecret() != null)
                .build());
  }

  private static Volume secret(String name, String secret) {
    return new VolumeBuilder()
        .withName(name)
        .withNewSecret()
        .withSecretName(secret)
        .withDefaultMode(0440)
        .endSecret()
        .build();
  }

  private static Volume claim(String name, String claim) {
    return new VolumeBuilder().withName(name).withNewPersistentVolumeClaim(claim, null).build();
  }
}
