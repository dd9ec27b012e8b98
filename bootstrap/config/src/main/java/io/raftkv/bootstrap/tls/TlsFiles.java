package io.raftkv.bootstrap.tls;

import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TlsSettings;
import io.raftkv.bootstrap.problem.IoReason;
import io.raftkv.trust.PemText;
import io.raftkv.trust.TlsException;
import io.raftkv.trust.issue.CertifiedKeyPair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The files of a node's TLS toward its clients or its peers.
 *
 * @param prefix the start of the names of their settings
 * @param certificate the node's certificate, followed by any intermediate ones
 * @param key the certificate's private key
 * @param cas the trusted CAs; null if no other party's certificate is checked
 * @param revoked the list of revoked certificates; null if there is none
 * @param systemCas whether the {@link SystemAuthorities} stand in place of a file of CAs
 * @param clientCertificate a separate certificate for calls to peers; null if there is none
 * @param selfSigned what stands in place of the first two files; null if they are read
 */
record TlsFiles(
    String prefix,
    Path certificate,
    Path key,
    @Nullable Path cas,
    @Nullable Path revoked,
    AllowedNames names,
    boolean systemCas,
    @Nullable Path clientCertificate,
    @Nullable Path clientKey,
    @Nullable CertifiedKeyPair selfSigned) {
  static TlsFiles ofClients(Configuration settings, Instant now) {
    boolean needsCas =
        TlsSettings.isShared(settings)
            || settings.value(Settings.TLS_CLIENTS)
            || !settings.value(Settings.JOIN_ADDR).isEmpty();
    return new TlsFiles(
        "tls.",
        settings.value(Settings.TLS_CERTIFICATE),
        settings.value(Settings.TLS_KEY),
        needsCas ? settings.value(Settings.TLS_CA_FILE) : null,
        settings.value(TlsSettings.CRL_FILE).orElse(null),
        new AllowedNames(List.of(), settings.value(TlsSettings.CLIENT_HOSTS)),
        false,
        null,
        null,
        settings.value(TlsSettings.SELF_SIGNED) ? CertifiedKeyPair.selfSigned(now) : null);
  }

  static TlsFiles ofPeers(Configuration settings, Instant now) {
    boolean isSelfSigned = settings.value(TlsSettings.PEER_SELF_SIGNED);
    return new TlsFiles(
        "tls.peer_",
        settings
            .value(TlsSettings.PEER_CERTIFICATE)
            .orElse(settings.value(Settings.TLS_CERTIFICATE)),
        settings.value(TlsSettings.PEER_KEY).orElse(settings.value(Settings.TLS_KEY)),
        isSelfSigned || TlsSettings.trustsSystemCas(settings)
            ? null
            : settings.value(TlsSettings.PEER_CA_FILE).orElse(settings.value(Settings.TLS_CA_FILE)),
        settings.value(TlsSettings.PEER_CRL_FILE).orElse(null),
        new AllowedNames(
            settings.value(TlsSettings.PEER_NAMES), settings.value(TlsSettings.PEER_HOSTS)),
        TlsSettings.trustsSystemCas(settings),
        settings.value(TlsSettings.PEER_CLIENT_CERTIFICATE).orElse(null),
        settings.value(TlsSettings.PEER_CLIENT_KEY).orElse(null),
        isSelfSigned ? CertifiedKeyPair.selfSigned(now) : null);
  }

  /** Returns the names of the files with the node's certificates. */
  String certificateNames() {
    return certificate + (clientCertificate == null ? "" : " or " + clientCertificate);
  }

  /** The contents of the files at one moment. */
  record Texts(
      PemText certificate,
      PemText key,
      @Nullable PemText cas,
      @Nullable PemText revoked,
      AllowedNames names,
      boolean systemCas,
      @Nullable PemText clientCertificate,
      @Nullable PemText clientKey) {
    /** Returns no contents, since a log must not show the key. */
    @Override
    public String toString() {
      return "Texts[]";
    }
  }

  /**
   * Reads the files.
   *
   * @throws TlsException if a file cannot be read; the message names the file
   */
  Texts read() {
    return new Texts(
        selfSigned == null
            ? read(prefix + "cert_file", certificate)
            : new PemText(
                prefix + "self_signed", certificate.toString(), selfSigned.certificateText()),
        selfSigned == null
            ? read(prefix + "key_file", key)
            : new PemText(prefix + "self_signed", key.toString(), selfSigned.keyText()),
        cas == null ? null : read(prefix + "ca_file", cas),
        revoked == null ? null : read(prefix + "crl_file", revoked),
        names,
        systemCas,
        clientCertificate == null ? null : read(prefix + "client_cert_file", clientCertificate),
        clientKey == null ? null : read(prefix + "client_key_file", clientKey));
  }

  static PemText read(String setting, Path file) {
    String name = file.toAbsolutePath().toString();
    try {
      return new PemText(setting, name, Files.readAllBytes(file));
    } catch (IOException e) {
      throw new TlsException(
          setting,
          name,
          IoReason.alone(e)
              + "; let the user that runs the server read it, or name another file (make certs"
              + " creates some to try with)");
    }
  }
}
