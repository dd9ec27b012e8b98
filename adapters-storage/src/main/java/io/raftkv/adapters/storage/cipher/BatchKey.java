package io.raftkv.adapters.storage.cipher;

import io.raftkv.application.port.MalformedBytesException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.SecretKey;

/**
 * The AES key that encrypts command batches, derived from one data key and one salt. Thread-safe.
 */
final class BatchKey {
  private static final byte FORMAT = (byte) 128;
  private static final int SALT_AT = 1 + Long.BYTES;
  private static final int PREFIX_BYTES = SALT_AT + DataKey.SALT_BYTES;

  /** The number of bytes by which encryption lengthens a batch. */
  static final int OVERHEAD = PREFIX_BYTES + Gcm.NONCE_BYTES + Gcm.TAG_BYTES;

  /** The number of batches for one key. Two random nonces are then equal once in 2^49 keys. */
  private static final long USES_MAX = 1L << 24;

  /** A cipher for each thread, because creating one takes longer than encrypting a small batch. */
  private static final ThreadLocal<Gcm> CIPHER = ThreadLocal.withInitial(Gcm::new);

  private final DataKey dataKey;
  private final byte[] prefix;
  private final SecretKey key;
  private final AtomicLong uses = new AtomicLong();

  private BatchKey(DataKey dataKey, byte[] salt) {
    this.dataKey = dataKey;
    prefix = ByteBuffer.allocate(PREFIX_BYTES).put(FORMAT).putLong(dataKey.id()).put(salt).array();
    key = dataKey.derive("batch", salt);
  }

  /** Returns a key with a new salt. */
  static BatchKey fresh(DataKey dataKey) {
    return new BatchKey(dataKey, Gcm.random(DataKey.SALT_BYTES));
  }

  /** Returns the key of an encrypted batch. */
  static BatchKey of(ByteBuffer stored, DataKey dataKey) {
    byte[] salt = new byte[DataKey.SALT_BYTES];
    stored.get(stored.position() + SALT_AT, salt);
    return new BatchKey(dataKey, salt);
  }

  static boolean isEncrypted(ByteBuffer stored) {
    return stored.remaining() >= OVERHEAD && stored.get(stored.position()) == FORMAT;
  }

  static long dataKeyId(ByteBuffer stored) {
    return stored.getLong(stored.position() + 1);
  }

  DataKey dataKey() {
    return dataKey;
  }

  /** Returns whether this is the key of the encrypted batch. */
  boolean fits(ByteBuffer stored) {
    return stored.slice(stored.position(), PREFIX_BYTES).equals(ByteBuffer.wrap(prefix));
  }

  /** Returns whether a key with another salt must take over. */
  boolean isUsedUp() {
    return uses.get() >= USES_MAX;
  }

  ByteBuffer encrypt(ByteBuffer batch) {
    uses.incrementAndGet();
    byte[] nonce = Gcm.random(Gcm.NONCE_BYTES);
    ByteBuffer out = ByteBuffer.allocate(batch.remaining() + OVERHEAD).put(prefix).put(nonce);
    CIPHER.get().encrypt(key, nonce, prefix, batch.duplicate(), out);
    return out.flip();
  }

  ByteBuffer decrypt(ByteBuffer stored) throws MalformedBytesException {
    // The JDK's fast code needs an array, which a read-only buffer does not give away.
    ByteBuffer in =
        stored.hasArray()
            ? stored.slice()
            : ByteBuffer.allocate(stored.remaining()).put(stored.duplicate()).flip();
    byte[] nonce = new byte[Gcm.NONCE_BYTES];
    in.position(PREFIX_BYTES).get(nonce);
    ByteBuffer out = ByteBuffer.allocate(stored.remaining() - OVERHEAD);
    if (!CIPHER.get().decrypt(key, nonce, prefix, in, out)) {
      throw new MalformedBytesException("it was changed after its encryption");
    }
    return out.flip();
  }
}
