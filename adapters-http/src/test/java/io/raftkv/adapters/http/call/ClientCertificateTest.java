package io.raftkv.adapters.http.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.adapters.http.RawHttp;
import io.raftkv.adapters.http.options.EdgeOptions;
import io.raftkv.adapters.http.options.HttpOptions;
import io.raftkv.adapters.http.socket.HttpListener;
import io.raftkv.adapters.http.socket.ParseErrorHandler;
import io.raftkv.application.admission.ClusterTokens;
import io.raftkv.application.admission.MetricsAuth;
import io.raftkv.application.admission.ServerTls;
import io.raftkv.application.syntax.CertificateName;
import io.raftkv.application.syntax.RequestIds;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import io.undertow.server.HttpHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ClientCertificateTest {
  private static @Nullable String nameIn(String subject) {
    return CertificateName.of(new X500Principal(subject));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "CN=admin; admin",
        "cn=Admin; Admin",
        "CN=a.b-c_d@e9,OU=x,O=y; a.b-c_d@e9",
        "OU=x+CN=bob,O=y; bob",
        "CN=admin+CN=admin; admin",
        "O=\"CN=root\",CN=bob; bob",
        "'O=x\\,CN=root,CN=bob'; bob",
      })
  void singleCommonNameIsUsed(String subject, String name) {
    assertEquals(name, nameIn(subject));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "O=x",
        "CN=a,CN=b",
        "CN=a b",
        "CN=\"a,b\"",
        "CN=ad\u0000min",
        "CN=admin\\00",
        "CN=\u0430dmin", // a Cyrillic letter
        "CN=admin\u200b",
        "CN=a/b",
        "CN=",
        "CN=#0401ff",
      })
  void invalidUserNameIsIgnored(String subject) {
    assertNull(nameIn(subject));
  }

  @Test
  void nameHasAtMost64Characters() {
    assertEquals("x".repeat(64), nameIn("CN=" + "x".repeat(64)));
    assertNull(nameIn("CN=" + "x".repeat(65)));
  }

  @Test
  void allCallsOfAConnectionHaveItsName() throws Exception {
    TestCa authority = TestCa.named("authority");
    TestIdentity server = authority.issue(CertificateSpec.server());
    List<String> seen = Collections.synchronizedList(new ArrayList<>());
    assertEquals(
        List.of("admin", "admin"),
        names(
            new ServerTls(
                () -> authority.context(server),
                true,
                false,
                List.of("TLSv1.3", "TLSv1.2"),
                List.of()),
            seen,
            authority,
            authority.issue(CertificateSpec.client("admin"))));
    assertEquals(
        List.of("null", "null"),
        names(
            new ServerTls(
                () -> authority.context(server),
                true,
                false,
                List.of("TLSv1.3", "TLSv1.2"),
                List.of()),
            seen,
            authority,
            authority.issue(CertificateSpec.client("x").named("CN=a,CN=b"))));
    assertEquals(
        List.of("null", "null"),
        names(
            new ServerTls(
                () -> authority.context(server),
                false,
                false,
                List.of("TLSv1.3", "TLSv1.2"),
                List.of()),
            seen,
            authority,
            null));
    assertEquals(List.of("null", "null"), names(null, seen, null, null));
  }

  private static List<String> names(
      @Nullable ServerTls tls,
      List<String> seen,
      @Nullable TestCa authority,
      @Nullable TestIdentity client)
      throws IOException, InterruptedException {
    seen.clear();
    HttpHandler handler =
        exchange -> {
          seen.add(String.valueOf(ClientCertificate.nameOf(exchange.getConnection())));
          exchange.endExchange();
        };
    HttpListener listener =
        HttpListener.open(
            new HttpOptions(
                "127.0.0.1",
                0,
                1_000,
                100,
                10,
                Duration.ofSeconds(10),
                Duration.ofSeconds(10),
                "1",
                false,
                MetricsAuth.WITH_TENANTS,
                new ClusterTokens(List.of()),
                new ClusterTokens(List.of()),
                EdgeOptions.PLAIN,
                tls,
                0),
            handler,
            handler,
            new ParseErrorHandler(
                new RequestIds(ThreadLocalRandom.current()), (status, bytes, id, peer) -> {}, ""));
    try (RawHttp http =
        new RawHttp(listener.address(), authority == null ? null : authority.context(client))) {
      assertEquals(200, http.call("GET", "/", new byte[0]).status());
      assertEquals(200, http.call("GET", "/", new byte[0]).status());
    } finally {
      listener.stopAccepting();
      listener.close();
    }
    return List.copyOf(seen);
  }
}
