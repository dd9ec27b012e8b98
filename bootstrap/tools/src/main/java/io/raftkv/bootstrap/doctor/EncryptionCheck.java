package io.raftkv.bootstrap.doctor;

import io.raftkv.adapters.storage.cipher.DataKey;
import io.raftkv.adapters.storage.keyring.FolderEncryption;
import io.raftkv.adapters.storage.keyring.StoredKeys;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EncryptionSettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.problem.IoReason;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The check of the master key: whether it works, and whether it opens the data folder. There is no
 * finding if nothing is encrypted and no key is set.
 */
final class EncryptionCheck implements Check {
  private static final String SUBJECT = EncryptionSettings.KEY.name();

  private final Configuration settings;
  private final Map<String, String> environment;

  EncryptionCheck(Configuration settings, Map<String, String> environment) {
    this.settings = settings;
    this.environment = environment;
  }

  @Override
  public List<Finding> check() {
    MasterKeys masters = EncryptionSettings.masterKeys(settings, environment);
    try {
      FolderEncryption.Status folder =
          StoredKeys.of(settings.value(Settings.DATA_DIR), masters).status();
      if (masters == null) {
        return List.of();
      }
      return List.of(
          EncryptionSettings.isEnabled(settings) ? enabled(masters, folder) : disabled(folder));
    } catch (UnreadableBytesException e) {
      return List.of(failure(String.valueOf(e.getMessage())));
    } catch (IOException e) {
      return List.of(failure(IoReason.of(e)));
    }
  }

  private static Finding failure(String what) {
    return Finding.fail(SUBJECT, what, "no server starts until that is repaired");
  }

  private static Finding enabled(MasterKeys masters, FolderEncryption.@Nullable Status folder)
      throws IOException {
    MasterKeys.Wrapped probe = DataKey.random().wrap(masters);
    String works =
        "the master key "
            + probe.masterKey()
            + " works, and also encrypts kvcli backup unless that has --plain";
    if (folder == null) {
      return Finding.ok(SUBJECT, works + "; the next start encrypts the data folder");
    }
    return Finding.ok(
        SUBJECT,
        works
            + "; the data folder is encrypted with "
            + (folder.masterKey().equals(probe.masterKey()) ? "it" : folder.masterKey())
            + (folder.complete() ? "" : ", and the next start rewrites any older files"));
  }

  private static Finding disabled(FolderEncryption.@Nullable Status folder) {
    return Finding.warn(
        SUBJECT,
        folder == null
            ? "nothing is encrypted, because encryption.enabled is false"
            : "the next start decrypts the data folder, because encryption.enabled is false",
        "to encrypt the files, remove encryption.enabled");
  }
}
