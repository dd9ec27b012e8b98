package io.raftkv.trust.issue;

import io.raftkv.trust.PemText;
import io.raftkv.trust.TlsException;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** A certificate with its private key. Random keys are on the curve P-256. */
public record CertifiedKeyPair(X509Certificate certificate, PrivateKey key) {
  /**
   * The time for which a certificate is valid before it was made, for machines whose clocks are
   * behind.
   */
  private static final Duration BACKDATING = Duration.ofMinutes(5);

  private static final String ED25519_OID = "1.3.101.112";

  private static final SecureRandom RANDOM = new SecureRandom();

  /** Returns the pair in two texts, or throws a {@link TlsException} that names the bad one. */
  public static CertifiedKeyPair read(PemText certificate, PemText key) {
    return new CertifiedKeyPair(certificate.certificates().get(0), key.keyOf(certificate));
  }

  /** Returns a new certificate that proves nothing, for connections that only encrypt. */
  public static CertifiedKeyPair selfSigned(Instant now) {
    try {
      KeyPair pair = pair();
      X500Name name = new X500Name("O=RaftKV");
      X509v3CertificateBuilder builder =
          builder(
              name, name, pair, now.minus(Duration.ofDays(1)), now.plus(Duration.ofDays(3_650)));
      return new CertifiedKeyPair(sign(builder, pair.getPrivate()), pair.getPrivate());
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException("this Java cannot create certificates", e);
    }
  }

  /**
   * Returns the Ed25519 key with these 32 bytes (RFC 8032), in a self-signed certificate. Only the
   * certificate's public key has a meaning.
   */
  public static CertifiedKeyPair ofEd25519(byte[] secret) {
    try {
      KeyFactory keys = KeyFactory.getInstance("Ed25519");
      PrivateKey key =
          keys.generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, secret));
      // The JDK has no method that computes the public key of a private one.
      byte[] point = new Ed25519PrivateKeyParameters(secret).generatePublicKey().getEncoded();
      X500Name name = name("RaftKV cluster token");
      X509v3CertificateBuilder builder =
          new X509v3CertificateBuilder(
              name,
              BigInteger.ONE,
              Date.from(Instant.EPOCH),
              Date.from(Instant.parse("9999-12-31T23:59:59Z")), // "no end" in RFC 5280
              name,
              new SubjectPublicKeyInfo(
                  new AlgorithmIdentifier(new ASN1ObjectIdentifier(ED25519_OID)), point));
      return new CertifiedKeyPair(sign(builder, "Ed25519", key), key);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException("this Java cannot create certificates", e);
    }
  }

  /** Returns a new CA. Its name is unique, since clients look up an issuer by its name. */
  public static CertifiedKeyPair newCa(Instant now, Instant end) {
    try {
      KeyPair pair = pair();
      X500Name name = name("RaftKV authority " + HexFormat.of().toHexDigits(RANDOM.nextInt()));
      X509v3CertificateBuilder builder =
          builder(name, name, pair, now, end)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
              .addExtension(
                  Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      return new CertifiedKeyPair(sign(builder, pair.getPrivate()), pair.getPrivate());
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException("this Java cannot create certificates", e);
    }
  }

  /** Returns a new certificate from this CA, with which a node both serves and calls. */
  public CertifiedKeyPair issue(List<String> hosts, Instant now, Instant end) {
    return issue(pair(), hosts, now, end);
  }

  /** Returns a node's certificate for the given key. */
  public CertifiedKeyPair issue(KeyPair pair, List<String> hosts, Instant now, Instant end) {
    try {
      X500Name issuer = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
      X509v3CertificateBuilder builder =
          builder(issuer, name("RaftKV node"), pair, now, end)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(
                  Extension.extendedKeyUsage,
                  false,
                  new ExtendedKeyUsage(
                      new KeyPurposeId[] {
                        KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                      }))
              .addExtension(
                  Extension.authorityKeyIdentifier,
                  false,
                  new JcaX509ExtensionUtils()
                      .createAuthorityKeyIdentifier(certificate.getPublicKey()))
              .addExtension(Extension.subjectAlternativeName, false, alternatives(hosts));
      return new CertifiedKeyPair(sign(builder, key), pair.getPrivate());
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException("this Java cannot create certificates", e);
    }
  }

  /** Returns whether the certificate names exactly these hosts. */
  public boolean names(List<String> hosts) {
    try {
      byte[] extension = certificate.getExtensionValue(Extension.subjectAlternativeName.getId());
      return extension != null
          && alternatives(hosts).equals(JcaX509ExtensionUtils.parseExtensionValue(extension));
    } catch (IOException malformed) {
      return false;
    }
  }

  public Instant made() {
    return certificate.getNotBefore().toInstant().plus(BACKDATING);
  }

  public String certificateText() {
    try {
      return PemText.block("CERTIFICATE", certificate.getEncoded());
    } catch (CertificateException e) {
      throw new IllegalStateException("a parsed certificate has an encoding", e);
    }
  }

  public String keyText() {
    return PemText.block("PRIVATE KEY", key.getEncoded());
  }

  public Instant end() {
    return certificate.getNotAfter().toInstant();
  }

  private static GeneralNames alternatives(List<String> hosts) {
    return new GeneralNames(
        hosts.stream()
            .map(
                host ->
                    new GeneralName(
                        IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName,
                        host))
            .toArray(GeneralName[]::new));
  }

  private static X500Name name(String common) {
    return new X500NameBuilder().addRDN(BCStyle.CN, common).build();
  }

  private static KeyPair pair() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has P-256", e);
    }
  }

  private static X509v3CertificateBuilder builder(
      X500Name issuer, X500Name subject, KeyPair pair, Instant now, Instant end)
      throws GeneralSecurityException, IOException {
    return new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(120, RANDOM).setBit(120),
            Date.from(now.minus(BACKDATING)),
            Date.from(end),
            subject,
            pair.getPublic())
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(pair.getPublic()));
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
      throws CertificateException, OperatorCreationException {
    return sign(builder, "SHA256withECDSA", key);
  }

  private static X509Certificate sign(
      X509v3CertificateBuilder builder, String algorithm, PrivateKey key)
      throws CertificateException, OperatorCreationException {
    return new JcaX509CertificateConverter()
        .getCertificate(builder.build(new JcaContentSignerBuilder(algorithm).build(key)));
  }

  /** Leaves out the key, which must not appear in logs. */
  @Override
  public String toString() {
    return "Issued[" + certificate.getSubjectX500Principal() + "]";
  }
}
