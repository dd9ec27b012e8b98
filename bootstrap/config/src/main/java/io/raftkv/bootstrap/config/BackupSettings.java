package io.raftkv.bootstrap.config;

import io.raftkv.adapters.backup.AgeRecipients;
import io.raftkv.adapters.backup.BackupLocation;
import io.raftkv.adapters.backup.S3Access;
import io.raftkv.adapters.backup.S3Key;
import io.raftkv.bootstrap.config.Setting.Scope;
import java.time.Duration;
import java.util.Optional;

/** The settings of the server's scheduled backups. */
public final class BackupSettings {
  static final SettingTable TABLE = new SettingTable();

  public static final Setting<Optional<BackupLocation>> TO =
      TABLE.shared(
          "backup.to",
          BackupTypes.LOCATION,
          "",
          "the place for the server's backups, the same on all nodes: an existing folder, or"
              + " s3://bucket/prefix; if empty, the server takes no backups");

  public static final Setting<Duration> EVERY =
      TABLE.shared(
          "backup.every",
          SettingType.POSITIVE_DURATION,
          "24h0m0s",
          "how old the newest backup may become before the next one is taken");

  public static final Setting<Long> KEEP =
      TABLE.shared(
          "backup.keep",
          SettingType.number("backups", 1, 100_000),
          "7",
          "how many of the newest backups are kept");

  public static final Setting<Long> KEEP_DAYS =
      TABLE.shared(
          "backup.keep_days",
          SettingType.number("days", 0, 36_500),
          "30",
          "for how many days the last backup of each day is kept as well");

  public static final Setting<Boolean> CONTINUOUS =
      TABLE.shared(
          "backup.continuous",
          SettingType.BOOL,
          "false",
          "whether every change is also stored there within seconds, so that any moment can be restored");
  public static final Setting<Duration> CONTINUOUS_WINDOW =
      TABLE.shared(
          "backup.continuous_window",
          SettingType.POSITIVE_DURATION,
          "168h0m0s",
          "for how long any moment can be restored; the backups that this needs are kept as well");
  public static final Setting<AgeRecipients> RECIPIENTS =
      TABLE.shared(
          "backup.recipients",
          BackupTypes.RECIPIENTS,
          "",
          "public keys of age (age1...) that backups are encrypted for; the secret key of any one"
              + " of them decrypts a backup");

  public static final Setting<String> S3_ENDPOINT =
      TABLE.allOrNone(
          "backup.s3_endpoint",
          SettingType.URL,
          "",
          "the URL of S3-compatible storage; if empty, Amazon's");

  public static final Setting<String> S3_REGION =
      TABLE.allOrNone(
          "backup.s3_region",
          SettingType.TOKEN,
          "",
          "the region of the S3 bucket; if empty, that of AWS_REGION or ~/.aws");

  static final Setting<Boolean> S3_VIRTUAL_HOSTED =
      TABLE.shared(
          "backup.s3_virtual_hosted",
          SettingType.BOOL,
          "false",
          "whether requests to backup.s3_endpoint have the bucket in the host name, not in the path");

  static final Setting<String> S3_ACCESS_KEY_ID =
      TABLE.secret(
          Scope.NODE,
          "backup.s3_access_key_id",
          SettingType.TEXT,
          "the id of an access key that only backups use; if empty, they use the"
              + " credentials of AWS_ACCESS_KEY_ID, ~/.aws or a role");

  static final Setting<String> S3_SECRET_ACCESS_KEY =
      TABLE.secret(
          Scope.NODE,
          "backup.s3_secret_access_key",
          SettingType.TEXT,
          "the secret of that access key");

  static final Setting<String> S3_SESSION_TOKEN =
      TABLE.secret(
          Scope.NODE,
          "backup.s3_session_token",
          SettingType.TEXT,
          "the session token of that access key, if it is temporary");

  private BackupSettings() {}

  /** Returns the access to S3 that these settings describe. */
  public static S3Access access(Configuration configuration) {
    return S3Access.of(
            configuration.value(S3_ENDPOINT), configuration.value(S3_REGION), key(configuration))
        .virtualHosted(configuration.value(S3_VIRTUAL_HOSTED));
  }

  static Optional<S3Key> key(Configuration configuration) {
    return S3Key.of(
        configuration.value(S3_ACCESS_KEY_ID),
        configuration.value(S3_SECRET_ACCESS_KEY),
        configuration.value(S3_SESSION_TOKEN));
  }
}
