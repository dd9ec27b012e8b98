package io.raftkv.bootstrap.tls;

import io.raftkv.trust.CaTrust;
import io.raftkv.trust.OwnChain;
import io.raftkv.trust.OwnKeys;
import io.raftkv.trust.PemText;
import io.raftkv.trust.TlsContexts;
import io.raftkv.trust.TlsException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import nl.altindag.ssl.util.TrustManagerUtils;
import org.jspecify.annotations.Nullable;

/**
 * The checked contents of the TLS files.
 *
 * @param keys the node's certificate and its key
 * @param trust the check of other parties' certificates; null if none is needed
 * @param expiry when the first certificate of the node's chain expires, or its authority
 * @param warning a warning that many clients do not accept the node's key; null if they do
 * @param faults why others would refuse the node's own certificates
 */
record TlsMaterial(
    X509ExtendedKeyManager keys,
    @Nullable X509ExtendedTrustManager trust,
    ChainExpiry expiry,
    @Nullable String warning,
    List<TlsException> faults) {
  private static final String SERVERS = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENTS = "1.3.6.1.5.5.7.3.2";
  private static final String ANYTHING = "2.5.29.37.0";

  /** The time after which a client must show its certificate again, since it may have expired. */
  private static final int SESSION_SECONDS = 3_600;

  /**
   * Checks the texts of the files and returns their parsed contents.
   *
   * @param ofPeer whether other nodes see the certificate too, both when they call and when they
   *     are called
   * @throws TlsException if a file is unusable; the message names the file
   */
  static TlsMaterial of(TlsFiles.Texts texts, boolean ofPeer, Instant now) {
    List<TlsException> faults = new ArrayList<>();
    OwnChain server = chain(texts.certificate(), texts.key(), now, faults);
    OwnChain client = server;
    PemText clientFile = texts.certificate();
    if (texts.clientCertificate() != null && texts.clientKey() != null) {
      clientFile = texts.clientCertificate();
      client = chain(clientFile, texts.clientKey(), now, faults);
    }
    if (!allows(texts.certificate(), server, SERVERS)) {
      faults.add(
          texts
              .certificate()
              .error(
                  "the certificate is not one for servers; its extended key usage must include"
                      + " serverAuth"));
    }
    if (ofPeer && !allows(clientFile, client, CLIENTS)) {
      faults.add(
          clientFile.error(
              "a cluster's node also calls others with it, but it is for servers only; its extended key"
                  + " usage must include clientAuth as well"));
    }
    X509ExtendedTrustManager trust = null;
    if (texts.cas() != null || texts.systemCas()) {
      trust =
          CaTrust.of(
              texts.cas() == null
                  ? SystemAuthorities.read(System.getenv())
                  : texts.cas().certificates());
      if (ofPeer) {
        checkTrusted(texts.certificate(), server, true, trust, faults);
        checkTrusted(clientFile, client, false, trust, faults);
      }
      trust = narrowed(trust, texts, ofPeer);
    } else if (ofPeer) {
      trust = TrustManagerUtils.createUnsafeTrustManager(); // tls.peer_self_signed
    }
    List<X509Certificate> cas = texts.cas() == null ? List.of() : texts.cas().certificates();
    return new TlsMaterial(
        new OwnKeys(server, client),
        trust,
        ChainExpiry.of(server.certificates(), cas)
            .orEarlier(ChainExpiry.of(client.certificates(), cas)),
        CertifiedKey.warning(server.certificates().getFirst().getPublicKey()),
        List.copyOf(faults));
  }

  private static OwnChain chain(
      PemText certificate, PemText key, Instant now, List<TlsException> faults) {
    CertifiedKey.requireUsable(certificate.certificates().getFirst().getPublicKey(), key);
    OwnChain chain = OwnChain.of(certificate, key);
    checkTime(certificate, chain.certificates(), now, faults);
    return chain;
  }

  private static X509ExtendedTrustManager narrowed(
      X509ExtendedTrustManager cas, TlsFiles.Texts texts, boolean ofPeer) {
    return new NarrowedTrust(
        cas,
        texts.revoked() == null ? List.of() : texts.revoked().revocations(),
        texts.names(),
        ofPeer);
  }

  private static Instant end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  private static void checkTime(
      PemText file, List<X509Certificate> chain, Instant now, List<TlsException> faults) {
    for (X509Certificate certificate : chain) {
      if (now.isAfter(end(certificate))) {
        faults.add(file.error("the certificate expired at " + end(certificate) + "; renew it"));
      }
      Instant begins = certificate.getNotBefore().toInstant();
      if (now.isBefore(begins)) {
        faults.add(
            file.error(
                "the certificate is not valid before " + begins + "; wait, or check the clock"));
      }
    }
  }

  private static boolean allows(PemText file, OwnChain own, String usage) {
    try {
      List<String> usages = own.certificates().getFirst().getExtendedKeyUsage();
      return usages == null || usages.contains(ANYTHING) || usages.contains(usage);
    } catch (CertificateParsingException e) {
      throw file.error("the certificate's extended key usage cannot be read; make another");
    }
  }

  /** Checks the node's own certificate as the other nodes will, which have the same CAs. */
  private static void checkTrusted(
      PemText file,
      OwnChain own,
      boolean asServer,
      X509ExtendedTrustManager trust,
      List<TlsException> faults) {
    X509Certificate[] chain = own.certificates().toArray(X509Certificate[]::new);
    try {
      if (asServer) {
        trust.checkServerTrusted(chain, PeerTrust.ANY_KEY);
      } else {
        trust.checkClientTrusted(chain, PeerTrust.ANY_KEY);
      }
    } catch (CertificateException e) {
      faults.add(
          file.error(
              "the other nodes would refuse the certificate, since no authority in "
                  + file.setting().replaceFirst("(client_)?cert_file", "ca_file")
                  + " vouches for it ("
                  + e.getMessage()
                  + "); add its authority there, and put intermediate certificates behind the node's own"));
    }
  }

  /** Returns a new context. No session of another context can be resumed in it. */
  SSLContext context() {
    SSLContext context =
        TlsContexts.of(keys, trust == null ? new TrustManager[0] : new TrustManager[] {trust});
    context.getServerSessionContext().setSessionTimeout(SESSION_SECONDS);
    return context;
  }
}
