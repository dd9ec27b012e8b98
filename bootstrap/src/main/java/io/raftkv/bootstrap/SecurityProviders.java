package io.raftkv.bootstrap;

import java.io.File;
import java.security.Security;
import java.util.Set;

/**
 * Drops the JDK's security providers that a server does not use. To find the first of them, the JDK
 * creates every provider on the module path. Those of Bouncy Castle load 700 classes, and their
 * jar's signature is verified. TLS starts that search when it asks for an algorithm that the JDK
 * lacks.
 */
final class SecurityProviders {
  private static final String SETTING = "security.provider.";

  /** Kerberos, SASL, XML signatures, smart cards, LDAP, and PKCS #11 without a configuration. */
  private static final Set<String> UNUSED =
      Set.of("SunJGSS", "SunSASL", "XMLDSig", "SunPCSC", "JdkLDAP", "JdkSASL", "SunPKCS11");

  private SecurityProviders() {}

  /**
   * Removes the unused providers from the end of Java's list, so any that the operator has added
   * stay. Java reads the list at the first use of cryptography. A JVM with a signed module has done
   * so already, for the signature.
   */
  static void dropUnused() {
    if (System.getProperty("java.security.krb5.conf") != null
        || new File("/etc/krb5.conf").exists()) {
      return; // a proxy may ask for Kerberos
    }
    int last = 0;
    while (Security.getProperty(SETTING + (last + 1)) != null) {
      last++;
    }
    for (; last > 0 && UNUSED.contains(Security.getProperty(SETTING + last)); last--) {
      Security.setProperty(SETTING + last, "");
    }
  }
}
