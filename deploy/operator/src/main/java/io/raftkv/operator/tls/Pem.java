package io.raftkv.operator.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.util.encoders.DecoderException;
import org.jspecify.annotations.Nullable;

/** Reads and writes certificates and keys as PEM. */
public final class Pem {
  private Pem() {}

  /** Returns the certificates in the text; none if it is missing or malformed. */
  public static List<X509Certificate> certificates(@Nullable String text) {
    if (text == null) {
      return List.of();
    }
    try {
      return CertificateFactory.getInstance("X.509")
          .generateCertificates(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)))
          .stream()
          .map(X509Certificate.class::cast)
          .toList();
    } catch (CertificateException malformed) {
      return List.of();
    }
  }

  /** Returns the PKCS #8 key in the text; null if it is missing or malformed. */
  static @Nullable PrivateKey key(@Nullable String text) {
    try (PEMParser parser = new PEMParser(new StringReader(text == null ? "" : text))) {
      return parser.readObject() instanceof PrivateKeyInfo key
          ? new JcaPEMKeyConverter().getPrivateKey(key)
          : null;
    } catch (IOException | DecoderException malformed) {
      return null;
    }
  }

  /** Returns a certificate or a private key as text. */
  static String text(Object value) {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      writer.writeObject(
          value instanceof PrivateKey key ? new JcaPKCS8Generator(key, null) : value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }
}
