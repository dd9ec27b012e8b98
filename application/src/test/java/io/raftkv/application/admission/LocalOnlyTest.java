package io.raftkv.application.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.application.api.Arrival;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LocalOnlyTest {
  private static final LocalOnly RULE = LocalOnly.on(false, List.of("Store-1"));

  @ParameterizedTest
  @CsvSource({
    ", true",
    "localhost:8080, true",
    "LOCALHOST., true",
    "app.localhost:1, true",
    "127.0.0.1:8080, true",
    "192.0.2.1, true",
    "[::1]:8080, true",
    "store-1:8080, true",
    "page.example:8080, false",
    "localhost.page.example, false",
    "pagelocalhost, false",
    "127.0.0.1.page.example, false",
    "store-1.page.example, false",
  })
  void plainHttpMustNameTheNode(String host, boolean isServed) {
    assertEquals(isServed, RULE.refusal(new Arrival(true, false, host)) == null);
    assertNull(RULE.refusal(new Arrival(true, true, host)));
    assertNotNull(RULE.refusal(new Arrival(false, false, host)));
    assertNull(LocalOnly.OFF.refusal(new Arrival(false, false, host)));
  }

  @Test
  void mandatoryCertificatesAdmitOnlyConnectionsWithTls() {
    LocalOnly certified = LocalOnly.on(true, List.of());
    assertNull(certified.refusal(new Arrival(false, true, null)));
    assertNotNull(certified.refusal(new Arrival(false, false, null)));
    assertNotNull(RULE.refusal(new Arrival(false, true, null)));
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, 127.0.1.1, true",
    "::1, ::1, true",
    "192.0.2.1, 192.0.2.1, true",
    "192.0.2.7, 192.0.2.1, false",
    "192.0.2.7, 127.0.0.1, false",
    "127.0.0.6, 192.0.2.1, false", // as the sidecar of a service mesh forwards other pods' calls
  })
  void aConnectionIsLocalByBothOfItsEnds(String client, String called, boolean isLocal) {
    assertEquals(
        isLocal,
        ClientNetwork.isSameMachine(InetAddress.ofLiteral(client), InetAddress.ofLiteral(called)));
  }
}
