package io.raftkv.bootstrap.etcd.flags;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.SecuritySettings;
import io.raftkv.bootstrap.config.TlsSettings;
import io.raftkv.bootstrap.config.TransitionSettings;
import io.raftkv.bootstrap.tls.CallerAddresses;
import io.raftkv.bootstrap.tls.MemberCertificates;
import io.raftkv.bootstrap.tls.NodeCertificates;
import io.raftkv.bootstrap.tls.NodeTls;
import io.raftkv.bootstrap.tls.handshake.EngineHandshake;
import io.raftkv.bootstrap.tls.handshake.Handshake;
import io.raftkv.testkit.LogLines;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import io.raftkv.trust.TlsContexts;
import io.raftkv.trust.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the TLS between nodes that etcd's flags result in. */
final class EtcdPeerFlagsTest {
  private static final TestCa CA = TestCa.named("authority");
  private static final String HTTPS = "--listen-peer-urls=https://a:1";
  private static final String OWN = " --peer-cert-file=@cert --peer-key-file=@key";
  private static final String FILES = OWN + " --peer-trusted-ca-file=@ca";

  @TempDir private Path folder;

  private Configuration settings(String line) {
    List<String> flags =
        Stream.of(line.split(" ", -1)).map(flag -> flag.replace("@", folder + "/")).toList();
    ConfigOutcome outcome = EtcdCommandLine.read(flags, Map.of(), "3.7.0").outcome();
    return assertInstanceOf(ConfigOutcome.Run.class, outcome, outcome.toString()).configuration();
  }

  private Optional<NodeTls> peers(String line) {
    return NodeCertificates.of(settings(line), InstantSource.system()).peers();
  }

  private void write(String prefix, TestIdentity own) throws IOException {
    own.write(folder.resolve(prefix + "cert"), folder.resolve(prefix + "key"));
    Files.writeString(folder.resolve("ca"), CA.text());
  }

  private static SSLContext asPeer(NodeTls tls) {
    return TlsContexts.of(
        tls.peerKeys(),
        new TrustManager[] {
          tls.peerTrust(new CallerAddresses(() -> false, List::of), MemberCertificates.ANY)
        });
  }

  private static void callItself(NodeTls tls) throws SSLException {
    EngineHandshake.between(asPeer(tls), asPeer(tls), "127.0.0.1", true);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "http://a:1 | http://a:1 | true",
        "https://a:1 | https://a:1 | false",
        "https://a:1 | http://a:1 | false",
        "unix://a:1 | unix://a:1 | true",
        "unixs://a:1 | unixs://a:1 | false",
        "http://a:2,https://a:1 | https://a:1 | false",
        "https://a:2,http://a:1 | http://a:1 | true"
      })
  void onlyAMemberThatIsCalledByHttpAllowsPlain(
      String listen, String advertised, boolean allowsPlain) {
    Configuration settings =
        settings(
            "--listen-peer-urls="
                + listen
                + " --initial-advertise-peer-urls="
                + advertised
                + " --initial-cluster=default="
                + advertised.replace("s:", ":")
                + ",b=https://b:1"
                + FILES);
    assertTrue(TlsSettings.securesPeers(settings));
    assertEquals(allowsPlain, TransitionSettings.allowsPlainPeers(settings));
    assertEquals(allowsPlain, SecuritySettings.inForce(settings).isEmpty());
  }

  @Test
  void invalidFilesStopOnlyAMemberWithHttps() {
    assertEquals(Optional.empty(), peers("--peer-client-cert-auth" + OWN));
    assertThrows(TlsException.class, () -> peers(HTTPS + FILES));
  }

  @Test
  void withoutAFileOfCasAMemberStartsButTrustsNoPrivateOne() throws IOException {
    write("", CA.issue(CertificateSpec.node("n1")));
    NodeTls tls = peers(HTTPS + OWN).orElseThrow();
    assertThrows(SSLException.class, () -> callItself(tls));
  }

  @Test
  void theCheckOfAddressesFollowsItsFlags() {
    assertEquals(Optional.empty(), settings(HTTPS + FILES).value(TlsSettings.PEER_CHECK_ADDRESS));
    Configuration other =
        settings(
            HTTPS
                + FILES
                + " --peer-skip-client-san-verification --feature-gates=SetMemberLocalAddr=true");
    assertEquals(Optional.of(false), other.value(TlsSettings.PEER_CHECK_ADDRESS));
    assertTrue(other.value(TlsSettings.PEER_BIND_SOURCE));
  }

  @Test
  void aSeparateCertificateForCallsIsCheckedAndReloaded() throws IOException {
    String line =
        HTTPS + FILES + " --peer-client-cert-file=@calls-cert --peer-client-key-file=@calls-key";
    write("", CA.issue(CertificateSpec.server()));
    write("calls-", CA.issue(CertificateSpec.client("first")));
    NodeTls tls = peers(line).orElseThrow();
    callItself(tls);
    write("calls-", CA.issue(CertificateSpec.client("second").withKey("RSA")));
    tls.reload();
    callItself(tls);
    assertEquals(
        "CN=second",
        Handshake.between(tls.context(), true, tls.context()).getPeerPrincipal().getName());
    try (LogLines log = new LogLines(NodeCertificates.class)) {
      String shared = line + " --listen-client-urls=https://a:2" + FILES.replace("peer-", "");
      assertTrue(peers(shared + " --peer-cert-allowed-cn=server,second").isPresent());
      assertEquals(List.of(), log.lines());
      assertTrue(peers(shared).isPresent());
      assertTrue(log.lines().getFirst().contains("can act as a node"));
    }
    write("calls-", TestCa.named("other").issue(CertificateSpec.client("third")));
    String refusal = peers(line).orElseThrow().faults().getFirst();
    assertTrue(refusal.matches(".*tls.peer_client_cert_file.*tls.peer_ca_file.*"), refusal);
  }

  @Test
  void aMemberThatHasMovedToHttpsShakesHandsWithOneThatHasNot() throws IOException {
    String flags = FILES + " --peer-client-cert-auth";
    write("", CA.issue(CertificateSpec.node("n1")));
    SSLContext moved = asPeer(peers(HTTPS + flags).orElseThrow());
    write("", CA.issue(CertificateSpec.node("n2")));
    SSLContext waiting = asPeer(peers("--listen-peer-urls=http://b:1" + flags).orElseThrow());
    assertDoesNotThrow(() -> EngineHandshake.between(moved, waiting, "127.0.0.1", true));
    assertDoesNotThrow(() -> EngineHandshake.between(waiting, moved, "127.0.0.1", true));
  }

  @Test
  void aMemberStartsWithAFaultyCertificateButIsRefusedUntilItsRenewal() throws IOException {
    CertificateSpec node = CertificateSpec.node("n1");
    for (TestIdentity faulty :
        List.of(
            CA.issue(node.valid(Instant.EPOCH, node.begins())),
            CA.issue(CertificateSpec.server()),
            TestCa.named("other").issue(node))) {
      write("", faulty);
      try (LogLines log = new LogLines(NodeTls.class)) {
        NodeTls tls =
            peers(HTTPS + FILES + " --listen-client-urls=https://a:2" + OWN.replace("peer-", ""))
                .orElseThrow();
        assertTrue(log.lines().getFirst().startsWith("ERROR the node runs with a certificate"));
        assertThrows(SSLException.class, () -> callItself(tls));

        write("", CA.issue(node));
        tls.reload();
        write("", faulty);
        tls.reload();
        callItself(tls);
      }
    }
  }
}
