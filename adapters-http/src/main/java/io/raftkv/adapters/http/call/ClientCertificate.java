package io.raftkv.adapters.http.call;

import io.raftkv.application.syntax.CertificateName;
import io.undertow.server.ServerConnection;
import io.undertow.util.AttachmentKey;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The identity in a client's certificate, read once for each connection.
 *
 * @param name the subject's common name; null if there is none, several, or one that is not a valid
 *     user name
 */
record ClientCertificate(@Nullable String name) {
  private static final AttachmentKey<ClientCertificate> ATTACHMENT =
      AttachmentKey.create(ClientCertificate.class);

  /** Returns the name in the client's certificate, which TLS has verified, or null. */
  static @Nullable String nameOf(ServerConnection connection) {
    ClientCertificate known = connection.getAttachment(ATTACHMENT);
    if (known == null) {
      SSLSession session = connection.getSslSession();
      if (session == null) {
        return null;
      }
      known = new ClientCertificate(CertificateName.of(session));
      connection.putAttachment(ATTACHMENT, known);
    }
    return known.name();
  }
}
