package io.raftkv.bootstrap.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.tls.handshake.Handshake;
import io.raftkv.testkit.LogLines;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import io.raftkv.trust.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which TLS files a node accepts at the start and later, and how it reports the others. */
final class NodeTlsTest {
  private static final TestCa AUTHORITY = TestCa.named("authority");
  private static final TestCa OTHER = TestCa.named("other");

  @TempDir Path folder;
  private Instant now = Instant.now();

  private Path file(String name) {
    return folder.resolve(name);
  }

  private TlsFiles files(boolean withCas) {
    return new TlsFiles(
        "tls.",
        file("cert.pem"),
        file("key.pem"),
        withCas ? file("ca.pem") : null,
        null,
        AllowedNames.ALL,
        false,
        null,
        null,
        null);
  }

  private void write(TestIdentity own, TestCa ca) throws IOException {
    own.write(file("cert.pem"), file("key.pem"));
    Files.writeString(file("ca.pem"), ca.text());
  }

  private NodeTls standalone() {
    return new NodeTls(files(false), false, false, () -> now);
  }

  private NodeTls inCluster() {
    return new NodeTls(files(true), true, false, () -> now);
  }

  private static X509Certificate certificateOf(NodeTls tls) {
    String alias = tls.peerKeys().getServerAliases("EC", null)[0];
    return tls.peerKeys().getCertificateChain(alias)[0];
  }

  @ParameterizedTest
  @CsvSource({"EC,false", "EC,true", "RSA,false", "RSA,true"})
  void ecAndRsaKeysAreReadInOldAndNewFormats(String kind, boolean oldForm) throws IOException {
    TestIdentity own = AUTHORITY.issue(CertificateSpec.server().withKey(kind));
    write(own, AUTHORITY);
    if (oldForm) {
      Files.writeString(file("key.pem"), own.oldKeyText());
    }
    NodeTls tls = standalone();
    String alias = tls.peerKeys().getServerAliases(kind, null)[0];
    assertEquals(own.chain().getFirst(), tls.peerKeys().getCertificateChain(alias)[0]);
    // The handshake proves that the key matches. The JDK's own key class signs faster.
    assertEquals(own.key().getClass(), tls.peerKeys().getPrivateKey(alias).getClass());
    assertNotNull(Handshake.between(tls.context(), false, AUTHORITY.context(null)));
  }

  /** The files contain what openssl writes before an EC key and before a certificate. */
  @Test
  void otherTextInTheFilesIsIgnored() throws IOException {
    TestIdentity own = AUTHORITY.issue(CertificateSpec.server());
    Files.writeString(
        file("key.pem"),
        "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n"
            + own.oldKeyText());
    Files.writeString(
        file("cert.pem"), "Certificate:\n    Data:\n        Version: 3\n" + own.chainText());
    assertEquals(own.chain().getFirst(), certificateOf(standalone()));
  }

  @Test
  void theWholeChainIsSent() throws IOException {
    TestCa between = AUTHORITY.intermediate("between").intermediate("below");
    TestIdentity own = between.issue(CertificateSpec.node("n1"));
    assertEquals(3, own.chain().size());
    write(own, AUTHORITY);
    NodeTls tls = inCluster();
    assertEquals(
        own.chain(),
        List.of(
            tls.peerKeys().getCertificateChain(tls.peerKeys().getServerAliases("EC", null)[0])));
    assertNotNull(Handshake.between(tls.context(), false, AUTHORITY.context(null)));
    Files.writeString(
        file("cert.pem"),
        own.chainText()
            .replaceFirst(
                "(?s)^(.*?END CERTIFICATE-----\n)(.*?END CERTIFICATE-----\n)(.*)$", "$1$3$2"));
    Files.writeString(
        file("cert.pem"),
        OTHER.text() + TestCa.named("authority").text() + own.chainText(),
        StandardOpenOption.APPEND);
    assertEquals(
        own.chain(),
        List.of(
            Handshake.between(inCluster().context(), false, AUTHORITY.context(null))
                .getLocalCertificates()),
        "the order, repeats and other authorities make no difference");
  }

  private void assertRefused(String setting, String why) {
    TlsException error = assertThrows(TlsException.class, this::inCluster);
    String line = String.valueOf(error.getMessage());
    assertTrue(line.startsWith(setting + " " + folder), line);
    assertTrue(line.contains(why), line);
    assertEquals(1, line.lines().count());
  }

