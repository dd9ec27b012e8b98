package io.raftkv.testkit.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A certificate authority for tests. Immutable. */
public final class TestCa {
  private static final int SERIAL_BITS = 64;
  private static final int RSA_BITS = 2048;

  private final X500Name name;
  private final PrivateKey key;
  private final X509Certificate certificate;
  private final List<X509Certificate> above; // intermediate certificates, without the root

  private TestCa(
      X500Name name, PrivateKey key, X509Certificate certificate, List<X509Certificate> above) {
    this.name = name;
    this.key = key;
    this.certificate = certificate;
    this.above = above;
  }

  /** Creates a root CA that is valid for a year. */
  public static TestCa named(String commonName) {
    return named(commonName, 365);
  }

  /** Creates a root CA that is valid for so many days. */
  public static TestCa named(String commonName, int days) {
    return under(null, commonName, days);
  }

  /** Creates an intermediate CA whose certificate this CA signs. */
  public TestCa intermediate(String commonName) {
    return under(this, commonName, 365);
  }

  private static TestCa under(@Nullable TestCa parent, String commonName, int days) {
    X500Name name = new X500Name("CN=" + commonName);
    KeyPair pair = pair("EC");
    Instant now = Instant.now();
    try {
      X509v3CertificateBuilder builder =
          builder(
              parent == null ? name : parent.name,
              name,
              pair,
              now.minus(Duration.ofHours(2)),
              now.plus(Duration.ofDays(days)));
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
      builder.addExtension(
          Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      X509Certificate own = sign(builder, parent == null ? pair.getPrivate() : parent.key);
      List<X509Certificate> above = new ArrayList<>();
      if (parent != null) {
        above.add(own);
        above.addAll(parent.above);
      }
      return new TestCa(name, pair.getPrivate(), own, List.copyOf(above));
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Creates a key and issues a certificate for it. */
  public TestIdentity issue(CertificateSpec spec) {
    KeyPair pair = pair(spec.keyKind());
    try {
      X509v3CertificateBuilder builder =
          builder(name, new X500Name(spec.subject()), pair, spec.begins(), spec.ends());
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(
          Extension.keyUsage,
          true,
          new KeyUsage(
              spec.keyKind().equals("RSA")
                  ? KeyUsage.digitalSignature | KeyUsage.keyEncipherment
                  : KeyUsage.digitalSignature));
      if (!spec.usages().isEmpty()) {
        KeyPurposeId[] purposes =
            spec.usages().stream()
                .map(
                    usage ->
                        switch (usage) {
                          case SERVER -> KeyPurposeId.id_kp_serverAuth;
                          case CLIENT -> KeyPurposeId.id_kp_clientAuth;
                        })
                .toArray(KeyPurposeId[]::new);
        builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
      }
      if (!spec.hosts().isEmpty()) {
        GeneralName[] names = spec.hosts().stream().map(TestCa::host).toArray(GeneralName[]::new);
        builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
      }
      List<X509Certificate> chain = new ArrayList<>(List.of(sign(builder, key)));
      chain.addAll(above);
      return new TestIdentity(pair.getPrivate(), List.copyOf(chain));
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static GeneralName host(String host) {
    try {
      return new GeneralName(GeneralName.iPAddress, InetAddress.ofLiteral(host).getHostAddress());
    } catch (IllegalArgumentException notAnAddress) {
      return new GeneralName(GeneralName.dNSName, host);
    }
  }

  private static KeyPair pair(String kind) {
    try {
      boolean curve = kind.startsWith("secp");
      KeyPairGenerator generator = KeyPairGenerator.getInstance(curve ? "EC" : kind);
      if (kind.equals("RSA")) {
        generator.initialize(RSA_BITS);
      } else if (curve || kind.equals("EC")) {
        generator.initialize(new ECGenParameterSpec(curve ? kind : "secp256r1"));
      }
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static X509v3CertificateBuilder builder(
      X500Name issuer, X500Name subject, KeyPair pair, Instant begins, Instant ends) {
    return new JcaX509v3CertificateBuilder(
        issuer,
        new BigInteger(SERIAL_BITS, new SecureRandom()),
        Date.from(begins),
        Date.from(ends),
        subject,
        pair.getPublic());
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey by) {
    try {
      return new JcaX509CertificateConverter()
          .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(by)));
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns a revocation list of this CA with these certificates, as PEM. */
  @SuppressWarnings("JavaUtilDate") // Bouncy Castle takes no other type
  public String revocationList(TestIdentity... revoked) {
    X509v2CRLBuilder list = new X509v2CRLBuilder(name, new Date(0));
    for (TestIdentity identity : revoked) {
      list.addCRLEntry(identity.chain().getFirst().getSerialNumber(), new Date(0), 0);
    }
    try {
      return TestIdentity.pem(
          list.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
    } catch (OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the certificate of this CA as PEM. */
  public String text() {
    return TestIdentity.pem(certificate);
  }

  /** Returns a trust manager that accepts certificates of this CA. */
  public X509ExtendedTrustManager trust() {
    return trust(this);
  }

  private static X509ExtendedTrustManager trust(TestCa... cas) {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (TestCa ca : cas) {
        store.setCertificateEntry("authority-" + store.size(), ca.certificate);
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns a TLS context that trusts this CA and presents the identity, if any. */
  public SSLContext context(@Nullable TestIdentity own) {
    return contextTrusting(own, this);
  }

  /** Returns a TLS context that trusts several CAs and presents the identity, if any. */
  public static SSLContext contextTrusting(@Nullable TestIdentity own, TestCa... trusted) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          own == null ? null : new X509ExtendedKeyManager[] {own.keys()},
          new TrustManager[] {trust(trusted)},
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
