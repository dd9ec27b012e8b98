package io.raftkv.domain.key;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A value whose bytes lie outside the heap. Only its size is always known. Any other method may
 * wait for the disk, and throws an {@link UnreadableValueException} if that fails. A thread that
 * serves many clients therefore lets another one {@linkplain #hold load} the bytes first.
 * Thread-safe.
 */
public final class StoredValue extends Value {
  private final int size;
  private final int historyBytes;
  private volatile @Nullable Location location;
  private volatile @Nullable Value held;
  private int holds; // guarded by this

  /** The place of a value's bytes, which is a node's own business. Thread-safe. */
  public interface Location {
    /**
     * Returns the bytes, which nobody may modify. Blocks.
     *
     * @throws UnreadableValueException if the bytes are damaged, or the disk fails
     */
    byte[] read();

    /** Returns the bytes if a cache has them, and otherwise null. Does not block. */
    byte @Nullable [] cached();

    /** Offers the bytes to the cache, because they will probably be read again soon. */
    void cache(byte[] bytes);
  }

  private StoredValue(int size, int historyBytes) {
    super(EMPTY.unsafeArray());
    this.size = size;
    this.historyBytes = historyBytes;
  }

  /**
   * Returns a value that holds the bytes until it {@linkplain #moveTo has a location}.
   *
   * @param historyBytes the bytes that the value counts as once it is a part of the history
   */
  public static StoredValue unwritten(byte[] bytes, int historyBytes) {
    StoredValue value = new StoredValue(bytes.length, historyBytes);
    value.hold(bytes);
    return value;
  }

  /** Works as {@link #unwritten}, for bytes that have a location already. */
  public static StoredValue at(Location location, int size, int historyBytes) {
    StoredValue value = new StoredValue(size, historyBytes);
    value.location = location;
    return value;
  }

  @Override
  public int size() {
    return size;
  }

  /** Returns the bytes that the value counts as once it is a part of the history. */
  public int historyBytes() {
    return historyBytes;
  }

  /** Returns where the bytes lie, or null if they are not written yet. */
  public @Nullable Location location() {
    return location;
  }

  /** Notes the first location of the bytes, or a new one. */
  public synchronized void moveTo(Location next) {
    boolean isFirst = location == null;
    location = next; // first, so that a reader that misses the held bytes finds them here
    if (isFirst) {
      release();
    }
  }

  @Override
  public byte[] unsafeArray() {
    byte[] bytes = peek();
    return bytes == null ? Objects.requireNonNull(location).read() : bytes;
  }

  @Override
  public Value inMemory() {
    return wrap(unsafeArray());
  }

  /** Returns the bytes if they are in memory, and otherwise null. Does not block. */
  public byte @Nullable [] peek() {
    Value inMemory = held;
    return inMemory == null ? Objects.requireNonNull(location).cached() : inMemory.unsafeArray();
  }

  /** Offers the value's own bytes to the cache. */
  public void cache(byte[] bytes) {
    Location known = location;
    if (known != null) {
      known.cache(bytes);
    }
  }

  /** Keeps the value's own bytes in memory, until each call has had its {@link #release}. */
  public synchronized void hold(byte[] bytes) {
    if (holds++ == 0) {
      held = wrap(bytes);
    }
  }

  public synchronized void release() {
    if (--holds == 0) {
      held = null;
    }
  }
}
