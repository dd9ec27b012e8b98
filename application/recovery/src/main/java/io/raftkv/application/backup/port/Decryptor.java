package io.raftkv.application.backup.port;

import java.io.IOException;
import java.io.InputStream;

/** Decrypts the files of a backup store, and passes plain ones through. Thread-safe. */
@FunctionalInterface
public interface Decryptor {
  /**
   * Returns the plain bytes. The caller closes both streams.
   *
   * @param name the name of the file, for messages
   * @throws IOException also if the key is missing
   */
  InputStream decrypt(InputStream stored, String name) throws IOException;
}
