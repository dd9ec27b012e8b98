package io.raftkv.client.cli.transport;

import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.FileErrors;
import io.raftkv.trust.CaTrust;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** The TLS settings of a client, read from PEM files. */
public final class Tls {
  private static final String BEGIN_KEY = "-----BEGIN PRIVATE KEY-----";
  private static final String END_KEY = "-----END PRIVATE KEY-----";
  private static final char[] NO_PASSWORD = {};

  /** The content of pipes, which give it only once. Each new connection needs it again. */
  private static final Map<Path, byte[]> PIPES = new ConcurrentHashMap<>();

  private Tls() {}

  /**
   * Returns the TLS settings of all connections. Connections check the server's name in any case.
   *
   * @param caCert the CAs to trust, or null for the default of Java
   * @param cert the client's certificate with any intermediate certificates, or null
   * @param key the private key of {@code cert}, or null if there is no certificate
   * @throws CliException if a file cannot be used; the message names the file
   */
  public static SSLContext context(@Nullable Path caCert, @Nullable Path cert, @Nullable Path key) {
    if ((cert == null) != (key == null)) {
      throw new CliException(CliException.USAGE, "--cert and --key go together; give both");
    }
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          cert == null || key == null ? null : keyManagers(cert, key),
          caCert == null ? null : trustManagers("--ca-cert", caCert),
          null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("Java refuses TLS settings that were checked", e);
    }
  }

  /**
   * Returns the content of the files, so that a change of a file can be noticed.
   *
   * @throws CliException if a file cannot be read; the message names the file
   */
  public static List<ByteBuffer> contents(
      @Nullable Path caCert, @Nullable Path cert, @Nullable Path key) {
    return List.of(content("--ca-cert", caCert), content("--cert", cert), content("--key", key));
  }

  private static ByteBuffer content(String flag, @Nullable Path file) {
    return ByteBuffer.wrap(file == null ? new byte[0] : read(flag, file));
  }

  /** Returns the trust in the authorities of a file. */
  public static TrustManager[] trustManagers(String flag, Path caCert) {
    return new TrustManager[] {CaTrust.of(certificates(flag, caCert))};
  }

  private static KeyManager[] keyManagers(Path cert, Path key)
      throws GeneralSecurityException, IOException {
    Certificate[] chain = certificates("--cert", cert).toArray(Certificate[]::new);
    KeyStore store = emptyKeyStore();
    store.setKeyEntry(
        "client", privateKey(key, chain[0].getPublicKey().getAlgorithm()), NO_PASSWORD, chain);
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, NO_PASSWORD);
    return factory.getKeyManagers();
  }

  private static KeyStore emptyKeyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    return store;
  }

  private static Collection<? extends Certificate> certificates(String flag, Path file) {
    try {
      CertificateFactory x509 = CertificateFactory.getInstance("X.509");
      var found = x509.generateCertificates(new ByteArrayInputStream(read(flag, file)));
      if (!found.isEmpty()) {
        return found;
      }
    } catch (CertificateException e) {
      // reported below, like an empty file
    }
    throw badFile(flag, file, "it holds no certificate in PEM form");
  }

  private static PrivateKey privateKey(Path file, String algorithm)
      throws GeneralSecurityException {
    String text = new String(read("--key", file), StandardCharsets.US_ASCII);
    int begin = text.indexOf(BEGIN_KEY);
    int end = text.indexOf(END_KEY);
    if (begin >= 0 && end > begin) {
      try {
        byte[] pkcs8 =
            Base64.getMimeDecoder().decode(text.substring(begin + BEGIN_KEY.length(), end));
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      } catch (IllegalArgumentException | java.security.spec.InvalidKeySpecException e) {
        throw badFile("--key", file, "it is damaged, or not the key of --cert");
      }
    }
    throw badFile(
        "--key",
        file,
        "it holds no key in PKCS #8; convert it: openssl pkcs8 -topk8 -nocrypt -in OLD -out NEW");
  }

  /**
   * Returns the content of a file or pipe.
   *
   * @throws CliException if it cannot be read; the message names the flag and the file
   */
  public static byte[] read(String flag, Path file) {
    return Files.isRegularFile(file)
        ? readNow(flag, file)
        : PIPES.computeIfAbsent(file, _ -> readNow(flag, file));
  }

  /**
   * Refuses a pipe for a client that opens the file by itself.
   *
   * @throws CliException if the file is a pipe
   */
  public static void requireFile(String flag, @Nullable Path file) {
    if (file != null && !Files.isRegularFile(file)) {
      throw badFile(flag, file, "--protocol grpc needs a regular file, not a pipe");
    }
  }

  private static byte[] readNow(String flag, Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw badFile(flag, file, FileErrors.reason(e));
    }
  }

  private static CliException badFile(String flag, Path file, String why) {
    return new CliException(CliException.USAGE, flag + " " + file + ": " + why);
  }
}
