package io.raftkv.application.api.admin;

import java.io.IOException;
import java.io.InputStream;

/** Encrypts the backups that clients download, if the node encrypts its files. Thread-safe. */
@FunctionalInterface
public interface BackupEncryption {
  /** The encryption of a node without a master key. */
  BackupEncryption NONE = plain -> plain;

  /** A backup's bytes and their number. The reader closes the stream. */
  record Download(InputStream contents, long bytes, boolean isEncrypted) {}

  /**
   * Returns the backup as it may leave the node. Blocks while a key service is asked.
   *
   * @param plain its stream belongs to the result, and stays open after a failure
   */
  Download encrypt(Download plain) throws IOException;
}
