package io.raftkv.application.budget;

import io.raftkv.domain.key.StoredValue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Values that are in no cache. */
final class ColdValues {
  private ColdValues() {}

  static StoredValue of(int bytes) {
    return of(bytes, () -> new byte[bytes]);
  }

  static StoredValue of(int bytes, Supplier<byte[]> read) {
    return StoredValue.at(
        new StoredValue.Location() {
          @Override
          public byte[] read() {
            return read.get();
          }

          @Override
          public byte @Nullable [] cached() {
            return null;
          }

          @Override
          public void cache(byte[] known) {}
        },
        bytes,
        bytes);
  }
}
