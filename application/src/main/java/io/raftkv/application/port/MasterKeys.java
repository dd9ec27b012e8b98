package io.raftkv.application.port;

import java.io.IOException;
import java.util.Optional;

/**
 * A source of master keys, which wrap the data keys that encrypt files. A master key never leaves
 * its source. Each call uses the keys that the source has at that moment, so a rotation shows in
 * the next call. Calls block for less than a minute. Thread-safe.
 */
public interface MasterKeys {
  /**
   * A data key, encrypted by a master key. Both texts are printable ASCII without spaces, and
   * neither is secret.
   *
   * @param masterKey the name of the master key for people, with its version if it has several
   */
  record Wrapped(String masterKey, String ciphertext) {}

  /**
   * Encrypts a data key with the current master key.
   *
   * @throws IOException if the source cannot be used; the message says why in one line
   */
  Wrapped wrap(byte[] dataKey) throws IOException;

  /**
   * Decrypts a data key. Returns empty if the master key is not one of this source.
   *
   * @throws IOException if the source cannot be used, or refuses the ciphertext; the message says
   *     why in one line
   */
  Optional<byte[]> unwrap(Wrapped wrapped) throws IOException;

  /** Returns where the keys are, for messages. Contains no secret. */
  String describe();

  /** Returns whether {@link #wrap} asks a service, so that it should not be called often. */
  boolean isRemote();
}
