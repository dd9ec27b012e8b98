package io.raftkv.bootstrap.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class SecretFingerprintsTest {
  private static final UUID CLUSTER = new UUID(1, 2);

  @Test
  void fingerprintDependsOnSecretAndClusterAndIsShort() {
    List<String> fingerprints = SecretFingerprints.of(List.of("first secret", "second"), CLUSTER);
    assertEquals(fingerprints, SecretFingerprints.of(List.of("first secret", "second"), CLUSTER));
    assertNotEquals(fingerprints.getFirst(), fingerprints.getLast());
    assertNotEquals(
        fingerprints, SecretFingerprints.of(List.of("first secret", "second"), new UUID(1, 3)));
    assertEquals(4, fingerprints.getFirst().length(), "more would help to guess the secret");
  }
}
