package io.raftkv.system.harness;

import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * The certificates of a cluster's nodes and clients. There are two CAs: the nodes begin with the
 * first one, and clients trust both, so that a test can replace the first by the second.
 */
public final class ClusterTls {
  public final TestCa first = TestCa.named("first");
  public final TestCa second = TestCa.named("second");
  private final TestIdentity user = first.issue(CertificateSpec.client("user"));
  private final Path folder;
  private TestCa present = first; // signs the certificates of new nodes

  /** Returns the CA that signed the latest certificate. */
  public TestCa present() {
    return present;
  }

  /** Creates the certificates in this folder, which is created if necessary. */
  public ClusterTls(Path folder) throws IOException {
    this.folder = Files.createDirectories(folder.toAbsolutePath());
    trust(first);
    user.write(userCertificate(), userKey());
  }

  /** Returns the TLS context for clients. It shows a certificate if the server asks for one. */
  public SSLContext client() {
    return TestCa.contextTrusting(user, first, second);
  }

  /** Returns the file with the certificate that clients show. */
  public Path userCertificate() {
    return file("user-cert.pem");
  }

  /** Returns the file with the key of {@link #userCertificate()}. */
  public Path userKey() {
    return file("user-key.pem");
  }

  /** Returns the file with the CAs that nodes trust. */
  public Path cas() {
    return file("ca.pem");
  }

  private Path file(String name) {
    return folder.resolve(name);
  }

  /** Returns the node's flags for TLS. Creates its certificate if there is none yet. */
  public List<String> flags(String node) throws IOException {
    if (!Files.exists(file(node + "-cert.pem"))) {
      renew(node, present);
    }
    return List.of(
        "--tls.enabled=true",
        "--tls.cert-file=" + file(node + "-cert.pem"),
        "--tls.key-file=" + file(node + "-key.pem"),
        "--tls.ca-file=" + file("ca.pem"));
  }

  /** Replaces the node's certificate and key, one file after the other, as a renewal tool does. */
  public TestIdentity renew(String node, TestCa by) throws IOException {
    present = by;
    TestIdentity identity = by.issue(CertificateSpec.node(node));
    identity.write(file(node + "-cert.pem"), file(node + "-key.pem"));
    return identity;
  }

  /** Makes the nodes trust only these CAs. */
  public void trust(TestCa... cas) throws IOException {
    Path aside = file("ca.pem.new");
    Files.writeString(aside, Stream.of(cas).map(TestCa::text).collect(Collectors.joining()));
    Files.move(
        aside, file("ca.pem"), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }
}
