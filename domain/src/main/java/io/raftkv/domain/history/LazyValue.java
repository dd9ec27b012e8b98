package io.raftkv.domain.history;

import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import java.util.NoSuchElementException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A value that a block names, but does not hold. It is searched only when its bytes are read. */
public final class LazyValue implements StoredValue.Location {
  private final int size;
  private final Supplier<@Nullable Value> search;

  private LazyValue(int size, Supplier<@Nullable Value> search) {
    this.size = size;
    this.search = search;
  }

  static Value of(int size, Supplier<@Nullable Value> search) {
    return StoredValue.at(new LazyValue(size, search), size, 0);
  }

  /** Returns a value of this size that cannot be read. */
  public static Value missing(int size) {
    return of(size, () -> null);
  }

  @Override
  public byte[] read() {
    Value found = search.get();
    if (found == null || found.size() != size) {
      throw new UnreadableValueException(
          "the history no longer has an old value", new NoSuchElementException());
    }
    return found.unsafeArray();
  }

  @Override
  public byte @Nullable [] cached() {
    return null;
  }

  @Override
  public void cache(byte[] bytes) {}
}
