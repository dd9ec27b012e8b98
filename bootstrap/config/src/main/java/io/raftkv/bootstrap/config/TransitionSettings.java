package io.raftkv.bootstrap.config;

/** The settings with which a running cluster switches access control and TLS on or off. */
public final class TransitionSettings {
  static final SettingTable TABLE = new SettingTable();

  public static final Setting<Boolean> ALLOW_ANONYMOUS =
      TABLE.shared(
          "auth.allow_anonymous",
          SettingType.BOOL,
          "false",
          "with auth.enabled, also serve requests without credentials, until all clients have"
              + " some");

  public static final Setting<Boolean> ALLOW_PLAIN =
      TABLE.shared(
          "tls.allow_plain",
          SettingType.BOOL,
          "false",
          "with tls.enabled, also allow plain connections, until all nodes and clients use TLS");

  private TransitionSettings() {}

  /** Returns whether the node has access control, and also serves requests without credentials. */
  public static boolean allowsAnonymous(Configuration configuration) {
    return SecuritySettings.hasAuth(configuration) && configuration.value(ALLOW_ANONYMOUS);
  }

  /** Returns whether the node has TLS, and also allows plain connections. */
  public static boolean allowsPlain(Configuration configuration) {
    return configuration.value(Settings.TLS_ENABLED) && configuration.value(ALLOW_PLAIN);
  }

  /** Returns whether a node with TLS for its peers also allows plain connections with them. */
  public static boolean allowsPlainPeers(Configuration configuration) {
    return allowsPlain(configuration) || configuration.value(TlsSettings.PEER_ALLOW_PLAIN);
  }
}
