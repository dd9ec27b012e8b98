package io.raftkv.operator.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class RenewalTest {
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
  private static final List<String> HOSTS =
      List.of("store.db.svc", "*.store-peers.db.svc", "127.0.0.1", "::1");

  private Renewal renewal =
      new Renewal(HOSTS, Duration.ofDays(90), Duration.ofDays(45), Duration.ofDays(300));
  private Map<String, String> cas = Map.of();
  private Map<String, String> nodes = Map.of();

  private static Instant day(int number) {
    return START.plus(Duration.ofDays(number));
  }

  private Map<String, String> reconcile(int day) {
    cas = renewal.cas(cas, day(day));
    nodes = renewal.nodes(nodes, cas, day(day));
    return nodes;
  }

  private static void verify(Map<String, String> server, Map<String, String> client, int day)
      throws GeneralSecurityException {
    PKIXParameters parameters =
        new PKIXParameters(
            Pem.certificates(client.get("ca.crt")).stream()
                .filter(ca -> ca.getNotAfter().toInstant().isAfter(day(day)))
                .map(ca -> new TrustAnchor(ca, null))
                .collect(Collectors.toSet()));
    parameters.setRevocationEnabled(false);
    parameters.setDate(Date.from(day(day)));
    assertNotNull(
        CertPathValidator.getInstance("PKIX")
            .validate(
                CertificateFactory.getInstance("X.509")
                    .generateCertPath(Pem.certificates(server.get("tls.crt"))),
                parameters));
  }

  @Test
  void renewsOnlyWhenItIsDue() {
    Map<String, String> first = reconcile(0);
    Map<String, String> firstCas = cas;
    assertEquals(first, reconcile(44));
    assertNotEquals(first.get("tls.key"), reconcile(45).get("tls.key"));
    assertEquals(first.get("ca.crt"), nodes.get("ca.crt"));
    assertEquals(firstCas, cas);
  }

  @Test
  void nodesWithFilesThatAreWeeksApartTrustEachOtherOverSeveralAuthorities()
      throws GeneralSecurityException {
    List<Map<String, String>> history = new ArrayList<>();
    for (int day = 0; day < 800; day += 5) {
      history.add(reconcile(day));
      Map<String, String> older = history.get(Math.max(0, history.size() - 8));
      verify(nodes, older, day);
      verify(older, nodes, day);
      assertTrue(Pem.certificates(nodes.get("ca.crt")).size() <= 2);
    }
    assertFalse(
        String.valueOf(nodes.get("ca.crt"))
            .contains(String.valueOf(history.getFirst().get("ca.crt"))));
    assertTrue(history.stream().map(secret -> secret.get("tls.crt")).distinct().count() < 30);
  }

  @Test
  void aLostKeyOfTheAuthorityBreaksNoTrust() throws GeneralSecurityException {
    Map<String, String> before = reconcile(0);
    cas =
        Map.of(
            "a.crt",
            "nonsense",
            "a.key",
            "-----BEGIN PRIVATE KEY-----\n!\n-----END PRIVATE KEY-----\n");
    Map<String, String> announced = reconcile(1);
    verify(announced, before, 1);
    verify(reconcile(50), announced, 50);
  }

  @Test
  void beginsAnewAfterEverythingHasExpired() throws GeneralSecurityException {
    reconcile(0);
    verify(reconcile(1000), nodes, 1000);
    assertEquals(1, Pem.certificates(nodes.get("ca.crt")).size());
  }

  @Test
  void otherHostsOrAShorterValidityGetANewCertificate() throws GeneralSecurityException {
    reconcile(0);
    renewal =
        new Renewal(
            List.of("kv.example"), Duration.ofDays(90), Duration.ofDays(45), Duration.ofDays(300));
    assertEquals(
        List.of(List.of(2, "kv.example")),
        List.copyOf(
            Pem.certificates(reconcile(1).get("tls.crt")).getFirst().getSubjectAlternativeNames()));
    renewal =
        new Renewal(
            List.of("kv.example"), Duration.ofDays(2), Duration.ofDays(1), Duration.ofDays(300));
    assertEquals(
        day(4), Pem.certificates(reconcile(2).get("tls.crt")).getFirst().getNotAfter().toInstant());
  }
}
