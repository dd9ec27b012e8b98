package io.raftkv.operator.control;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.raftkv.operator.api.RaftKVUser;
import io.raftkv.operator.shape.ObjectNames;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The operator's client for one Kubernetes namespace. Reads go to the API server, so no decision
 * rests on an old cache.
 */
record Kube(KubernetesClient client, String namespace) {
  private static final Logger LOG = LogManager.getLogger(Kube.class);

  @Nullable Secret secret(String name) {
    return client.secrets().inNamespace(namespace).withName(name).get();
  }

  /** Returns the entries of a Secret as text; none if the Secret is missing. */
  static Map<String, String> entries(@Nullable Secret secret) {
    Map<String, String> entries = new TreeMap<>();
    if (secret != null) {
      secret
          .getData()
          .forEach(
              (key, value) ->
                  entries.put(
                      key, new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8)));
    }
    return entries;
  }

  /**
   * Creates or changes a Secret, unless it is already as wanted. Fails if it was changed since it
   * was read.
   *
   * @param present the Secret as it was read; null if there is none
   * @param metadata the name, and the labels, annotations and owners that the Secret must have
   */
  void write(@Nullable Secret present, ObjectMeta metadata, Map<String, String> entries) {
    Map<String, String> data = new TreeMap<>();
    entries.forEach(
        (key, value) ->
            data.put(
                key, Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8))));
    if (present == null) {
      client.resource(new SecretBuilder().withMetadata(metadata).withData(data).build()).create();
      return;
    }
    Secret wanted =
        new SecretBuilder(present)
            .withData(data)
            .editMetadata()
            .addToLabels(metadata.getLabels())
            .addToAnnotations(metadata.getAnnotations())
            .withOwnerReferences(metadata.getOwnerReferences())
            .endMetadata()
            .build();
    if (!wanted.equals(present)) {
      client.resource(wanted).update();
    }
  }

  List<Pod> pods(Map<String, String> labels) {
    return client.pods().inNamespace(namespace).withLabels(labels).list().getItems();
  }

  List<PersistentVolumeClaim> claims(Map<String, String> labels) {
    return client
        .persistentVolumeClaims()
        .inNamespace(namespace)
        .withLabels(labels)
        .list()
        .getItems();
  }

  /** Returns the users of a cluster, oldest first. */
  List<RaftKVUser> users(String cluster) {
    return client.resources(RaftKVUser.class).inNamespace(namespace).list().getItems().stream()
        .filter(user -> user.getSpec().cluster().equals(cluster))
        .sorted(
            Comparator.comparing((RaftKVUser user) -> user.getMetadata().getCreationTimestamp())
                .thenComparing(user -> user.getMetadata().getName()))
        .toList();
  }

  /** Returns the newest warning about the object; null if there is none. */
  @Nullable Event warning(HasMetadata object) {
    return client
        .v1()
        .events()
        .inNamespace(namespace)
        .withField("involvedObject.uid", object.getMetadata().getUid())
        .withField("type", "Warning")
        .list()
        .getItems()
        .stream()
        .max(
            Comparator.comparing(
                event ->
                    Objects.requireNonNullElse(
                        event.getLastTimestamp(), event.getMetadata().getCreationTimestamp())))
        .orElse(null);
  }

  /**
   * Logs what happened to a resource, and records it as an event. A lost event is no reason to
   * stop.
   */
  void recordEvent(HasMetadata about, boolean warning, String reason, String message) {
    ObjectMeta metadata = about.getMetadata();
    LOG.log(
        warning ? Level.WARN : Level.INFO,
        "{} {}/{}: {}: {}",
        about.getKind(),
        namespace,
        metadata.getName(),
        reason,
        message);
    String now = Conditions.time(Instant.now());
    Event event =
        new EventBuilder()
            .withNewMetadata()
            .withNamespace(namespace)
            .withName(
                metadata.getName()
                    + "."
                    + Long.toHexString(ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now())))
            .endMetadata()
            .withNewInvolvedObject()
            .withApiVersion(about.getApiVersion())
            .withKind(about.getKind())
            .withNamespace(namespace)
            .withName(metadata.getName())
            .withUid(metadata.getUid())
            .endInvolvedObject()
            .withType(warning ? "Warning" : "Normal")
            .withReason(reason)
            .withMessage(message)
            .withFirstTimestamp(now)
            .withLastTimestamp(now)
            .withCount(1)
            .withNewSource()
            .withComponent(ObjectNames.OPERATOR)
            .endSource()
            .build();
    try {
      client.resource(event).create();
    } catch (KubernetesClientException e) {
      LOG.debug("the event was not recorded: {}", describe(e));
    }
  }

  /** Replaces the status of a resource by that of the patch, a new object of the same type. */
  <T extends HasMetadata> void writeStatus(T resource, T patch) {
    patch.setMetadata(
        new ObjectMetaBuilder()
            .withNamespace(namespace)
            .withName(resource.getMetadata().getName())
            .withUid(resource.getMetadata().getUid())
            .build());
    client
        .resource(patch)
        .subresource("status")
        .patch(
            new PatchContext.Builder()
                .withPatchType(PatchType.SERVER_SIDE_APPLY)
                .withFieldManager(ObjectNames.OPERATOR)
                .withForce(true)
                .build());
  }

  static OwnerReference owner(HasMetadata owner) {
    return new OwnerReferenceBuilder()
        .withApiVersion(owner.getApiVersion())
        .withKind(owner.getKind())
        .withName(owner.getMetadata().getName())
        .withUid(owner.getMetadata().getUid())
        .withController(true)
        .build();
  }

  /** Returns whether the operator made the object for this cluster. */
  static boolean belongs(HasMetadata object, ObjectNames names) {
    return object.getMetadata().getLabels().entrySet().containsAll(names.owned().entrySet());
  }

  /** Returns the time until the next try. The rights in a deleted namespace may never return. */
  static Duration pauseAfter(KubernetesClientException error) {
    return Duration.ofSeconds(error.getCode() == 403 ? 30 : 1);
  }

  /** Returns the API server's own words for a refusal, or the cause of a failed connection. */
  static String describe(KubernetesClientException error) {
    if (error.getStatus() != null && error.getStatus().getMessage() != null) {
      return error.getStatus().getMessage();
    }
    Throwable cause = error;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return "the API server does not answer: " + cause;
  }
}
