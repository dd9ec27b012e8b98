package io.raftkv.application.backup.port;

import java.io.IOException;
import java.io.OutputStream;

/** Encrypts files as backups are encrypted, if they are. Thread-safe. */
@FunctionalInterface
public interface Encryptor {
  /** Returns a stream that writes to {@code out}. The caller closes that stream. */
  OutputStream encrypt(OutputStream out) throws IOException;
}