  @Test
  void invalidFilesPreventTheStart() throws IOException {
    TestIdentity own = AUTHORITY.issue(CertificateSpec.node("n1"));
    assertRefused("tls.cert_file", "no such file");
    write(own, AUTHORITY);
    Files.writeString(file("key.pem"), "");
    assertRefused("tls.key_file", "no private key");
    Files.writeString(file("key.pem"), own.keyText().substring(0, 60));
    assertRefused("tls.key_file", "no private key");
    Files.writeString(file("key.pem"), AUTHORITY.issue(CertificateSpec.node("n1")).keyText());
    assertRefused("tls.key_file", "not the key of the certificate");
    TestIdentity rsa = AUTHORITY.issue(CertificateSpec.node("n1").withKey("RSA"));
    Files.writeString(file("key.pem"), rsa.keyText());
    assertRefused("tls.key_file", "not the key of the certificate");
    Files.writeString(
        file("key.pem"),
        "-----BEGIN ENCRYPTED PRIVATE KEY-----\nMIIB\n-----END ENCRYPTED PRIVATE KEY-----\n");
    assertRefused("tls.key_file", "encrypted");
    write(own, AUTHORITY);
    Files.writeString(file("cert.pem"), own.keyText());
    assertRefused("tls.cert_file", "no certificate");
    Files.writeString(file("cert.pem"), own.chainText().substring(0, 200));
    assertRefused("tls.cert_file", "no certificate");
    write(own, AUTHORITY);
    Files.delete(file("ca.pem"));
    assertRefused("tls.ca_file", "no such file");
    Files.writeString(file("ca.pem"), own.chainText() + own.chainText().substring(0, 200));
    assertRefused("tls.ca_file", "a damaged one");
    byte[] sound = Base64.getMimeDecoder().decode(own.chainText().split("-----", -1)[2]);
    String longer = Base64.getMimeEncoder().encodeToString(Arrays.copyOf(sound, sound.length + 3));
    Files.writeString(
        file("ca.pem"), "-----BEGIN CERTIFICATE-----\n" + longer + "\n-----END CERTIFICATE-----\n");
    assertRefused("tls.ca_file", "a damaged one");
    Files.writeString(file("ca.pem"), "nothing");
    assertRefused("tls.ca_file", "no certificate");
    write(own, OTHER);
    assertRefused("tls.cert_file", "would refuse the certificate");
    Files.writeString(file("ca.pem"), OTHER.text() + AUTHORITY.text());
    assertNotNull(inCluster());
  }

  @Test
  void aCertificateMustFitItsUseAndBeValidNow() throws IOException {
    write(AUTHORITY.issue(CertificateSpec.client("n1")), AUTHORITY);
    assertRefused("tls.cert_file", "not one for servers");
    write(AUTHORITY.issue(CertificateSpec.server()), AUTHORITY);
    assertRefused("tls.cert_file", "clientAuth");
    assertNotNull(standalone()); // a standalone server is never a TLS client
    Instant begins = now.plus(Duration.ofDays(1));
    write(
        AUTHORITY.issue(CertificateSpec.node("n1").valid(begins, begins.plus(Duration.ofDays(1)))),
        AUTHORITY);
    assertRefused("tls.cert_file", "not valid before");
    now = begins.plusSeconds(1);
    assertNotNull(standalone());
    now = begins.plus(Duration.ofDays(2));
    assertRefused("tls.cert_file", "expired");
    write(
        AUTHORITY.issue(CertificateSpec.node("n1").valid(begins, now.plusSeconds(60))), AUTHORITY);
    assertNotNull(standalone());
  }

  @Test
  void changedFilesAreLoaded() throws IOException {
    write(AUTHORITY.issue(CertificateSpec.node("n1")), AUTHORITY);
    NodeTls tls = inCluster();
    SSLContext before = tls.context();
    tls.reload();
    assertSame(before, tls.context());
    TestIdentity renewed = OTHER.issue(CertificateSpec.node("n1"));
    write(renewed, OTHER);
    tls.reload();
    assertEquals(renewed.chain().getFirst(), certificateOf(tls));
    assertEquals(
        "CN=other",
        tls.peerTrust(PeerTrustTest.ANY_ADDRESS, MemberCertificates.ANY)
            .getAcceptedIssuers()[0]
            .getSubjectX500Principal()
            .getName());
    assertNotNull(Handshake.between(tls.context(), false, OTHER.context(null)));
    assertThrows(
        IOException.class, () -> Handshake.between(tls.context(), false, AUTHORITY.context(null)));
  }

