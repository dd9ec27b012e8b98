package io.raftkv.bootstrap.config;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** The settings whose absence lets more callers in. */
public final class SecuritySettings {
  private static final List<Setting<?>> OF_CLIENTS =
      List.of(TlsSettings.CRL_FILE, TlsSettings.CLIENT_HOSTS);
  private static final List<Setting<?>> OF_PEERS =
      List.of(
          TlsSettings.PEER_CA_FILE,
          TlsSettings.PEER_CRL_FILE,
          TlsSettings.PEER_NAMES,
          TlsSettings.PEER_HOSTS);

  private SecuritySettings() {}

  /** Returns the names of the settings that protect the node. Optional TLS does not. */
  public static List<String> inForce(Configuration configuration) {
    boolean allowsPlain = TransitionSettings.allowsPlain(configuration);
    return applicable(configuration)
        .filter(setting -> !configuration.text(setting).matches("(?i)|false|auto"))
        .filter(
            setting ->
                !setting.equals(Settings.CLUSTER_TOKEN) || PeerLinks.areRequired(configuration))
        .map(Setting::name)
        .filter(name -> !(allowsPlain && name.startsWith("tls.")))
        .toList();
  }

  /** Returns the settings that other members must not omit. Optional credentials do not count. */
  public static List<String> mandatory(Configuration configuration) {
    boolean allowsAnonymous = TransitionSettings.allowsAnonymous(configuration);
    Stream<String> encrypting =
        Stream.of(
                EncryptionSettings.isEnabled(configuration) ? EncryptionSettings.KEY.name() : "",
                configuration.text(BackupSettings.RECIPIENTS).isEmpty()
                    ? ""
                    : BackupSettings.RECIPIENTS.name())
            .filter(name -> !name.isEmpty());
    return Stream.concat(inForce(configuration).stream(), encrypting)
        .filter(name -> !(allowsAnonymous && name.equals(Settings.AUTH_ENABLED.name())))
        .toList();
  }

  /** Returns advice for each of these settings that is left out, instead of being switched off. */
  public static List<String> missing(Configuration configuration, Collection<String> names) {
    return Stream.concat(applicable(configuration), ofFiles(configuration))
        .filter(setting -> names.contains(setting.name()) && !configuration.isSet(setting))
        .map(
            setting ->
                "%s (%s=%s switches it off)"
                    .formatted(
                        setting.name(),
                        EnvironmentSource.variable(setting.name()),
                        setting.defaultText()))
        .toList();
  }

  /** Returns the settings without which this node would write the keys to a disk in the clear. */
  private static Stream<Setting<?>> ofFiles(Configuration configuration) {
    Stream.Builder<Setting<?>> settings = Stream.builder();
    if (!configuration.isSet(EncryptionSettings.ENABLED)) {
      settings.add(EncryptionSettings.KEY);
    }
    if (configuration.value(BackupSettings.TO).isPresent()) {
      settings.add(BackupSettings.RECIPIENTS);
    }
    return settings.build();
  }

  /** Leaves out the settings that only narrow another one that is off. */
  private static Stream<Setting<?>> applicable(Configuration configuration) {
    Stream.Builder<Setting<?>> settings = Stream.builder();
    settings.add(Settings.AUTH_ENABLED).add(Settings.TLS_ENABLED);
    if (configuration.value(Settings.TLS_ENABLED)
        && !TransitionSettings.allowsPlain(configuration)) {
      settings.add(Settings.TLS_CLIENTS);
    }
    if (!configuration.value(Settings.TLS_ENABLED)
        && !configuration.value(TlsSettings.PEER_ALLOW_PLAIN)) {
      settings.add(TlsSettings.PEER_ENABLED);
    }
    if (PeerLinks.dependOnToken(configuration)) {
      settings.add(Settings.CLUSTER_TOKEN);
    }
    if (configuration.value(Settings.TLS_CLIENTS)) {
      OF_CLIENTS.forEach(settings);
    }
    if (TlsSettings.requiresPeerTls(configuration)
        && !configuration.value(TlsSettings.PEER_SELF_SIGNED)) {
      OF_PEERS.forEach(settings);
    }
    return settings.build();
  }
}
