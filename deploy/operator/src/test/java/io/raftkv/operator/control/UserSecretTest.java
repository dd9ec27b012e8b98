package io.raftkv.operator.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.raftkv.operator.api.RaftKVUser;
import io.raftkv.operator.api.Specs;
import io.raftkv.operator.api.UserSpec;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class UserSecretTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final RaftKVUser ANN = Specs.user("");

  private static Secret secret(UserSecret credentials) {
    Map<String, String> data = new HashMap<>();
    credentials
        .entries("ann", "http://a", null)
        .forEach(
            (key, value) ->
                data.put(
                    key,
                    Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8))));
    return new SecretBuilder().withMetadata(credentials.metadata(ANN)).withData(data).build();
  }

  @Test
  void aRotationKeepsThePreviousKeyForItsGrace() {
    UserSecret first = UserSecret.due(null, ANN.getSpec(), NOW);
    assertEquals(first, UserSecret.due(secret(first), ANN.getSpec(), NOW.plusSeconds(9999)));
    UserSpec rotated = Specs.user("rotation: b").getSpec();
    UserSecret second = UserSecret.due(secret(first), rotated, NOW);
    assertNotEquals(first.password(), second.password());
    assertEquals(
        List.of(second.apiKey(), first.apiKey()),
        UserSecret.due(secret(second), rotated, NOW.plusSeconds(599)).account(ANN).apiKeys());
    assertEquals(
        List.of(second.apiKey()),
        UserSecret.due(secret(second), rotated, NOW.plusSeconds(600)).account(ANN).apiKeys());
  }

  @Test
  void anotherSecretIsNotTheUsers() {
    assertTrue(UserSecret.belongs(secret(UserSecret.due(null, ANN.getSpec(), NOW)), ANN));
    assertFalse(
        UserSecret.belongs(
            new SecretBuilder().withNewMetadata().withName("ann").endMetadata().build(), ANN));
  }
}