  @Test
  void aChangeWithTheSameTimeAndSizeIsNoticed() throws IOException {
    write(AUTHORITY.issue(CertificateSpec.node("n1")), AUTHORITY);
    FileTime time = Files.getLastModifiedTime(file("cert.pem"));
    NodeTls tls = standalone();
    TestIdentity renewed = AUTHORITY.issue(CertificateSpec.node("n1"));
    write(renewed, AUTHORITY);
    Files.setLastModifiedTime(file("cert.pem"), time);
    Files.setLastModifiedTime(file("key.pem"), time);
    tls.reload();
    assertEquals(renewed.chain().getFirst(), certificateOf(tls));
  }

  /** Kubernetes renews secrets like this: the files are links through a link that it replaces. */
  @Test
  void aReplacedLinkIsNoticed() throws IOException {
    TestIdentity first = AUTHORITY.issue(CertificateSpec.node("n1"));
    TestIdentity second = AUTHORITY.issue(CertificateSpec.node("n1"));
    Path one = Files.createDirectory(file("..one"));
    Path two = Files.createDirectory(file("..two"));
    first.write(one.resolve("cert.pem"), one.resolve("key.pem"));
    second.write(two.resolve("cert.pem"), two.resolve("key.pem"));
    Files.createSymbolicLink(file("..data"), one.getFileName());
    for (String name : List.of("cert.pem", "key.pem")) {
      Files.createSymbolicLink(file(name), Path.of("..data", name));
    }
    NodeTls tls = standalone();
    assertEquals(first.chain().getFirst(), certificateOf(tls));
    Files.createSymbolicLink(file("..turn"), two.getFileName());
    Files.move(file("..turn"), file("..data"), StandardCopyOption.ATOMIC_MOVE);
    tls.reload();
    assertEquals(second.chain().getFirst(), certificateOf(tls));
  }

  @ParameterizedTest
  @ValueSource(strings = {"half", "gone", "key of before", "expired", "of a client"})
  void invalidNewFilesAreNotUsedAndReportedOnce(String what) throws IOException {
    TestIdentity own = AUTHORITY.issue(CertificateSpec.node("n1"));
    write(own, AUTHORITY);
    NodeTls tls = inCluster();
    SSLContext before = tls.context();
    TestIdentity renewed = AUTHORITY.issue(CertificateSpec.node("n1"));
    try (LogLines log = new LogLines(NodeTls.class)) {
      switch (what) {
        case "half" -> Files.writeString(file("cert.pem"), renewed.chainText().substring(0, 300));
        case "gone" -> Files.delete(file("key.pem"));
        case "key of before" -> Files.writeString(file("cert.pem"), renewed.chainText());
        case "expired" ->
            write(
                AUTHORITY.issue(
                    CertificateSpec.node("n1")
                        .valid(now.minus(Duration.ofDays(2)), now.minus(Duration.ofDays(1)))),
                AUTHORITY);
        case "of a client" -> write(AUTHORITY.issue(CertificateSpec.client("n1")), AUTHORITY);
        default -> throw new IllegalArgumentException(what);
      }
      tls.reload();
      assertEquals(List.of(), log.lines(), "the file may be half written");
      tls.reload();
      tls.reload();
      assertEquals(1, log.lines().size(), log.lines().toString());
      assertTrue(
          log.lines().getFirst().startsWith("WARN the files of TLS"), log.lines().toString());
      assertTrue(log.lines().getFirst().contains(folder.toString()), log.lines().toString());
      assertSame(before, tls.context());
      assertEquals(own.chain().getFirst(), certificateOf(tls));
      write(what.equals("gone") ? own : renewed, AUTHORITY);
      tls.reload();
      tls.reload();
      assertEquals(2, log.lines().size(), log.lines().toString());
      assertTrue(log.lines().getLast().startsWith("INFO"), log.lines().toString());
      assertEquals((what.equals("gone") ? own : renewed).chain().getFirst(), certificateOf(tls));
    }
  }

  @Test
  void anExpiringCertificateIsReportedDaily() throws IOException {
    write(
        AUTHORITY.issue(
            CertificateSpec.node("n1")
                .valid(now.minus(Duration.ofDays(1)), now.plus(Duration.ofDays(31)))),
        AUTHORITY);
    try (LogLines log = new LogLines(NodeTls.class)) {
      NodeTls tls = standalone();
      assertEquals(List.of(), log.lines());
      now = now.plus(Duration.ofDays(2));
      tls.reload();
      tls.reload();
      now = now.plus(Duration.ofHours(25));
      tls.reload();
      now = now.plus(Duration.ofDays(40));
      tls.reload();
      tls.reload();
      assertEquals(3, log.lines().size(), log.lines().toString());
      assertTrue(log.lines().getFirst().startsWith("WARN"), log.lines().toString());
      assertTrue(log.lines().getFirst().contains("in 28 days"), log.lines().toString());
      assertTrue(log.lines().getLast().startsWith("ERROR"), log.lines().toString());
    }
  }

