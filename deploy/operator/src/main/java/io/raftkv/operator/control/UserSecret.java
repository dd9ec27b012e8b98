package io.raftkv.operator.control;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.raftkv.operator.api.Durations;
import io.raftkv.operator.api.RaftKVUser;
import io.raftkv.operator.api.UserSpec;
import io.raftkv.operator.shape.ObjectNames;
import io.raftkv.operator.store.Account;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A user's credentials, as its Secret keeps them.
 *
 * @param rotation the value of {@code spec.rotation} for which they were generated
 * @param previousKey the API key from before the last rotation; empty once it has ended
 * @param rotatedAt when the last rotation was made
 */
record UserSecret(
    String password, String apiKey, String rotation, String previousKey, Instant rotatedAt) {
  private static final String ROTATION = "raftkv.io/rotation";
  private static final String ROTATED_AT = "raftkv.io/rotated-at";
  private static final String PREVIOUS_KEY = "previous_api_key";

  /** Returns the credentials in a Secret. Missing ones are generated. */
  static UserSecret stored(@Nullable Secret secret) {
    Map<String, String> entries = Kube.entries(secret);
    Map<String, String> annotations =
        secret == null ? Map.of() : secret.getMetadata().getAnnotations();
    return new UserSecret(
        entries.getOrDefault("password", Secrets.random()),
        entries.getOrDefault("api_key", Secrets.randomApiKey()),
        annotations.getOrDefault(ROTATION, ""),
        entries.getOrDefault(PREVIOUS_KEY, ""),
        Instant.parse(annotations.getOrDefault(ROTATED_AT, Instant.EPOCH.toString())));
  }

  /** Returns the credentials that the user should have now. */
  static UserSecret due(@Nullable Secret secret, UserSpec spec, Instant now) {
    UserSecret present = stored(secret);
    if (secret == null || !present.rotation.equals(spec.rotation())) {
      present =
          new UserSecret(
              Secrets.random(),
              Secrets.randomApiKey(),
              spec.rotation(),
              secret == null ? "" : present.apiKey,
              now.truncatedTo(ChronoUnit.SECONDS));
    }
    return now.isBefore(present.rotatedAt.plus(Durations.parse(spec.rotationGrace())))
        ? present
        : new UserSecret(present.password, present.apiKey, present.rotation, "", present.rotatedAt);
  }

  /** Returns whether the operator made the Secret for a user of this name. */
  static boolean belongs(Secret secret, RaftKVUser user) {
    return secret.getMetadata().getOwnerReferences().stream()
        .anyMatch(
            owner ->
                owner.getKind().equals(user.getKind())
                    && owner.getName().equals(user.getMetadata().getName()));
  }

  Account account(RaftKVUser user) {
    return new Account(
        user.username(),
        password,
        user.getSpec().role(),
        user.getSpec().scopes(),
        previousKey.isEmpty() ? List.of(apiKey) : List.of(apiKey, previousKey));
  }

  ObjectMeta metadata(RaftKVUser user) {
    return new ObjectMetaBuilder()
        .withNamespace(user.getMetadata().getNamespace())
        .withName(user.secretName())
        .addToLabels(ObjectNames.MANAGED_BY, ObjectNames.OPERATOR)
        .addToAnnotations(ROTATION, rotation)
        .addToAnnotations(ROTATED_AT, rotatedAt.toString())
        .withOwnerReferences(Kube.owner(user))
        .build();
  }

  Map<String, String> entries(String username, String url, @Nullable String cas) {
    Map<String, String> entries =
        new TreeMap<>(
            Map.of("username", username, "password", password, "api_key", apiKey, "url", url));
    if (cas != null) {
      entries.put(Secrets.CA_FILE, cas);
    }
    if (!previousKey.isEmpty()) {
      entries.put(PREVIOUS_KEY, previousKey);
    }
    return entries;
  }

  /** Leaves out the secrets, which must not appear in logs. */
  @Override
  public String toString() {
    return "Credentials";
  }
}
