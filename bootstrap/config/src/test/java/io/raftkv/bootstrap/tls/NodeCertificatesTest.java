package io.raftkv.bootstrap.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.tls.handshake.Handshake;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import io.raftkv.trust.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeCertificatesTest {
  private static final TestCa CLIENTS = TestCa.named("clients");
  private static final TestCa PEERS = TestCa.named("peers");

  @TempDir private Path folder;

  private NodeCertificates load(String... more) throws IOException {
    CLIENTS.issue(CertificateSpec.server()).write(folder.resolve("cert"), folder.resolve("key"));
    PEERS
        .issue(CertificateSpec.node("n1"))
        .write(folder.resolve("peer-cert"), folder.resolve("peer-key"));
    Files.writeString(folder.resolve("ca"), CLIENTS.text());
    Files.writeString(folder.resolve("peer-ca"), PEERS.text());
    List<String> flags = new ArrayList<>(List.of(more));
    flags.addAll(List.of("--raft.enabled", "--tls.enabled", "--tls.enable-mtls"));
    for (String file : List.of("cert", "key", "ca", "peer-cert", "peer-key", "peer-ca")) {
      flags.add("--tls." + file + "-file=" + folder.resolve(file));
    }
    ConfigOutcome outcome = ConfigSource.load(flags.toArray(String[]::new), Map.of(), false, "1");
    return NodeCertificates.of(
        assertInstanceOf(ConfigOutcome.Run.class, outcome).configuration(), InstantSource.system());
  }

  private static boolean accepts(Optional<NodeTls> side, TestIdentity caller) {
    try {
      return Handshake.between(
              side.orElseThrow().context(), true, TestCa.contextTrusting(caller, CLIENTS, PEERS))
          != null;
    } catch (IOException refused) {
      return false;
    }
  }

  @Test
  void clientsAndPeersHaveTheirOwnAuthorities() throws IOException {
    NodeCertificates tls = load();
    TestIdentity client = CLIENTS.issue(CertificateSpec.node("a"));
    TestIdentity peer = PEERS.issue(CertificateSpec.node("a"));
    assertTrue(accepts(tls.clients(), client));
    assertTrue(accepts(tls.peers(), peer));
    assertFalse(accepts(tls.clients(), peer));
    assertFalse(accepts(tls.peers(), client));
  }

  @Test
  void namesNarrowWhatAnAuthorityHasSigned() throws IOException {
    NodeCertificates tls = load("--tls.peer-names=n1,n 2", "--tls.client-hosts=a.example,::1");
    assertTrue(accepts(tls.peers(), PEERS.issue(CertificateSpec.node("n 2"))));
    assertFalse(accepts(tls.peers(), PEERS.issue(CertificateSpec.node("n3"))));
    Map.of("A.example", true, "*.example", true, "b.example", false, "127.0.0.1", false)
        .forEach(
            (host, expected) ->
                assertEquals(
                    expected,
                    accepts(
                        tls.clients(),
                        CLIENTS.issue(CertificateSpec.client("a.example").forHosts(host))),
                    host));
  }

  /** Writes a list with this certificate. The file is trusted as it is, whoever has signed it. */
  @SuppressWarnings("JavaUtilDate") // Bouncy Castle takes no other type
  private Path revoke(TestIdentity identity) throws Exception {
    X509Certificate certificate = identity.chain().getFirst();
    var list =
        new JcaX509v2CRLBuilder(certificate.getIssuerX500Principal(), new Date(0))
            .addCRLEntry(certificate.getSerialNumber(), new Date(0), 0);
    return Files.write(
        folder.resolve("crl"),
        list.build(new JcaContentSignerBuilder("SHA256withECDSA").build(identity.key()))
            .getEncoded());
  }

  @Test
  void aChangedRevocationListHoldsWithoutARestart() throws Exception {
    TestIdentity first = CLIENTS.issue(CertificateSpec.client("a"));
    TestIdentity second = CLIENTS.issue(CertificateSpec.client("b"));
    NodeCertificates tls = load("--tls.crl-file=" + revoke(first));
    assertFalse(accepts(tls.clients(), first));
    assertTrue(accepts(tls.clients(), second));
    var _ = revoke(second);
    tls.all().forEach(NodeTls::reload);
    assertFalse(accepts(tls.clients(), second));
    assertThrows(TlsException.class, () -> load("--tls.crl-file=" + folder.resolve("ca")));
  }
}
