package io.raftkv.adapters.storage.cipher;

import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.MissingKeyException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** A random secret of 256 bits, from which the keys of batches and files are derived. Immutable. */
public final class DataKey {
  static final int SALT_BYTES = 16;
  private static final int BYTES = 32;

  private final byte[] secret;
  private final long id;

  private DataKey(byte[] secret) {
    this.secret = secret;
    this.id = ByteBuffer.wrap(derived("id", new byte[SALT_BYTES])).getLong();
  }

  /** Returns a new key. */
  public static DataKey random() {
    return new DataKey(Gcm.random(BYTES));
  }

  /**
   * Decrypts a key. Blocks.
   *
   * @param masters the source of the master key; null if none was given
   * @param what the data that need the key, for the message
   * @throws MissingKeyException if the master key is not there, or its source fails
   */
  public static DataKey unwrap(
      MasterKeys.Wrapped wrapped, @Nullable MasterKeys masters, String what)
      throws MissingKeyException {
    String name = "the master key " + wrapped.masterKey();
    if (masters == null) {
      throw new MissingKeyException(
          what, name + ", and no key was given", "name that key in encryption.key");
    }
    Optional<byte[]> secret;
    try {
      secret = masters.unwrap(wrapped);
    } catch (IOException e) {
      throw new MissingKeyException(
          what, name + ", which cannot be used (" + e.getMessage() + ")", "repair that");
    }
    if (secret.isEmpty()) {
      throw new MissingKeyException(
          what, name + ", which is not in " + masters.describe(), "add that key to encryption.key");
    }
    return new DataKey(secret.get());
  }

  /**
   * Encrypts this key with the current master key, and proves that the source can decrypt the
   * result. A key service may allow the one and refuse the other. Blocks.
   */
  public MasterKeys.Wrapped wrap(MasterKeys masters) throws IOException {
    MasterKeys.Wrapped wrapped = masters.wrap(secret.clone());
    verify(wrapped, masters);
    return wrapped;
  }

  /**
   * Proves that the source decrypts {@code wrapped} to this key. Blocks.
   *
   * @throws IOException if it does not; the message says why in one line
   */
  public void verify(MasterKeys.Wrapped wrapped, MasterKeys masters) throws IOException {
    String name = "the master key " + wrapped.masterKey();
    Optional<byte[]> found;
    try {
      found = masters.unwrap(wrapped);
    } catch (IOException e) {
      throw new IOException(name + " does not decrypt (" + e.getMessage() + ")", e);
    }
    if (found.isEmpty()) {
      throw new IOException(name + " is not in " + masters.describe());
    }
    if (!MessageDigest.isEqual(secret, found.get())) {
      throw new IOException(name + " decrypts to other bytes than it has encrypted");
    }
  }

  /** Returns the number by which encrypted bytes name this key. It reveals nothing of the key. */
  long id() {
    return id;
  }

  /** Returns the name of the key with this number, for people. */
  static String name(long id) {
    return HexFormat.of().toHexDigits(id);
  }

  /** Returns the key of the cipher for one purpose and salt. */
  SecretKey derive(String purpose, byte[] salt) {
    return new SecretKeySpec(derived(purpose, salt), "AES");
  }

  private byte[] derived(String purpose, byte[] salt) {
    byte[] info = ("raftkv " + purpose).getBytes(StandardCharsets.US_ASCII);
    try {
      return KDF.getInstance("HKDF-SHA256")
          .deriveData(
              HKDFParameterSpec.ofExtract().addIKM(secret).addSalt(salt).thenExpand(info, BYTES));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK has HKDF with SHA-256", e);
    }
  }

  @Override
  public String toString() {
    return name(id);
  }
}
