package io.raftkv.adapters.raft.wire;

import io.raftkv.domain.access.KeyDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The codecs of numbers, texts, keys, values and the other types that are not records. */
final class ScalarCodecs {
  private ScalarCodecs() {}

  static Map<Type, TypeCodec> all() {
    TypeCodec number =
        new TypeCodec.Basic(0L, (v, out) -> out.room(8).putLong((Long) v), ByteBuffer::getLong);
    TypeCodec small =
        new TypeCodec.Basic(0, (v, out) -> out.room(4).putInt((Integer) v), ByteBuffer::getInt);
    TypeCodec flag =
        new TypeCodec.Basic(
            false, (v, out) -> out.room(1).put((byte) ((Boolean) v ? 1 : 0)), in -> in.get() != 0);
    return Map.ofEntries(
        Map.entry(long.class, number),
        Map.entry(Long.class, number),
        Map.entry(int.class, small),
        Map.entry(Integer.class, small),
        Map.entry(boolean.class, flag),
        Map.entry(Boolean.class, flag),
        codec(
            String.class,
            (text, out) -> put(text.getBytes(StandardCharsets.UTF_8), out),
            in -> new String(bytes(in), StandardCharsets.UTF_8)),
        codec(
            UUID.class,
            (id, out) ->
                out.room(16)
                    .putLong(id.getMostSignificantBits())
                    .putLong(id.getLeastSignificantBits()),
            in -> new UUID(in.getLong(), in.getLong())),
        codec(
            Duration.class,
            (time, out) -> out.room(12).putLong(time.toSeconds()).putInt(time.toNanosPart()),
            in -> Duration.ofSeconds(in.getLong(), in.getInt())),
        codec(
            KeyDigest.class,
            (digest, out) -> digest.writeTo(sized(KeyDigest.BYTES, out)),
            in -> KeyDigest.wrap(bytes(in))),
        codec(
            Key.class,
            (key, out) -> key.writeTo(sized(key.size(), out)),
            in -> Key.wrap(bytes(in))),
        codec(
            Value.class,
            (value, out) -> value.writeTo(sized(value.size(), out)),
            in -> Value.wrap(bytes(in))),
        codec(VersionedValue.class, ScalarCodecs::putVersioned, ScalarCodecs::versionedValue));
  }

  private static <T> Map.Entry<Type, TypeCodec> codec(
      Class<T> type, BiConsumer<T, GrowableBuffer> writer, Function<ByteBuffer, Object> reader) {
    return Map.entry(
        type,
        TypeCodec.nullable(
            new TypeCodec.Basic(
                null, (value, out) -> writer.accept(type.cast(value), out), reader)));
  }

  private static ByteBuffer sized(int bytes, GrowableBuffer out) {
    return out.room(4 + bytes).putInt(bytes);
  }

  static void put(byte[] bytes, GrowableBuffer out) {
    sized(bytes.length, out).put(bytes);
  }

  static byte[] bytes(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("a length of " + length);
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static void putVersioned(VersionedValue versioned, GrowableBuffer out) {
    out.room(40)
        .putLong(versioned.version())
        .putLong(versioned.createRevision())
        .putLong(versioned.modRevision())
        .putLong(versioned.deadlineMillis())
        .putLong(versioned.lease());
    TypeCodec.of(Value.class).write(versioned.isTombstone() ? null : versioned.value(), out);
  }

  private static VersionedValue versionedValue(ByteBuffer in) {
    long version = in.getLong();
    long createRevision = in.getLong();
    long modRevision = in.getLong();
    long deadlineMillis = in.getLong();
    long lease = in.getLong();
    Value value = (Value) TypeCodec.of(Value.class).read(in, 0);
    return VersionedValue.copy(value, version, createRevision, modRevision, deadlineMillis, lease);
  }
}
