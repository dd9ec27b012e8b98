package io.raftkv.bootstrap.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.adapters.raft.options.PeerTls;
import io.raftkv.adapters.raft.rpc.PeerSecurity;
import io.raftkv.bootstrap.tls.handshake.EngineHandshake;
import io.raftkv.testkit.LogLines;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.trust.OwnChain;
import io.raftkv.trust.OwnKeys;
import io.raftkv.trust.issue.CertifiedKeyPair;
import java.net.InetAddress;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TokenTlsTest {
  private static final TestCa CA = TestCa.named("authority");
  private static final String BY_TOKEN = "CN=RaftKV cluster token";

  private static PeerTls token(String tokens) {
    return new TokenTls(List.of(tokens.split(" ", -1))).alone(false, null);
  }

  /** Returns the name that both sides have shown. */
  private static String handshake(PeerTls caller, PeerTls called) throws SSLException {
    SSLEngine client = new PeerSecurity(caller).toNode("127.0.0.1", 7000);
    SSLEngine server = new PeerSecurity(called).fromNode(InetAddress.getLoopbackAddress());
    EngineHandshake.between(client, server);
    assertEquals(client.getSession().getPeerPrincipal(), server.getSession().getPeerPrincipal());
    return client.getSession().getPeerPrincipal().getName();
  }

  private static void assertRefusedBothWays(PeerTls one, PeerTls other) {
    assertThrows(SSLException.class, () -> handshake(one, other));
    assertThrows(SSLException.class, () -> handshake(other, one));
  }

  /** The expected key was computed with Python's hmac and openssl pkey. */
  @Test
  void everyReleaseDerivesTheSameKey() {
    byte[] key =
        TokenTls.keyOf("Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o")
            .certificate()
            .getPublicKey()
            .getEncoded();
    assertEquals(
        "MCowBQYDK2VwAyEAV0InlLEab14n7KIQhZUazJ32v18MEaqn2y/PS1sGIVc=",
        Base64.getEncoder().encodeToString(key));
  }

  @ParameterizedTest
  @CsvSource({"old, old", "old, old new", "old new, new old", "new old, new"})
  void nodesAgreeInEachStepOfAReplacement(String one, String other) throws SSLException {
    assertEquals(BY_TOKEN, handshake(token(one), token(other)));
    assertEquals(BY_TOKEN, handshake(token(other), token(one)));
  }

  @ParameterizedTest
  @CsvSource({"old, new", "old, new old"})
  void eachSideChecksTheOther(String one, String other) {
    assertRefusedBothWays(token(one), token(other));
  }

  @Test
  void aWrongTokenIsLoggedOnlyNowAndThen() {
    PeerSecurity node = new PeerSecurity(token("ours"));
    try (LogLines log = new LogLines(PeerSecurity.class)) {
      node.handshakeFailed("the first caller", new SSLException("refused"));
      node.handshakeFailed("the second caller", new SSLException("refused"));
      assertEquals(
          List.of("WARN the first caller"),
          log.lines().stream().map(line -> line.replaceFirst(" does not share.*", "")).toList());
    }
  }

  /** Every caller gets to see the certificate. */
  @Test
  void theCertificateIsWorthlessWithoutTheToken() {
    CertifiedKeyPair seen = TokenTls.keyOf("ours");
    OwnChain forged = new OwnChain(TokenTls.keyOf("guess").key(), List.of(seen.certificate()));
    PeerTls node = token("ours");
    assertRefusedBothWays(
        node, new PeerTls(new OwnKeys(forged, forged), node.trust(), true, false, null));
  }

  @ParameterizedTest
  @ValueSource(strings = {"EC", "RSA", "Ed25519"})
  void aNodeInTransitionUsesTheTokenOnlyWhereItMust(String keyKind) throws SSLException {
    PeerTls certified =
        new PeerTls(
            CA.issue(CertificateSpec.node("n").withKey(keyKind)).keys(),
            new PeerTrust(
                CA.trust(),
                true,
                PeerTrustTest.ANY_ADDRESS,
                MemberCertificates.ANY,
                new Revocations()),
            false,
            false,
            null);
    PeerTls both = new TokenTls(List.of("ours")).beside(certified);
    assertEquals(BY_TOKEN, handshake(both, token("ours")));
    assertEquals(BY_TOKEN, handshake(token("ours"), both));
    assertEquals("CN=n", handshake(both, both));
    assertEquals("CN=n", handshake(both, certified));
    assertEquals("CN=n", handshake(certified, both));
    assertRefusedBothWays(both, token("other"));
    assertRefusedBothWays(certified, token("ours"));
  }
}
