package io.raftkv.bootstrap.backup;

import io.raftkv.adapters.backup.AgeRecipients;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.offline.inspect.SnapshotContents;
import io.raftkv.application.backup.port.BackupFormat;
import io.raftkv.application.backup.port.Encryptor;
import io.raftkv.application.port.MalformedBytesException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The format of a backup: a snapshot, encrypted for the recipients. Without recipients it is
 * encrypted with the master key, if the node encrypts its files. The snapshot is verified while it
 * is written, as a restore would verify it.
 */
public record VerifiedFormat(AgeRecipients recipients, DataKeys keys)
    implements BackupFormat, Encryptor {
  @Override
  public Encryption encryption() {
    if (!recipients.keys().isEmpty()) {
      return Encryption.AGE;
    }
    return keys.encrypts() ? Encryption.MASTER_KEY : Encryption.NONE;
  }

  @Override
  public void write(InputStream snapshot, OutputStream out)
      throws IOException, MalformedBytesException {
    try (OutputStream stored = encrypt(out)) {
      verify(snapshot, stored);
    }
  }

  @Override
  public OutputStream encrypt(OutputStream out) throws IOException {
    return encryption() == Encryption.AGE ? recipients.encrypt(out) : keys.encryptBackup(out);
  }

  private static void verify(InputStream snapshot, OutputStream copy)
      throws IOException, MalformedBytesException {
    var _ = SnapshotContents.read(snapshot, copy, (_, _, _, _) -> {});
  }
}
