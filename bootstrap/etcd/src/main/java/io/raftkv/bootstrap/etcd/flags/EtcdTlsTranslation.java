package io.raftkv.bootstrap.etcd.flags;

import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.Setting;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TlsSettings;
import java.util.stream.Stream;

/** Translates the flags of etcd for TLS, and for the port of peers. */
final class EtcdTlsTranslation {
  private static final String HTTPS = "https://";

  private final EtcdFlags flags;
  private final FlagSettings settings;

  EtcdTlsTranslation(EtcdFlags flags, FlagSettings settings) {
    this.flags = flags;
    this.settings = settings;
  }

  void clients() throws ConfigException {
    flags.refuseMisspelt(EtcdFlagNames.CLIENT_CHECKS);
    settings.set("listen-client-urls", Settings.TLS_ENABLED, true);
    if (!flags.has("cert-file") && flags.isOn("auto-tls")) {
      settings.set("auto-tls", TlsSettings.SELF_SIGNED, true);
    } else {
      require("cert-file", Settings.TLS_CERTIFICATE);
      require("key-file", Settings.TLS_KEY);
    }
    settings.set(
        "client-cert-auth", EtcdSettings.CERTIFICATE_LOGINS, flags.isOn("client-cert-auth"));
    if (flags.isOn("client-cert-auth")
        || flags.has("trusted-ca-file")) { // either makes etcd ask for a certificate
      require("trusted-ca-file", Settings.TLS_CA_FILE);
      settings.set("trusted-ca-file", Settings.TLS_CLIENTS, true);
    } else if (flags.has("client-cert-auth")) {
      settings.imply(Settings.TLS_CLIENTS, false);
    }
    settings.copy("client-crl-file", TlsSettings.CRL_FILE);
    settings.copy("client-cert-allowed-hostname", TlsSettings.CLIENT_HOSTS);
    settings.set(
        "tls-min-version",
        TlsSettings.MIN_VERSION,
        flags.text("tls-min-version", "1.2").replace("TLS", ""));
    settings.set(
        "tls-max-version",
        TlsSettings.MAX_VERSION,
        flags.text("tls-max-version", "1.3").replace("TLS", ""));
    // Go also knows two suites by a shorter name.
    settings.set(
        "cipher-suites",
        TlsSettings.CIPHER_SUITES,
        flags.text("cipher-suites", "").replaceAll("POLY1305\\b", "POLY1305_SHA256"));
  }

  /**
   * A member with an http URL and a certificate accepts TLS too. So a member that has moved to
   * https reaches all others, and never makes a plain connection.
   */
  void peers() throws ConfigException {
    String listen = "listen-peer-urls";
    String advertise = "initial-advertise-peer-urls";
    settings.set(listen, MemberSettings.LISTEN_ADDRS, String.join(",", settings.addresses(listen)));
    // Peers call only the first URL. If that has https, no port needs to accept plain connections.
    boolean isPlain =
        !asHttp(listen).contains(HTTPS)
            || (asHttp(listen).contains("http://")
                && !asHttp(flags.has(advertise) ? advertise : listen).startsWith(HTTPS));
    boolean namesHttps =
        Stream.of(listen, advertise, "initial-cluster")
            .anyMatch(flag -> asHttp(flag).contains(HTTPS));
    boolean hasTls =
        namesHttps
            || (flags.has("peer-cert-file")
                ? flags.has("peer-key-file")
                : flags.isOn("peer-auto-tls"));
    settings.set(listen, TlsSettings.PEER_ENABLED, hasTls);
    String skip = "peer-skip-client-san-verification";
    settings.set(skip, TlsSettings.PEER_CHECK_ADDRESS, flags.isOn(skip) ? "false" : "auto");
    if (!hasTls) {
      return;
    }
    settings.set(listen, TlsSettings.PEER_ALLOW_PLAIN, isPlain);
    peerCertificates(!isPlain && flags.isOn("peer-client-cert-auth"));
    if (!isPlain) {
      flags.refuseMisspelt(EtcdFlagNames.PEER_CHECKS);
      settings.copy("peer-crl-file", TlsSettings.PEER_CRL_FILE);
      settings.copy("peer-cert-allowed-cn", TlsSettings.PEER_NAMES);
      settings.copy("peer-cert-allowed-hostname", TlsSettings.PEER_HOSTS);
    }
    if (flags.isOn("set-member-localaddr") || FeatureGates.of(flags).setsLocalAddress()) {
      settings.imply(TlsSettings.PEER_BIND_SOURCE, true);
    }
  }

  /** Returns the flag's value with http for unix, and https for unixs. */
  private String asHttp(String flag) {
    return flags.peek(flag).replaceAll("(^|[,= ])unix(s?):(//)?", "$1http$2://");
  }

  private void peerCertificates(boolean verifies) throws ConfigException {
    if (!flags.has("peer-cert-file") && flags.isOn("peer-auto-tls") && !verifies) {
      settings.set("peer-auto-tls", TlsSettings.PEER_SELF_SIGNED, true);
      return;
    }
    require("peer-cert-file", TlsSettings.PEER_CERTIFICATE);
    require("peer-key-file", TlsSettings.PEER_KEY);
    if (verifies || flags.has("peer-trusted-ca-file")) {
      require("peer-trusted-ca-file", TlsSettings.PEER_CA_FILE);
    } else {
      settings.imply(TlsSettings.PEER_SYSTEM_CAS, true);
    }
    if (flags.has("peer-client-cert-file")
        && !flags.peek("peer-client-cert-file").equals(flags.peek("peer-cert-file"))) {
      settings.copy("peer-client-cert-file", TlsSettings.PEER_CLIENT_CERTIFICATE);
      require("peer-client-key-file", TlsSettings.PEER_CLIENT_KEY);
    }
  }

  private void require(String flag, Setting<?> setting) throws ConfigException {
    if (!flags.has(flag)) {
      throw new ConfigException("TLS with these flags needs --" + flag + " as well");
    }
    settings.copy(flag, setting);
  }
}
