package io.raftkv.benchmarks.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The certificates of three nodes, a server and a client, from {@code deploy/certs.sh}.
 *
 * @param folder the folder that holds the files
 */
public record Certificates(Path folder) {
  /** The owner of the certificate for clients. */
  public static final String CLIENT = "client";

  /** The owner of the certificate for a server that is no node. */
  public static final String SERVER = "server";

  /** Creates an authority and its certificates in the folder. */
  public static Certificates create(Path folder) throws InterruptedException {
    var _ = Program.output(List.of("deploy/certs.sh", folder.toString()));
    return new Certificates(folder);
  }

  /** Returns the owner of a node's certificate. */
  static String node(int node) {
    return "node" + (node + 1);
  }

  public Path authority() {
    return certificate("ca");
  }

  public Path certificate(String owner) {
    return folder.resolve(owner + "-cert.pem");
  }

  public Path key(String owner) {
    return folder.resolve(owner + "-key.pem");
  }

  /** Returns a context that trusts the authority and presents the client's certificate. */
  public SSLContext context() {
    try {
      String pem = Files.readString(key(CLIENT)).replaceAll("-----.*-----", "");
      PKCS8EncodedKeySpec key = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem));
      char[] password = {};
      KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, password);
      store.setCertificateEntry("authority", read(authority()));
      store.setKeyEntry(
          CLIENT,
          KeyFactory.getInstance("EC").generatePrivate(key),
          password,
          new Certificate[] {read(certificate(CLIENT))});
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(store, password);
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot read the certificates in " + folder, e);
    }
  }

  private static Certificate read(Path file) throws IOException, GeneralSecurityException {
    try (InputStream in = Files.newInputStream(file)) {
      return CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }
}
