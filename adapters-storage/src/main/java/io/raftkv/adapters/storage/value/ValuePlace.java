package io.raftkv.adapters.storage.value;

import com.github.benmanes.caffeine.cache.Cache;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import org.jspecify.annotations.Nullable;

/** The place of a value in a file. Thread-safe. */
public final class ValuePlace implements StoredValue.Location {
  private final ValueFile file;
  private final int offset;
  private final int size;

  /** The last pass of the {@link ValueCollector} that has counted the value. */
  int countedIn;

  /** Whether damage was reported. Readers may race, and report it twice. */
  boolean isReported;

  /** Whether the log has named the key of the damaged value. */
  boolean isNamed;

  ValuePlace(ValueFile file, int offset, int size) {
    this.file = file;
    this.offset = offset;
    this.size = size;
  }

  /** Returns the number of the file. */
  public long file() {
    return file.number;
  }

  /** Returns the position of the record in the file. */
  public int offset() {
    return offset;
  }

  int size() {
    return size;
  }

  /**
   * Reads the value for a scrub, which reports failures itself.
   *
   * @throws UnreadableValueException if the value is damaged, or the disk fails
   */
  void check() {
    var _ = file.readUncounted(offset, size);
  }

  @Override
  public byte[] read() {
    try {
      return file.read(offset, size);
    } catch (UnreadableValueException e) {
      // Once only, or a key that is beyond repair would cost a walk for each read.
      if (!isReported && !e.isPassing()) {
        reportDamage();
      }
      throw e;
    }
  }

  void reportDamage() {
    isReported = file.reportDamage(offset);
  }

  boolean isIn(Folder folder) {
    return file.isIn(folder);
  }

  ValueFile.Address address() {
    return file.addressOf(offset);
  }

  @Override
  public byte @Nullable [] cached() {
    Cache<Object, byte[]> cache = file.cache();
    return cache == null ? null : cache.getIfPresent(this);
  }

  @Override
  public void cache(byte[] bytes) {
    Cache<Object, byte[]> cache = file.cache();
    if (cache != null) {
      cache.put(this, bytes);
    }
  }
}
