package io.raftkv.bootstrap.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificatesCheckTest {
  private static final TestCa AUTHORITY = TestCa.named("authority");

  @TempDir Path folder;
  private Instant now = Instant.now();

  private List<Finding> check(CertificateSpec spec, String permissions, String raftHost)
      throws IOException {
    Path certificate = folder.resolve("cert.pem");
    Path key = folder.resolve("key.pem");
    AUTHORITY.issue(spec).write(certificate, key);
    Files.writeString(folder.resolve("ca.pem"), AUTHORITY.text());
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString(permissions));
    return new CertificatesCheck(
            Checked.configuration(
                "--tls",
                "--tls-cert=" + certificate,
                "--tls-key=" + key,
                "--tls-ca=" + folder.resolve("ca.pem"),
                "--raft.enabled",
                "--raft.raft-addr=" + raftHost + ":7000"),
            () -> now)
        .check();
  }

  @Test
  void validFilesPassTheCheck() throws IOException {
    List<Finding> findings = check(CertificateSpec.node("n1"), "rw-r-----", "localhost");
    assertEquals(
        "OK tls.cert_file, OK tls.cert_file, OK tls.key_file",
        Checked.brief(findings),
        findings::toString);
    assertEquals(
        "OK tls.cert_file, OK tls.cert_file, OK tls.key_file",
        Checked.brief(check(CertificateSpec.node("n1"), "rw-------", "127.0.0.1")));
  }

  @Test
  void aReadableKeyAMissingHostAndANearExpiryAreFound() throws IOException {
    // The authority must end first, even if it was made in this second.
    CertificateSpec node = CertificateSpec.node("n1").valid(now, now.plus(Duration.ofDays(366)));
    now = now.plus(Duration.ofDays(350));
    List<Finding> findings = check(node, "rw-r--r--", "db.example");
    assertEquals(
        "WARN tls.cert_file, WARN certificates, FAIL tls.cert_file, WARN tls.key_file",
        Checked.brief(findings),
        findings::toString);
    assertTrue(findings.get(1).text().contains("the authority CN=authority"), findings::toString);
    assertTrue(findings.get(2).text().contains("db.example"), findings::toString);
  }

  @Test
  void aKeyThatManyClientsRefuseIsFound() throws IOException {
    List<Finding> findings =
        check(CertificateSpec.node("n1").withKey("secp521r1"), "rw-------", "localhost");
    assertEquals(
        "OK tls.cert_file, WARN tls.cert_file, OK tls.cert_file, OK tls.key_file",
        Checked.brief(findings),
        findings::toString);
    assertTrue(findings.get(1).text().contains("P-521"), findings::toString);
  }

  @Test
  void filesThatPreventAStartAreReportedWithTheSameMessage() throws IOException {
    List<Finding> findings = check(CertificateSpec.client("c"), "rw-------", "localhost");
    assertEquals("FAIL certificates", Checked.brief(findings));
    assertTrue(findings.getFirst().text().startsWith("tls.cert_file "), findings::toString);
  }
}
