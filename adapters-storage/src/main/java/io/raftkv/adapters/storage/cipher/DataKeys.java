package io.raftkv.adapters.storage.cipher;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.MissingKeyException;
import io.raftkv.application.port.log.BatchCipher;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A node's data keys for encryption at rest. They encrypt new batches and files with the current
 * key, if there is one. They read what is plain, and what any of the keys has encrypted.
 * Thread-safe.
 */
public final class DataKeys implements BatchCipher {
  /** The number of bytes by which encryption lengthens a batch. */
  public static final int BATCH_OVERHEAD_BYTES = BatchKey.OVERHEAD;

  private final @Nullable MasterKeys masters;
  private final Map<Long, DataKey> known = new ConcurrentHashMap<>();
  private final AtomicReference<@Nullable BatchKey> current = new AtomicReference<>();
  private volatile @Nullable BatchKey lastRead; // neighbours in a log mostly have the same

  /**
   * Creates an object without data keys.
   *
   * @param masters the keys for backups, which carry their own data key; null if there are none
   */
  public DataKeys(@Nullable MasterKeys masters) {
    this.masters = masters;
  }

  /** Returns keys that read and write only plain data. */
  public static DataKeys none() {
    return new DataKeys(null);
  }

  /** Returns a new key that is stored nowhere, for files that only this process reads. */
  public static DataKeys temporary() {
    DataKeys keys = none();
    keys.use(DataKey.random());
    return keys;
  }

  /** Adds a key for reading. */
  public void add(DataKey key) {
    known.put(key.id(), key);
  }

  /** Makes the key the current one. The key must be on disk before. */
  public void use(DataKey key) {
    add(key);
    current.set(BatchKey.fresh(key));
  }

  @Override
  public boolean encrypts() {
    return current.get() != null;
  }

  @Override
  public ByteBuffer encrypt(ByteBuffer batch) {
    BatchKey key = current.get();
    if (key == null) {
      return batch;
    }
    if (key.isUsedUp()) {
      var _ = current.compareAndSet(key, BatchKey.fresh(key.dataKey()));
    }
    return key.encrypt(batch);
  }

  @Override
  public ByteBuffer decrypt(ByteBuffer stored) throws MalformedBytesException {
    if (!isEncrypted(stored)) {
      return stored;
    }
    BatchKey key = current.get();
    if (key == null || !key.fits(stored)) {
      key = lastRead;
    }
    if (key == null || !key.fits(stored)) {
      key = BatchKey.of(stored, find(BatchKey.dataKeyId(stored), "the batch"));
      lastRead = key;
    }
    return key.decrypt(stored);
  }

  @Override
  public boolean isEncrypted(ByteBuffer stored) {
    return BatchKey.isEncrypted(stored);
  }

  @Override
  public boolean isCurrent(ByteBuffer stored) {
    return isEncrypted(stored) ? isCurrent(BatchKey.dataKeyId(stored)) : !encrypts();
  }

  /**
   * Returns whether a new file would have the same data key, or also none.
   *
   * @param header the header of the file; null if the file is plain
   */
  public boolean isCurrent(@Nullable FileHeader header) {
    return header == null ? !encrypts() : isCurrent(header.dataKeyId());
  }

  private boolean isCurrent(long id) {
    BatchKey key = current.get();
    return key != null && key.dataKey().id() == id;
  }

  private DataKey find(long id, String what) throws MissingKeyException {
    DataKey key = known.get(id);
    if (key == null) {
      throw new MissingKeyException(
          what,
          "the data key " + DataKey.name(id) + ", which is in no keyring here",
          "put back the folder keyring of the data folder that it was written in");
    }
    return key;
  }

  /**
   * Returns a stream that writes a file with the current key; {@code out} itself if there is none.
   * The file is whole once the stream is closed, which closes {@code out}.
   */
  public OutputStream encrypt(OutputStream out) throws IOException {
    BatchKey key = current.get();
    return key == null ? out : writing(key.dataKey(), null, out);
  }

  /**
   * Works as {@link #encrypt(OutputStream)}, for a file that leaves the node. The file carries a
   * data key of its own, so the master key alone reads it. Closing the stream leaves {@code out}
   * open. Blocks.
   */
  public OutputStream encryptBackup(OutputStream out) throws IOException {
    OutputStream staysOpen =
        new BufferedOutputStream(out) {
          @Override
          public void close() throws IOException {
            flush();
          }
        };
    if (masters == null || !encrypts()) {
      return staysOpen;
    }
    DataKey own = DataKey.random();
    return writing(own, own.wrap(masters), staysOpen);
  }

  private static OutputStream writing(
      DataKey key, MasterKeys.@Nullable Wrapped wrapped, OutputStream out) throws IOException {
    return new EncryptedChunks(FileHeader.write(key, wrapped, out), key).writing(out);
  }

  /**
   * Returns the plain bytes of a file or backup, whether it is encrypted or not. The stream owns
   * {@code file}, which is also closed if this method fails.
   *
   * @param name the name of the file, for messages
   * @throws DamagedFileException if an encrypted file is damaged; the stream throws it, too
   */
  public InputStream decrypt(InputStream file, String name)
      throws IOException, MissingKeyException {
    BufferedInputStream in = new BufferedInputStream(file);
    try {
      FileHeader header = FileHeader.peek(in);
      if (header == null) {
        return in;
      }
      MasterKeys.Wrapped wrapped = header.read(in);
      DataKey key =
          wrapped == null ? find(header.dataKeyId(), name) : DataKey.unwrap(wrapped, masters, name);
      return new EncryptedChunks(header, key).reading(in);
    } catch (IOException | MissingKeyException e) {
      in.close();
      throw e;
    }
  }
}
