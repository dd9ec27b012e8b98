package io.raftkv.adapters.http.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.adapters.http.ServedStore;
import io.raftkv.application.admission.ServerTls;
import io.raftkv.testkit.access.AccessUseCases;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that a client with a certificate is the user whose name the certificate has. */
final class CertificateCallersTest {
  private static final TestCa AUTHORITY = TestCa.named("authority");
  private static final TestIdentity SERVER = AUTHORITY.issue(CertificateSpec.server());
  private static final byte[] NO_BODY = {};
  private static final String AS_ADMIN = "X-API-Key: " + AccessUseCases.ADMIN_KEY;

  private ServedStore server;

  @BeforeEach
  void start() throws IOException {
    server =
        ServedStore.locked(
            setup ->
                setup.tls =
                    new ServerTls(
                        () -> AUTHORITY.context(SERVER),
                        true,
                        false,
                        List.of("TLSv1.3", "TLSv1.2"),
                        List.of()));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private RawHttp connect(String commonName) throws IOException {
    return new RawHttp(
        server.endpoint.address(),
        AUTHORITY.context(AUTHORITY.issue(CertificateSpec.client(commonName))));
  }

  @Test
  void certificateIdentifiesTheUserOfItsName() throws IOException {
    try (RawHttp admin = connect("admin")) {
      RawHttp.Response me = admin.call("GET", "/auth/me", NO_BODY);
      assertEquals(200, me.status(), me.text());
      assertEquals("admin", HttpTestCase.json(me).path("username").asText());
      assertEquals(200, admin.call("GET", "/auth/users", NO_BODY).status());
    }
  }

  @Test
  void certificateWithAnUnknownNameIsRefused() throws IOException {
    try (RawHttp untrusted = connect("stranger")) {
      HttpTestCase.assertError(401, "unauthenticated", untrusted.call("GET", "/auth/me", NO_BODY));
      assertEquals(200, untrusted.call("GET", "/health", NO_BODY).status());
      assertEquals(200, untrusted.call("GET", "/auth/me", NO_BODY, AS_ADMIN).status());
    }
  }

  @Test
  void disabledUserIsRefusedWithACertificate() throws IOException {
    byte[] ann =
        "{\"username\":\"ann\",\"password\":\"password-of-ann\",\"role\":\"read\"}"
            .getBytes(StandardCharsets.UTF_8);
    try (RawHttp client = connect("ann")) {
      RawHttp.Response made = client.call("POST", "/auth/users", ann, AS_ADMIN);
      String id = HttpTestCase.json(made).path("id").asText();
      assertEquals(200, client.call("GET", "/keys", NO_BODY).status());
      assertEquals(403, client.call("PUT", "/keys/k", NO_BODY).status());
      assertEquals(
          200, client.call("POST", "/auth/users/" + id + "/disable", NO_BODY, AS_ADMIN).status());
      HttpTestCase.assertError(401, "unauthenticated", client.call("GET", "/keys", NO_BODY));
    }
  }

  @Test
  void sentCredentialsTakePrecedenceOverTheCertificate() throws IOException {
    try (RawHttp admin = connect("admin")) {
      assertEquals(401, admin.call("GET", "/keys", NO_BODY, "X-API-Key: none").status());
      assertEquals(
          400, admin.call("POST", "/auth/refresh", NO_BODY).status(), "a certificate is no token");
    }
  }
}
