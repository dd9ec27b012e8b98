package io.raftkv.bootstrap.backup;

import io.raftkv.adapters.backup.AgeIdentities;
import io.raftkv.adapters.backup.BackupLocation;
import io.raftkv.adapters.backup.S3Access;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.ChangeLogCodec;
import io.raftkv.adapters.storage.offline.inspect.SnapshotContents;
import io.raftkv.application.archive.ArchiveSource;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.bootstrap.config.EncryptionSettings;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Opens the continuous backup of another cluster for a standby. */
public final class ArchiveSources {
  private ArchiveSources() {}

  /**
   * Returns a source that connects to nothing before its first use.
   *
   * @param identities the secret keys of age; null if there are none
   * @param masters the master keys; null if there are none
   * @param needsPlainFiles whether encrypted files are refused, since this node would store their
   *     data in plain text
   */
  public static ChangeSource open(
      BackupLocation location,
      S3Access access,
      @Nullable AgeIdentities identities,
      @Nullable MasterKeys masters,
      boolean needsPlainFiles) {
    return new ArchiveSource(
        location.open(access),
        new ChangeLogCodec(),
        (stored, name) -> decrypt(stored, name, identities, masters, needsPlainFiles),
        SnapshotContents::load,
        System::nanoTime,
        () -> location instanceof BackupLocation.Folder(Path path) && Files.notExists(path));
  }

  private static InputStream decrypt(
      InputStream stored,
      String name,
      @Nullable AgeIdentities identities,
      @Nullable MasterKeys masters,
      boolean needsPlainFiles)
      throws IOException {
    BufferedInputStream in = new BufferedInputStream(stored);
    in.mark(AgeIdentities.MARK_BYTES);
    boolean isAge = AgeIdentities.isEncrypted(in.readNBytes(AgeIdentities.MARK_BYTES));
    in.reset();
    try {
      if (!isAge) {
        return new DataKeys(masters).decrypt(in, name);
      }
      if (identities == null) {
        throw new IOException(
            name + " is encrypted by age, and the standby has no file with the secret key");
      }
      if (needsPlainFiles) {
        throw new IOException(name + " is encrypted, but " + EncryptionSettings.PLAIN_STANDBY);
      }
      return identities.decrypt(in, name);
    } catch (MalformedBytesException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
