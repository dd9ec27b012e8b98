package io.raftkv.bootstrap.tls;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.tls.handshake.EngineHandshake;
import io.raftkv.testkit.LogLines;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import io.raftkv.trust.TlsContexts;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests whose certificates a node accepts from other nodes, as a client and as a server. */
final class PeerTrustTest {
  static final CallerAddresses ANY_ADDRESS = new CallerAddresses(() -> false, List::of);

  private static final TestCa AUTHORITY = TestCa.named("authority");
  private static final TestCa OTHER = TestCa.named("other");
  private static final TestIdentity NODE = AUTHORITY.issue(CertificateSpec.node("n1"));

  /** Returns the context of a node, which trusts the same certificates as a real node. */
  private static SSLContext node(TestIdentity own) throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        new KeyManager[] {own.keys()},
        new TrustManager[] {
          new PeerTrust(
              AUTHORITY.trust(), true, ANY_ADDRESS, MemberCertificates.ANY, new Revocations())
        },
        null);
    return context;
  }

  private static void handshake(SSLContext server, SSLContext client) throws SSLException {
    EngineHandshake.between(server, client, "127.0.0.1", true);
  }

  @Test
  void nodesAcceptEachOther() throws GeneralSecurityException {
    TestIdentity other = AUTHORITY.issue(CertificateSpec.node("n2"));
    assertDoesNotThrow(() -> handshake(node(NODE), node(other)));
    TestIdentity unrestricted =
        AUTHORITY.issue(
            new CertificateSpec(
                "CN=n3",
                CertificateSpec.node("n3").hosts(),
                Set.of(),
                "RSA",
                CertificateSpec.node("n3").begins(),
                CertificateSpec.node("n3").ends()));
    assertDoesNotThrow(() -> handshake(node(NODE), node(unrestricted)));
    assertDoesNotThrow(() -> handshake(node(unrestricted), node(NODE)));
  }

  @Test
  void aClientCertificateIsNotAcceptedFromANode() throws GeneralSecurityException {
    TestIdentity client = AUTHORITY.issue(CertificateSpec.client("admin").forHosts("127.0.0.1"));
    try (LogLines log = new LogLines(PeerTrust.class)) {
      SSLContext node = node(NODE);
      assertThrows(SSLException.class, () -> handshake(node, AUTHORITY.context(client)));
      assertThrows(SSLException.class, () -> handshake(node, AUTHORITY.context(client)));
      assertEquals(1, log.lines().size(), "repeated attempts are logged once");
      assertTrue(log.lines().getFirst().contains("CN=admin"), log.lines().toString());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "n2, n2.members.test, true",
    "n2, *.members.test, true",
    "n2, ::1, true",
    "n1, new-host.test, true",
    "ann, laptop.test, false",
    "ann, , false"
  })
  void aCertificateWithBothUsagesMustBeOfAMember(
      String name, @Nullable String host, boolean passes) {
    MemberCertificates members = new MemberCertificates(() -> List.of("n2.members.test", "[::1]"));
    SSLContext server =
        TlsContexts.of(
            NODE.keys(),
            new TrustManager[] {
              new PeerTrust(AUTHORITY.trust(), true, ANY_ADDRESS, members, new Revocations())
            });
    CertificateSpec spec = CertificateSpec.node(name);
    SSLContext client =
        withKeys(AUTHORITY.issue(host == null ? spec.forHosts() : spec.forHosts(host)));
    if (passes) {
      assertDoesNotThrow(() -> handshake(server, client));
    } else {
      assertThrows(SSLException.class, () -> handshake(server, client));
    }
  }

  @Test
  void aServerCertificateIsNotAcceptedFromANode() {
    TestIdentity server = AUTHORITY.issue(CertificateSpec.server());
    assertThrows(SSLException.class, () -> handshake(AUTHORITY.context(server), node(NODE)));
  }

  @Test
  void certificatesOfOtherCasAreRefused() {
    TestIdentity untrusted = OTHER.issue(CertificateSpec.node("n1"));
    assertThrows(SSLException.class, () -> handshake(node(NODE), withKeys(untrusted)));
    assertThrows(SSLException.class, () -> handshake(OTHER.context(untrusted), node(NODE)));
  }

  /** Returns a context that sends this certificate and trusts the node. */
  private static SSLContext withKeys(TestIdentity own) {
    return AUTHORITY.context(own);
  }

  @Test
  void theCertificateMustNameTheHost() throws GeneralSecurityException {
    SSLContext elsewhere = node(AUTHORITY.issue(CertificateSpec.node("n2").forHosts("n2.example")));
    assertThrows(SSLException.class, () -> handshake(elsewhere, node(NODE)));
    assertDoesNotThrow(() -> EngineHandshake.between(elsewhere, node(NODE), "n2.example", true));
    assertThrows(
        SSLException.class,
        () -> EngineHandshake.between(elsewhere, node(NODE), "n2.example", false),
        "a client that does not check the host name must not connect");
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.2, 127.0.0.2, true",
    "127.0.0.2, 127.0.0.3, false",
    "127.0.0.2, , false",
    "::1, ::1, true",
    ", 127.0.0.3, true",
    "N2.members.test, 127.0.0.2, true",
    "alias.test, 127.0.0.2, true",
    "alias.test, 127.0.0.3, false",
    "*.members.test, 127.0.0.2, true",
    "*.members.test, 127.0.0.3, false",
    "*.reverse.test, 127.0.0.3, true",
    "*.verse.test, 127.0.0.3, false"
  })
  void aCallerComesFromAHostOfItsCertificate(
      @Nullable String named, @Nullable String caller, boolean passes) {
    CallerAddresses addresses =
        new CallerAddresses(
            () -> true,
            () -> List.of("n2.members.test"),
            _ -> List.of(InetAddress.ofLiteral("127.0.0.2")),
            _ -> "a.b.reverse.test");
    SSLContext server =
        TlsContexts.of(
            NODE.keys(),
            new TrustManager[] {
              new PeerTrust(
                  AUTHORITY.trust(), true, addresses, MemberCertificates.ANY, new Revocations())
            });
    CertificateSpec spec = CertificateSpec.node("n2");
    SSLContext client =
        withKeys(AUTHORITY.issue(named == null ? spec.forHosts() : spec.forHosts(named)));
    Executable call = () -> EngineHandshake.between(server, client, "127.0.0.1", true, caller);
    if (passes) {
      assertDoesNotThrow(call);
    } else {
      assertThrows(SSLException.class, call);
    }
  }
}
