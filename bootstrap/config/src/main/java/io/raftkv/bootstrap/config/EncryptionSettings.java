package io.raftkv.bootstrap.config;

import io.raftkv.adapters.keys.KeySources;
import io.raftkv.application.port.MasterKeys;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The settings of encryption at rest. */
public final class EncryptionSettings {
  static final SettingTable TABLE = new SettingTable();

  /** The advice for a standby that would store encrypted data in plain text. */
  public static final String PLAIN_STANDBY =
      "this site would store its copy in plain text; set encryption.key on the nodes of this site, or allow that by encryption.enabled: false";

  private static final String AUTO = "auto";

  /** The sources of master keys. The first one has the current key. */
  public static final Setting<KeySources> KEY =
      TABLE.allOrNone(
          "encryption.key",
          new SettingType<>(
              "source,...",
              text -> SettingType.parsed(text, KeySources::parse),
              KeySources::toString),
          "",
          "where the master key is: file:PATH, env:NAME, aws-kms:KEY or vault:URL; further sources"
              + " only decrypt");

  static final Setting<String> ENABLED =
      TABLE.own(
          "encryption.enabled",
          SettingType.oneOf(AUTO, "true", "false"),
          AUTO,
          "whether the node encrypts its files: auto does if encryption.key is set, true demands"
              + " that key, and false decrypts the files at the start, and lets a standby store an encrypted primary's data in plain text");

  public static final Setting<Duration> CHECK_EVERY =
      TABLE.own(
          "encryption.check_every",
          SettingType.POSITIVE_DURATION,
          "1m0s",
          "how often a key service is asked whether its master key decrypts, or was rotated");

  private EncryptionSettings() {}

  /** Returns whether the node encrypts its files. */
  public static boolean isEnabled(Configuration configuration) {
    return !configuration.value(KEY).isEmpty() && !configuration.value(ENABLED).equals("false");
  }

  /** Returns whether the node stores plain files although no setting asks for that. */
  public static boolean isPlainByDefault(Configuration configuration) {
    return configuration.value(KEY).isEmpty() && !configuration.value(ENABLED).equals("false");
  }

  /** Returns the master keys that the settings name; null if they name none. */
  public static @Nullable MasterKeys masterKeys(
      Configuration configuration, Map<String, String> environment) {
    KeySources sources = configuration.value(KEY);
    return sources.isEmpty() ? null : sources.open(environment);
  }

  /**
   * Returns the master keys as {@link #masterKeys} does, but they retry and report each retry to
   * the log.
   */
  public static @Nullable MasterKeys retryingMasterKeys(
      Configuration configuration, Map<String, String> environment, Consumer<String> log) {
    KeySources sources = configuration.value(KEY);
    return sources.isEmpty() ? null : sources.openRetrying(environment, log);
  }

  static void check(Configuration configuration) throws ConfigException {
    if (configuration.value(ENABLED).equals("true") && configuration.value(KEY).isEmpty()) {
      throw new ConfigException(
          configuration.origin(ENABLED)
              + ": encryption.enabled: there is no master key; set encryption.key as well");
    }
  }
}
