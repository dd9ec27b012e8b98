package io.raftkv.adapters.keys;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A master key in this process, which wraps with AES-256-GCM. A ciphertext is the base64 of a
 * random nonce, the encrypted data key and the tag. Names and ciphertexts are stored on disk, so
 * their form and the labels never change.
 */
final class LocalKey {
  static final String PREFIX = "local:";

  /** The form of a key, for messages. */
  static final String FORM = "32 bytes in base64 (openssl rand -base64 32) or 64 hex digits";

  private static final Pattern HEX = Pattern.compile("[0-9a-fA-F]{64}");
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]{43}=");
  private static final String NAME_LABEL = "raftkv master key name";
  private static final String WRAP_LABEL = "raftkv data key";
  private static final int FINGERPRINT_BYTES = 8;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final SecretKey key;
  private final String name;

  private LocalKey(byte[] bytes) {
    key = new SecretKeySpec(bytes, "AES");
    name = PREFIX + fingerprint(bytes);
  }

  /** Returns the key that a text spells, or empty if the text does not have the {@link #FORM}. */
  static Optional<LocalKey> parse(String text) {
    if (HEX.matcher(text).matches()) {
      return Optional.of(new LocalKey(HexFormat.of().parseHex(text)));
    }
    if (BASE64.matcher(text).matches()) {
      return Optional.of(new LocalKey(Base64.getDecoder().decode(text)));
    }
    return Optional.empty();
  }

  private static String fingerprint(byte[] bytes) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(NAME_LABEL.getBytes(US_ASCII));
      return HexFormat.of().formatHex(digest.digest(bytes), 0, FINGERPRINT_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime lacks SHA-256", e);
    }
  }

  String name() {
    return name;
  }

  String encrypt(byte[] dataKey) {
    byte[] nonce = new byte[NONCE_BYTES];
    RANDOM.nextBytes(nonce);
    try {
      byte[] sealed = cipher(Cipher.ENCRYPT_MODE, nonce).doFinal(dataKey);
      ByteBuffer whole = ByteBuffer.allocate(NONCE_BYTES + sealed.length).put(nonce).put(sealed);
      return Base64.getEncoder().encodeToString(whole.array());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks AES-256-GCM", e);
    }
  }

  /** Returns the data key, or empty if the ciphertext is damaged. */
  Optional<byte[]> decrypt(String ciphertext) {
    try {
      byte[] whole = Base64.getDecoder().decode(ciphertext);
      if (whole.length < NONCE_BYTES + TAG_BYTES) {
        return Optional.empty();
      }
      return Optional.of(
          cipher(Cipher.DECRYPT_MODE, whole)
              .doFinal(whole, NONCE_BYTES, whole.length - NONCE_BYTES));
    } catch (IllegalArgumentException | AEADBadTagException damaged) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks AES-256-GCM", e);
    }
  }

  private Cipher cipher(int mode, byte[] startsWithNonce) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, startsWithNonce, 0, NONCE_BYTES));
    cipher.updateAAD(WRAP_LABEL.getBytes(US_ASCII));
    return cipher;
  }
}
