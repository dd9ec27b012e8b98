package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.key.Value;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Encodes and decodes lists and byte strings. A count or length that the buffer cannot hold causes
 * a {@link BufferUnderflowException}, before anything is allocated.
 */
public final class SequenceCodec {
  private SequenceCodec() {}

  static <T> int size(List<T> list, ToIntFunction<T> element) {
    int size = Integer.BYTES;
    for (T one : list) {
      size = Math.addExact(size, element.applyAsInt(one));
    }
    return size;
  }

  static <T> void put(List<T> list, BiConsumer<T, ByteBuffer> element, ByteBuffer out) {
    out.putInt(list.size());
    list.forEach(one -> element.accept(one, out));
  }

  static <T> List<T> list(ByteBuffer in, Function<ByteBuffer, T> element) {
    return list(in, 1, element);
  }

  /** Reads a count and its elements, each of which takes at least this many bytes. */
  public static <T> List<T> list(ByteBuffer in, int minBytes, Function<ByteBuffer, T> element) {
    int count = count(in, minBytes);
    List<T> list = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      list.add(element.apply(in));
    }
    return list;
  }

  static int count(ByteBuffer in, int minBytes) {
    int count = in.getInt();
    if (count < 0 || count > in.remaining() / minBytes) {
      throw new BufferUnderflowException();
    }
    return count;
  }

  static Value value(ByteBuffer in) {
    return Value.wrap(bytes(in, in.getInt()));
  }

  /** Reads so many bytes. */
  public static byte[] bytes(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
