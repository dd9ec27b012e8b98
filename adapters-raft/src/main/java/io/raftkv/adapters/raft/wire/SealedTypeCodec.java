package io.raftkv.adapters.raft.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The codec of a sealed interface: the {@linkplain WireNames name} of the record, and the record.
 * No name stands for null.
 */
final class SealedTypeCodec implements TypeCodec {
  private final Map<String, Class<?>> records = new HashMap<>();

  SealedTypeCodec(Class<?> type) {
    add(type);
  }

  private void add(Class<?> type) {
    for (Class<?> permitted : type.getPermittedSubclasses()) {
      if (permitted.isSealed()) {
        add(permitted);
      } else if (!permitted.isRecord() || isTaken(permitted)) {
        throw new IllegalArgumentException(permitted + " has no name of its own, or is no record");
      }
    }
  }

  private boolean isTaken(Class<?> type) {
    Class<?> other = records.put(WireNames.of(type), type);
    return other != null && other != type;
  }

  @Override
  public void write(@Nullable Object value, GrowableBuffer out) {
    byte[] name =
        value == null
            ? new byte[0]
            : WireNames.of(value.getClass()).getBytes(StandardCharsets.US_ASCII);
    out.room(1 + name.length).put((byte) name.length).put(name);
    if (value != null) {
      TypeCodec.of(value.getClass()).write(value, out);
    }
  }

  @Override
  public @Nullable Object read(ByteBuffer in, int depth) {
    byte[] name = new byte[in.get() & 0xFF];
    if (name.length == 0) {
      return null;
    }
    in.get(name);
    Class<?> type = records.get(new String(name, StandardCharsets.US_ASCII));
    if (type == null) {
      throw new IllegalArgumentException(
          "unknown record " + new String(name, StandardCharsets.US_ASCII));
    }
    return TypeCodec.of(type).read(in, depth);
  }
}
