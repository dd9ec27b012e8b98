package io.raftkv.bootstrap.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.trust.PemText;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ChainExpiryTest {
  private final TestCa ending = TestCa.named("ending", 1);
  private final TestCa lasting = TestCa.named("lasting", 3_650);

  private static ChainExpiry expiry(TestCa issuer, TestCa... trusted) {
    String text = Stream.of(trusted).map(TestCa::text).collect(Collectors.joining());
    return ChainExpiry.of(
        issuer.issue(CertificateSpec.node("n1")).chain(),
        new PemText("ca", "ca.pem", text).certificates());
  }

  @Test
  void theAuthorityOfTheOwnChainCounts() {
    assertEquals("the authority CN=ending", expiry(ending, lasting, ending).what());
    assertFalse(expiry(lasting, lasting, ending).isOfAuthority());
  }

  @Test
  void aFileWithTheAuthoritiesOfOthersEndsWithTheLastOfThem() {
    assertTrue(expiry(lasting, ending).isOfAuthority());
    assertFalse(expiry(lasting, ending, TestCa.named("third", 3_650)).isOfAuthority());
  }
}
