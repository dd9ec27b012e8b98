package io.raftkv.application.admission;

import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The TLS settings of a port for clients, whichever API it serves.
 *
 * @param context returns the context for a new connection. After a renewal of the certificate it
 *     returns a new context; open connections keep theirs. Called by many threads
 * @param clientCertificates whether a client must present a certificate that the context trusts
 * @param allowsPlain whether the port also serves connections without TLS
 * @param protocols the versions of TLS, by the JDK's names
 * @param cipherSuites the allowed suites; empty for all of the JDK
 */
public record ServerTls(
    Supplier<SSLContext> context,
    boolean clientCertificates,
    boolean allowsPlain,
    List<String> protocols,
    List<String> cipherSuites) {
  /** Checks that no plain connection gets around the requirement of certificates. */
  public ServerTls {
    if (clientCertificates && allowsPlain) {
      throw new IllegalArgumentException("a plain connection has no client certificate");
    }
  }
}
