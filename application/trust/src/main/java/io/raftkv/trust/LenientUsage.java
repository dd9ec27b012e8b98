package io.raftkv.trust;

import java.math.BigInteger;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.NoSuchProviderException;
import java.security.Principal;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Date;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A view of a certificate without two limits that etcd ignores, and that many recipes for openssl
 * get wrong: a key usage without digitalSignature, and Netscape's type beside an extended key
 * usage. The JDK has no switch for these checks. All its other checks see the original bytes.
 */
@SuppressWarnings("deprecation") // two abstract methods are deprecated
final class LenientUsage extends X509Certificate {
  private static final long serialVersionUID = 1L;
  private static final String EXTENDED_USAGE = "2.5.29.37";
  private static final String NETSCAPE_TYPE = "2.16.840.1.113730.1.1";
  private static final int DIGITAL_SIGNATURE = 0;
  private static final int KEY_ENCIPHERMENT = 2;

  private final X509Certificate shown;

  private LenientUsage(X509Certificate shown) {
    this.shown = shown;
  }

  /** Returns the chain with a view of its first certificate, if that needs one. */
  static X509Certificate[] of(X509Certificate[] chain) {
    if (chain.length == 0 || !(hidesKeyUsage(chain[0]) || hidesType(chain[0]))) {
      return chain;
    }
    X509Certificate[] viewed = Arrays.copyOf(chain, chain.length, X509Certificate[].class);
    viewed[0] = new LenientUsage(chain[0]);
    return viewed;
  }

  /** A key that nothing marks as one for TLS, such as that of an authority, keeps its limit. */
  private static boolean hidesKeyUsage(X509Certificate certificate) {
    boolean[] usage = certificate.getKeyUsage();
    return usage != null
        && !usage[DIGITAL_SIGNATURE]
        && (usage[KEY_ENCIPHERMENT] || certificate.getExtensionValue(EXTENDED_USAGE) != null);
  }

  private static boolean hidesType(X509Certificate certificate) {
    return certificate.getExtensionValue(NETSCAPE_TYPE) != null
        && certificate.getExtensionValue(EXTENDED_USAGE) != null;
  }

  @Override
  public boolean @Nullable [] getKeyUsage() {
    return hidesKeyUsage(shown) ? null : shown.getKeyUsage();
  }

  @Override
  public byte @Nullable [] getExtensionValue(String oid) {
    return oid.equals(NETSCAPE_TYPE) && hidesType(shown) ? null : shown.getExtensionValue(oid);
  }

  @Override
  public void checkValidity() throws CertificateExpiredException, CertificateNotYetValidException {
    shown.checkValidity();
  }

  @Override
  public void checkValidity(Date date)
      throws CertificateExpiredException, CertificateNotYetValidException {
    shown.checkValidity(date);
  }

  @Override
  public void verify(PublicKey key)
      throws CertificateException,
          NoSuchAlgorithmException,
          InvalidKeyException,
          NoSuchProviderException,
          SignatureException {
    shown.verify(key);
  }

  @Override
  public void verify(PublicKey key, String provider)
      throws CertificateException,
          NoSuchAlgorithmException,
          InvalidKeyException,
          NoSuchProviderException,
          SignatureException {
    shown.verify(key, provider);
  }

  @Override
  public byte[] getEncoded() throws CertificateEncodingException {
    return shown.getEncoded();
  }

  @Override
  public byte[] getTBSCertificate() throws CertificateEncodingException {
    return shown.getTBSCertificate();
  }

  @Override
  public int getVersion() {
    return shown.getVersion();
  }

  @Override
  public BigInteger getSerialNumber() {
    return shown.getSerialNumber();
  }

  @Override
  public Principal getIssuerDN() {
    return shown.getIssuerDN();
  }

  @Override
  public Principal getSubjectDN() {
    return shown.getSubjectDN();
  }

  @Override
  public Date getNotBefore() {
    return shown.getNotBefore();
  }

  @Override
  public Date getNotAfter() {
    return shown.getNotAfter();
  }

  @Override
  public byte[] getSignature() {
    return shown.getSignature();
  }

  @Override
  public String getSigAlgName() {
    return shown.getSigAlgName();
  }

  @Override
  public String getSigAlgOID() {
    return shown.getSigAlgOID();
  }

  @Override
  public byte[] getSigAlgParams() {
    return shown.getSigAlgParams();
  }

  @Override
  public boolean[] getIssuerUniqueID() {
    return shown.getIssuerUniqueID();
  }

  @Override
  public boolean[] getSubjectUniqueID() {
    return shown.getSubjectUniqueID();
  }

  @Override
  public int getBasicConstraints() {
    return shown.getBasicConstraints();
  }

  @Override
  public PublicKey getPublicKey() {
    return shown.getPublicKey();
  }

  @Override
  public boolean hasUnsupportedCriticalExtension() {
    return shown.hasUnsupportedCriticalExtension();
  }

  @Override
  public Set<String> getCriticalExtensionOIDs() {
    return shown.getCriticalExtensionOIDs();
  }

  @Override
  public Set<String> getNonCriticalExtensionOIDs() {
    return shown.getNonCriticalExtensionOIDs();
  }

  @Override
  public String toString() {
    return shown.toString();
  }
}
