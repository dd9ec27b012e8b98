package io.raftkv.adapters.storage.cipher;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/** The JDK's AES in Galois/Counter Mode. For one thread. */
final class Gcm {
  static final int NONCE_BYTES = 12;
  static final int TAG_BYTES = 16;

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final String ALWAYS = "every Java platform has AES-GCM";

  private final Cipher cipher;

  Gcm() {
    try {
      cipher = Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(ALWAYS, e);
    }
  }

  /** Returns bytes that nobody can guess. Thread-safe. */
  static byte[] random(int count) {
    byte[] bytes = new byte[count];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  /** Encrypts all of {@code plain}, and puts the ciphertext and its tag into {@code out}. */
  void encrypt(SecretKey key, byte[] nonce, byte[] associated, ByteBuffer plain, ByteBuffer out) {
    try {
      run(Cipher.ENCRYPT_MODE, key, nonce, associated, plain, out);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(ALWAYS, e);
    }
  }

  /** Decrypts a ciphertext with its tag into {@code out}. Returns false if the tag is wrong. */
  boolean decrypt(SecretKey key, byte[] nonce, byte[] associated, ByteBuffer in, ByteBuffer out) {
    try {
      run(Cipher.DECRYPT_MODE, key, nonce, associated, in, out);
      return true;
    } catch (AEADBadTagException e) {
      return false;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(ALWAYS, e);
    }
  }

  private void run(
      int mode, SecretKey key, byte[] nonce, byte[] associated, ByteBuffer in, ByteBuffer out)
      throws GeneralSecurityException {
    cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    cipher.updateAAD(associated);
    var _ = cipher.doFinal(in, out);
  }
}
