package io.raftkv.bootstrap.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.tls.handshake.EngineHandshake;
import io.raftkv.trust.CaTrust;
import io.raftkv.trust.PemText;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.bouncycastle.asn1.misc.MiscObjectIdentifiers;
import org.bouncycastle.asn1.misc.NetscapeCertType;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests of the limits of authorities. A certificate is written as its subject, its issuer and its
 * properties.
 */
final class CaTrustTest {
  private final Map<String, KeyPair> keys = new HashMap<>();

  @ParameterizedTest
  @CsvSource({
    "root root ca=0, ann root,",
    "root root ca=0, ann root enciphers; other other ca=0,",
    "root root ca=0, ann root enciphers servers, Extended key usage",
    "root root ca=0, ann root enciphers expired, validity",
    "root root ca=0, ann other enciphers, certification path",
    "root root ca=0 only=a.test, ann root enciphers host=test, name constraints",
    "root root ca=1, ann mid; mid root ca=0 enciphers, keyCertSign",
    "root root ca=1, mid root ca=0 signs-certificates, KeyUsage",
    "root root ca=0, ann root netscape-server, Netscape",
    "root root ca=0 expired, ann root, valid only",
    "root root ca=0 expired; root root ca=0, ann root,",
    "root root ca=0 expired; other other ca=0, ann root; other other ca=0, valid only",
    "root root ca=0 expired, ann root; root root ca=0, valid only",
    "root root host=a, ann root, TrustAnchor",
    "root root ca=0 signs-data, ann root, TrustAnchor",
    "root root ca=0, ann mid; mid root ca=0, path length",
    "root root ca=1, ann mid; root root ca=1; mid root ca=0,",
    "root root ca=0 servers, ann root, extended key usage",
    "root root ca=1, ann mid; mid root ca=0 servers, extended key usage",
    "root root ca=0 only=a.test, ann root,",
    "root root ca=0 only=a.test, ann root host=*.a.test,",
    "root root ca=0 only=.a.test, ann root host=n.a.test,",
    "root root ca=0 only=a.test, ann root host=test, name constraints",
    "mid root ca=0 only=a.test, ann mid host=ba.test, name constraints",
    "root root ca=0 except=a.test, ann root host=n.a.test, name constraints",
    "root root ca=0 except=a.test, ann root host=b.test,",
    "root root ca=0 only=10.0.0.0/8, ann root host=10.1.2.3,",
    "root root ca=0 only=10.0.0.0/8, ann root host=127.0.0.1, name constraints",
    "root root ca=0 only=CN=bob, ann root, name constraints"
  })
  void anAuthorityVouchesOnlyWithinItsLimits(String trusted, String shown, @Nullable String reason)
      throws Exception {
    var trust = CaTrust.of(certificates(trusted));
    X509Certificate[] chain = certificates(shown).toArray(X509Certificate[]::new);
    if (reason == null) {
      trust.checkClientTrusted(chain, "EC");
    } else {
      String refusal =
          assertThrows(CertificateException.class, () -> trust.checkClientTrusted(chain, "EC"))
              .toString();
      assertTrue(refusal.contains(reason), refusal);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "root root ca=0, n root host=n.test enciphers",
    "root root ca=0, n root host=n.test nodes netscape-server",
    "n n host=n.test enciphers, n n host=n.test enciphers",
    "root root ca=0, n root host=n.test; old old ca=0 expired; root root ca=0 expired",
    "root root ca=1, n mid host=n.test; mid root ca=0 expired; root root ca=1; mid root ca=0",
    "root root ca=1, n mid host=n.test enciphers; mid old ca=0; mid root ca=0",
    "old old ca=1, n mid host=n.test; mid old ca=0; mid root ca=0"
  })
  void filesOfCommonRecipesWorkOnBothSides(String trusted, String shown) throws Exception {
    PemText own = pem(shown);
    PemText key =
        new PemText("key", "key", PemText.block("PRIVATE KEY", key("n").getPrivate().getEncoded()));
    var texts =
        new TlsFiles.Texts(
            own,
            key,
            trusted.equals(shown) ? own : pem(trusted),
            null,
            AllowedNames.ALL,
            false,
            null,
            null);
    TlsMaterial material = TlsMaterial.of(texts, true, Instant.now());
    assertEquals(List.of(), material.faults());
    SSLContext node = material.context();
    EngineHandshake.between(node, node, "n.test", true);
    assertThrows(SSLException.class, () -> EngineHandshake.between(node, node, "other.test", true));
  }

  private PemText pem(String certificates) throws Exception {
    StringBuilder text = new StringBuilder();
    for (X509Certificate one : certificates(certificates)) {
      text.append(PemText.block("CERTIFICATE", one.getEncoded()));
    }
    return new PemText("cert_file", "file", text.toString());
  }

  private List<X509Certificate> certificates(String text) throws Exception {
    List<X509Certificate> all = new ArrayList<>();
    for (String one : text.split("; ", -1)) {
      all.add(certificate(List.of(one.split(" ", -1))));
    }
    return all;
  }

  private KeyPair key(String name) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    return keys.computeIfAbsent(name, _ -> generator.generateKeyPair());
  }

  private X509Certificate certificate(List<String> words) throws Exception {
    var builder =
        new JcaX509v3CertificateBuilder(
            new X500Name("CN=" + words.get(1)),
            BigInteger.ONE,
            Date.from(Instant.EPOCH),
            Date.from(Instant.now().plusSeconds(words.contains("expired") ? -3600 : 3600)),
            new X500Name("CN=" + words.get(0)),
            key(words.get(0)).getPublic());
    for (String word : words.subList(2, words.size())) {
      String[] parts = word.split("=", 2);
      switch (parts[0]) {
        case "ca" ->
            builder.addExtension(
                Extension.basicConstraints, true, new BasicConstraints(Integer.parseInt(parts[1])));
        case "signs-data" ->
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        case "enciphers" ->
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyEncipherment));
        case "signs-certificates" ->
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
        case "netscape-server" ->
            builder.addExtension(
                MiscObjectIdentifiers.netscapeCertType,
                false,
                new NetscapeCertType(NetscapeCertType.sslServer));
        case "nodes" ->
            builder.addExtension(
                Extension.extendedKeyUsage,
                false,
                new ExtendedKeyUsage(
                    new KeyPurposeId[] {
                      KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                    }));
        case "servers" ->
            builder.addExtension(
                Extension.extendedKeyUsage,
                false,
                new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth));
        case "host" ->
            builder.addExtension(
                Extension.subjectAlternativeName, false, new GeneralNames(name(parts[1])));
        case "only", "except" -> {
          GeneralSubtree[] names = {new GeneralSubtree(name(parts[1]))};
          builder.addExtension(
              Extension.nameConstraints,
              true,
              parts[0].equals("only")
                  ? new NameConstraints(names, null)
                  : new NameConstraints(null, names));
        }
        default -> {}
      }
    }
    return new JcaX509CertificateConverter()
        .getCertificate(
            builder.build(
                new JcaContentSignerBuilder("SHA256withECDSA")
                    .build(key(words.get(1)).getPrivate())));
  }

  private static GeneralName name(String text) {
    int ofHost = text.matches("[\\d./]+") ? GeneralName.iPAddress : GeneralName.dNSName;
    return new GeneralName(text.contains("=") ? GeneralName.directoryName : ofHost, text);
  }
}
