package io.raftkv.trust;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** A private key with its certificate, followed by the certificates that vouch for that one. */
public record OwnChain(PrivateKey key, List<X509Certificate> certificates) {
  /**
   * Reads a key and a bundle that begins with the key's certificate. The others may have any order.
   * Unrelated and repeated ones are left out, and so are expired ones that nobody needs.
   *
   * @throws TlsException if a text is invalid
   */
  public static OwnChain of(PemText bundle, PemText key) {
    List<X509Certificate> all = bundle.certificates().stream().distinct().toList();
    List<X509Certificate> chain = new ArrayList<>(all.subList(0, 1));
    for (int i = 0; i < chain.size(); i++) {
      X509Certificate signed = chain.get(i);
      List<X509Certificate> signers = all.stream().filter(one -> hasSigned(one, signed)).toList();
      boolean hasValid = signers.stream().anyMatch(OwnChain::isValid);
      for (X509Certificate signer : signers) {
        boolean isRoot = signer.getSubjectX500Principal().equals(signer.getIssuerX500Principal());
        if (!chain.contains(signer) && (isValid(signer) || !(hasValid || isRoot))) {
          chain.add(signer);
        }
      }
    }
    return new OwnChain(key.keyOf(bundle), List.copyOf(chain));
  }

  private static boolean hasSigned(X509Certificate signer, X509Certificate signed) {
    if (!signer.getSubjectX500Principal().equals(signed.getIssuerX500Principal())) {
      return false;
    }
    try {
      signed.verify(signer.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }

  private static boolean isValid(X509Certificate certificate) {
    try {
      certificate.checkValidity();
      return true;
    } catch (CertificateException notNow) {
      return false;
    }
  }

  /** Returns no contents, since a log must not show the key. */
  @Override
  public String toString() {
    return "OwnChain[]";
  }
}
