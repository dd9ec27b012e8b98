package io.raftkv.bootstrap.config;

import java.util.ArrayList;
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

  /** Returns whether {@code auth.enabled} is true. */
  public static boolean hasAuth(Configuration configuration) {
    return configuration.value(Settings.AUTH_ENABLED).orElse(false);
  }

  /** Returns whether {@code auth.enabled} is neither true nor false. */
  public static boolean leavesAuthOut(Configuration configuration) {
    return configuration.value(Settings.AUTH_ENABLED).isEmpty();
  }

  /** Returns whether each client that uses TLS must show a trusted certificate. */
  public static boolean requiresCertificates(Configuration configuration) {
    return configuration.value(Settings.TLS_ENABLED) && configuration.value(Settings.TLS_CLIENTS);
  }

  /**
   * Returns the addresses for clients that other machines can reach, and on which the node refuses
   * those machines as long as it has no access control.
   */
  public static List<HostPort> protectedAddresses(Configuration configuration) {
    if (!leavesAuthOut(configuration)) {
      return List.of();
    }
    boolean hasCertificates = requiresCertificates(configuration);
    List<HostPort> addresses = new ArrayList<>();
    if (configuration.value(Settings.ENABLE_HTTP) && !hasCertificates) {
      addresses.add(configuration.value(Settings.HTTP_ADDR));
    }
    if (configuration.value(Settings.ENABLE_GRPC) && !hasCertificates) {
      addresses.add(configuration.value(Settings.GRPC_ADDR));
    }
    for (ListenUrl url : EtcdSettings.clientUrls(configuration)) {
      if (!configuration.isOfEtcd() && !url.isUnix() && !(hasCertificates && url.hasTls())) {
        addresses.add(url.address());
      }
    }
    return addresses.stream().filter(address -> !address.isLoopback()).toList();
  }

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
        .filter(setting -> names.contains(setting.name()) && isLeftOut(configuration, setting))
        .map(
            setting ->
                "%s (%s=%s switches it off)"
                    .formatted(
                        setting.name(),
                        EnvironmentSource.variable(setting.name()),
                        setting.equals(Settings.AUTH_ENABLED) ? "false" : setting.defaultText()))
        .toList();
  }

  private static boolean isLeftOut(Configuration configuration, Setting<?> setting) {
    return setting.equals(Settings.AUTH_ENABLED)
        ? leavesAuthOut(configuration)
        : !configuration.isSet(setting);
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
