import io.raftkv.trust.issue.CertifiedKeyPair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The PEM files of a certificate for a training, and that of its authority. */
record TrainingCertificate(Path ca, Path certificate, Path key) {
  /**
   * Creates the files in the folder. The key is RSA and the authority's EC, so caches hold both.
   */
  static TrainingCertificate create(Path folder) throws IOException {
    Instant now = Instant.now();
    Instant end = now.plus(Duration.ofDays(90));
    CertifiedKeyPair ca = CertifiedKeyPair.newCa(now, end);
    try {
      KeyPairGenerator rsa = KeyPairGenerator.getInstance("RSA");
      rsa.initialize(2048);
      CertifiedKeyPair node = ca.issue(rsa.generateKeyPair(), List.of("127.0.0.1"), now, end);
      return new TrainingCertificate(
          Files.writeString(folder.resolve("ca.pem"), ca.certificateText()),
          Files.writeString(folder.resolve("cert.pem"), node.certificateText()),
          Files.writeString(folder.resolve("key.pem"), node.keyText()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has RSA", e);
    }
  }
}
