package io.raftkv.bootstrap.config;

import io.raftkv.adapters.backup.AgeRecipients;
import io.raftkv.adapters.backup.BackupLocation;
import java.util.Optional;

/** The types of the settings for the location and the encryption of backups. */
final class BackupTypes {
  /** The location of backups; an empty text means none. */
  static final SettingType<Optional<BackupLocation>> LOCATION =
      new SettingType<>(
          "place",
          text ->
              text.isEmpty()
                  ? Optional.empty()
                  : Optional.of(SettingType.parsed(text, BackupLocation::parse)),
          location -> location.map(BackupLocation::toString).orElse(""));

  static final SettingType<AgeRecipients> RECIPIENTS =
      new SettingType<>(
          "age1...,...",
          text -> SettingType.parsed(text, AgeRecipients::parse),
          AgeRecipients::toString);

  private BackupTypes() {}
}
