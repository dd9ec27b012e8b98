package io.raftkv.bootstrap.config;

import io.raftkv.adapters.backup.AgeIdentities;
import io.raftkv.adapters.backup.BackupLocation;
import io.raftkv.adapters.backup.S3Access;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.bootstrap.config.Setting.Scope;
import io.raftkv.bootstrap.problem.IoReason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The settings that name the other site. They stay the same when commands change the roles. */
public final class StandbySettings {
  static final SettingTable TABLE = new SettingTable();

  private static final int TOKEN_CHARS_MIN = 16;

  public static final Setting<List<String>> PEER =
      TABLE.allOrNone(
          "standby.peer", SettingType.URLS, "", "the HTTP or HTTPS URLs of the other site's nodes");

  public static final Setting<List<String>> TOKEN =
      TABLE.secret(
          Scope.ALL_OR_NONE,
          "standby.token",
          SettingType.TOKEN.list(),
          "the secret of both sites, from openssl rand -base64 32; it admits only to a standby's work;"
              + " of several, the first is sent and all are accepted");

  public static final Setting<Boolean> FOLLOW_WHEN_EMPTY =
      TABLE.shared(
          "standby.follow_when_empty",
          SettingType.BOOL,
          "false",
          "whether this site, while it has never had a key, becomes the standby by itself");

  public static final Setting<String> API_KEY =
      TABLE.secret(
          Scope.ALL_OR_NONE,
          "standby.api_key",
          SettingType.TOKEN,
          "in place of standby.token, the API key of an admin of the primary");

  public static final Setting<Optional<Path>> CA_FILE =
      TABLE.own(
          "standby.ca_file",
          EdgeTypes.OPTIONAL_PATH,
          "",
          "the authorities that sign the other site's certificates; if empty, those of Java");

  public static final Setting<Optional<Path>> CERT_FILE =
      TABLE.own(
          "standby.cert_file",
          EdgeTypes.OPTIONAL_PATH,
          "",
          "a client certificate, if the other site requires one");

  public static final Setting<Optional<Path>> KEY_FILE =
      TABLE.own(
          "standby.key_file", EdgeTypes.OPTIONAL_PATH, "", "the private key of that certificate");

  public static final Setting<Optional<BackupLocation>> FROM =
      TABLE.allOrNone(
          "standby.from",
          BackupTypes.LOCATION,
          "",
          "the other site's continuous backup, a folder or s3://bucket/prefix; if set, a standby"
              + " reads the changes there instead of at standby.peer");

  public static final Setting<Optional<Path>> IDENTITY_FILE =
      TABLE.allOrNone(
          "standby.identity_file",
          EdgeTypes.OPTIONAL_PATH,
          "",
          "the file with the age secret key that decrypts standby.from");

  static final Setting<String> S3_ENDPOINT =
      TABLE.allOrNone(
          "standby.s3_endpoint",
          SettingType.URL,
          "",
          "the URL of the S3-compatible storage of standby.from; if empty, Amazon's");

  static final Setting<String> S3_REGION =
      TABLE.allOrNone(
          "standby.s3_region",
          SettingType.TOKEN,
          "",
          "the region of that bucket; if empty, that of AWS_REGION or ~/.aws");

  static final Setting<Boolean> S3_VIRTUAL_HOSTED =
      TABLE.shared(
          "standby.s3_virtual_hosted",
          SettingType.BOOL,
          "false",
          "whether requests to standby.s3_endpoint have the bucket in the host name, not in the path");

  private StandbySettings() {}

  /** Returns the access to the other site's bucket, with the credentials of backups. */
  public static S3Access access(Configuration configuration) {
    return S3Access.of(
            configuration.value(S3_ENDPOINT),
            configuration.value(S3_REGION),
            BackupSettings.key(configuration))
        .virtualHosted(configuration.value(S3_VIRTUAL_HOSTED));
  }

  /**
   * Reads the secret keys of the other site's backups; null if none are set.
   *
   * @throws IllegalArgumentException if their file is unusable
   */
  public static @Nullable AgeIdentities identities(Configuration configuration) {
    Optional<Path> file = configuration.value(IDENTITY_FILE);
    try {
      return file.isEmpty() ? null : AgeIdentities.read(file.get());
    } catch (IOException e) {
      throw new IllegalArgumentException(IDENTITY_FILE.name() + ": " + IoReason.of(e), e);
    } catch (MalformedBytesException e) {
      throw new IllegalArgumentException(IDENTITY_FILE.name() + ": " + e.getMessage(), e);
    }
  }

  static void check(Configuration configuration) throws ConfigException {
    require(configuration, PEER, List.of(CA_FILE, CERT_FILE));
    if (configuration.value(FOLLOW_WHEN_EMPTY)) {
      require(configuration, PEER, List.of(FOLLOW_WHEN_EMPTY));
    }
    if (configuration.value(TOKEN).stream().anyMatch(token -> token.length() < TOKEN_CHARS_MIN)) {
      throw new ConfigException(
          "%s: %s: it opens all data, so give it at least %s random characters"
              .formatted(configuration.origin(TOKEN), TOKEN.name(), TOKEN_CHARS_MIN));
    }
    require(configuration, CERT_FILE, List.of(KEY_FILE));
    require(configuration, KEY_FILE, List.of(CERT_FILE));
    require(configuration, FROM, List.of(IDENTITY_FILE, S3_ENDPOINT, S3_REGION));
    try {
      var _ = identities(configuration);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(configuration.origin(IDENTITY_FILE) + ": " + e.getMessage());
    }
  }

  private static void require(
      Configuration configuration, Setting<?> needed, List<Setting<?>> dependents)
      throws ConfigException {
    for (Setting<?> given : dependents) {
      if (configuration.text(needed).isEmpty() && !configuration.text(given).isEmpty()) {
        throw new ConfigException(
            "%s: %s: set %s as well"
                .formatted(configuration.origin(given), given.name(), needed.name()));
      }
    }
  }
}