  /** Such a certificate serves some clients well, so it must not stop the server. */
  @ParameterizedTest
  @CsvSource({"secp521r1,P-521", "Ed25519,Ed25519", "Ed448,Ed448"})
  void aKeyThatManyClientsRefuseIsReported(String kind, String name) throws IOException {
    CertificateSpec rare = CertificateSpec.node("n1").withKey(kind);
    write(AUTHORITY.issue(rare), AUTHORITY);
    try (LogLines log = new LogLines(NodeTls.class)) {
      NodeTls tls = inCluster();
      assertNotNull(Handshake.between(tls.context(), false, AUTHORITY.context(null)));
      assertEquals(1, log.lines().size(), log.lines().toString());
      assertTrue(log.lines().getFirst().startsWith("WARN"), log.lines().toString());
      assertTrue(log.lines().getFirst().contains("kind " + name + ":"), log.lines().toString());
      assertTrue(log.lines().getFirst().contains("openssl req"), log.lines().toString());
      write(AUTHORITY.issue(CertificateSpec.node("n1").withKey("secp384r1")), AUTHORITY);
      tls.reload();
      assertEquals(2, log.lines().size(), log.lines().toString());
      write(AUTHORITY.issue(rare), AUTHORITY);
      tls.reload();
      assertEquals(4, log.lines().size(), log.lines().toString());
      assertTrue(log.lines().getLast().startsWith("WARN"), log.lines().toString());
    }
  }

  @Test
  void aCurveThatTlsCannotUseIsRefusedByName() throws IOException {
    write(AUTHORITY.issue(CertificateSpec.node("n1")), AUTHORITY);
    Files.writeString(
        file("cert.pem"),
        """
          -----BEGIN CERTIFICATE-----
          MIIBazCCARCgAwIBAgIUB0dPNoF5tagitR6ZBuT2Ir5RiB4wCgYIKoZIzj0EAwIw
          DDEKMAgGA1UEAwwBeDAeFw0yNjEyMjIwNjUzNTZaFw0zNjEyMTkwNjUzNTZaMAwx
          CjAIBgNVBAMMAXgwVjAQBgcqhkjOPQIBBgUrgQQACgNCAATlGdQ9dJ48Ruli+hN1
          erR0U1gAHUkkg9TtPwRAozFkLj8SiLbD2fW1baHKiIP3BY2SJF2qAfSyOiPsKLoF
          GkW8o1MwUTAdBgNVHQ4EFgQUwq62ffM0dwFwzYB5X+gn3aXiopkwHwYDVR0jBBgw
          FoAUwq62ffM0dwFwzYB5X+gn3aXiopkwDwYDVR0TAQH/BAUwAwEB/zAKBggqhkjO
          PQQDAgNJADBGAiEA7XYXq/zDhw5s2OsrxbBsyH8cwbaaHiRPAjcu41XrP0cCIQCP
          Xy/9lVwdQjsAyFuFek2rZb1w2fD4Ycv0eC3NYxMoEw==
          -----END CERTIFICATE-----
          """);
    assertRefused("tls.key_file", "the curve secp256k1 are not supported; create a key on");
  }

  @Test
  void theKeyIsNotPartOfTheText() throws IOException {
    TestIdentity own = AUTHORITY.issue(CertificateSpec.node("n1"));
    write(own, AUTHORITY);
    @Nullable String text = files(true).read().toString();
    assertEquals("Texts[]", text);
  }

  @Test
  void anExpiringAuthorityIsReportedUntilItIsRemoved() throws IOException {
    write(
        AUTHORITY.issue(
            CertificateSpec.node("n1").valid(now.minusSeconds(60), now.plus(Duration.ofDays(90)))),
        AUTHORITY);
    Files.writeString(file("ca.pem"), AUTHORITY.text() + TestCa.named("old", 5).text());
    try (LogLines log = new LogLines(NodeTls.class)) {
      NodeTls tls = inCluster();
      tls.reload();
      Files.writeString(file("ca.pem"), AUTHORITY.text());
      tls.reload();
      now = now.plus(Duration.ofDays(2));
      tls.reload();
      assertEquals(
          1, log.lines().stream().filter(line -> line.endsWith("renew or remove it")).count());
    }
  }
}
