package io.raftkv.bootstrap.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class SecretFingerprintsTest {
  private static final UUID CLUSTER = new UUID(1, 2);

  @Test
  void markDependsOnSecretAndClusterAndIsShort() {
    List<String> marks = SecretFingerprints.of(List.of("first secret", "second"), CLUSTER);
    assertEquals(marks, SecretFingerprints.of(List.of("first secret", "second"), CLUSTER));
    assertNotEquals(marks.getFirst(), marks.getLast());
    assertNotEquals(
        marks, SecretFingerprints.of(List.of("first secret", "second"), new UUID(1, 3)));
    assertEquals(4, marks.getFirst().length(), "more would help to guess the secret");
  }

  @Test
  void nodesAgreeIfEachAcceptsTheTokensOfTheOther() {
    assertTrue(SecretFingerprints.agree(List.of("a"), List.of("a", "b")));
    assertTrue(SecretFingerprints.agree(List.of("b", "a"), List.of("a", "b")));
    assertFalse(SecretFingerprints.agree(List.of("a"), List.of("b", "a")));
    assertFalse(SecretFingerprints.agree(List.of("a"), List.of("b")));
    assertTrue(
        SecretFingerprints.agree(List.of("a"), List.of()), "the other checks no credentials");
  }
}
