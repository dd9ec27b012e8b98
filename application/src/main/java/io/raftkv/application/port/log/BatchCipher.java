package io.raftkv.application.port.log;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.MissingKeyException;
import java.nio.ByteBuffer;

/**
 * Turns encoded batches into the form that a node stores in its log, and back. That form is
 * encrypted, or is the batch itself. Each node has its own keys, so the stored form never leaves
 * the node. No method changes its argument. Thread-safe.
 */
public interface BatchCipher {
  /** Returns the form in which the batch is stored now; the argument if that is not encrypted. */
  ByteBuffer encrypt(ByteBuffer batch);

  /**
   * Returns the batch of a stored form; the argument if that is not encrypted.
   *
   * @throws MissingKeyException if the key is not known
   * @throws MalformedBytesException if the bytes were changed after their encryption
   */
  ByteBuffer decrypt(ByteBuffer stored) throws MalformedBytesException;

  /** Returns whether new batches are encrypted. */
  boolean encrypts();

  /** Returns whether the stored form is encrypted, with any key. */
  boolean isEncrypted(ByteBuffer stored);

  /** Returns whether {@link #encrypt} would use the same key as the stored form, or also none. */
  boolean isCurrent(ByteBuffer stored);
}
