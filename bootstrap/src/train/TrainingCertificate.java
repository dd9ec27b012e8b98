import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;

/** The PEM files of a self-signed certificate, which the nodes of a training use. */
record TrainingCertificate(Path certificate, Path key) {
  private static final String NAME = "training";
  private static final String KEYTOOL_FLAGS =
      "-J-XX:TieredStopAtLevel=1 -genkeypair -keystore %1$s.p12 -storepass %1$s -alias %1$s"
          + " -keyalg RSA -keysize 2048 -dname CN=%1$s -ext bc:c -ext san=ip:127.0.0.1";

  /** Creates the files in the folder. */
  static TrainingCertificate create(Path folder) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    builder.command().addAll(List.of(KEYTOOL_FLAGS.formatted(NAME).split(" ")));
    Process keytool = builder.directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (keytool.waitFor() != 0) {
      throw new IOException("keytool created no certificate: " + output);
    }
    try {
      char[] password = NAME.toCharArray();
      KeyStore store = KeyStore.getInstance(folder.resolve(NAME + ".p12").toFile(), password);
      return new TrainingCertificate(
          write(folder.resolve("cert.pem"), "CERTIFICATE", store.getCertificate(NAME).getEncoded()),
          write(
              folder.resolve("key.pem"), "PRIVATE KEY", store.getKey(NAME, password).getEncoded()));
    } catch (GeneralSecurityException e) {
      throw new IOException("the certificate of keytool cannot be read", e);
    }
  }

  private static Path write(Path file, String label, byte[] content) throws IOException {
    return Files.writeString(
        file,
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
            .formatted(label, Base64.getMimeEncoder().encodeToString(content)));
  }
}
