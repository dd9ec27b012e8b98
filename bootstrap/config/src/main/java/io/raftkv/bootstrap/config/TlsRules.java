package io.raftkv.bootstrap.config;

/**
 * The consistency checks across the TLS settings, so that a node never ignores a request for TLS.
 */
final class TlsRules {
  private TlsRules() {}

  static void check(Configuration configuration) throws ConfigException {
    boolean enabled = configuration.value(Settings.TLS_ENABLED);
    if (configuration.value(Settings.TLS_CLIENTS) && !enabled) {
      throw configuration.error(
          Settings.TLS_CLIENTS,
          "without TLS no client shows a certificate; set tls.enabled as well");
    }
    boolean mixed = TransitionSettings.allowsPlain(configuration);
    if (configuration.value(Settings.TLS_CLIENTS) && mixed) {
      throw configuration.error(
          Settings.TLS_CLIENTS,
          "with tls.allow_plain a client could connect without a certificate; set tls.enable_mtls"
              + " when you remove tls.allow_plain");
    }
    boolean plain =
        configuration.value(Settings.JOIN_ADDR).stream()
            .anyMatch(member -> member.startsWith("http:"));
    if (enabled && !mixed && plain) {
      throw configuration.error(
          Settings.JOIN_ADDR,
          "with tls.enabled the members serve nothing but TLS; begin the URL with https://");
    }
  }
}
