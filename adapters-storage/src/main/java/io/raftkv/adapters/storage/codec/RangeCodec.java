package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes ranges of keys. The package description specifies the format. */
final class RangeCodec {
  private static final int FROM = 1;
  private static final int FROM_INCLUSIVE = 2;
  private static final int TO = 4;
  private static final int TO_INCLUSIVE = 8;
  private static final int SOLE_KEY = 16;

  private RangeCodec() {}

  static int size(KeyRange range) {
    Key sole = range.soleKey();
    return 1 + (sole == null ? size(range.from()) + size(range.to()) : size(sole));
  }

  private static int size(@Nullable Key bound) {
    return bound == null ? 0 : KeyCodec.size(bound);
  }

  static int size(List<KeyRange> ranges) {
    return SequenceCodec.size(ranges, RangeCodec::size);
  }

  static void encode(KeyRange range, ByteBuffer out) {
    Key sole = range.soleKey();
    Key from = range.from();
    Key to = range.to();
    if (sole != null) {
      KeyCodec.encode(sole, out.put((byte) SOLE_KEY));
      return;
    }
    out.put(
        (byte)
            ((from == null ? 0 : FROM)
                | (range.fromInclusive() ? FROM_INCLUSIVE : 0)
                | (to == null ? 0 : TO)
                | (range.toInclusive() ? TO_INCLUSIVE : 0)));
    if (from != null) {
      KeyCodec.encode(from, out);
    }
    if (to != null) {
      KeyCodec.encode(to, out);
    }
  }

  static void encode(List<KeyRange> ranges, ByteBuffer out) {
    SequenceCodec.put(ranges, RangeCodec::encode, out);
  }

  /**
   * Reads the range at the buffer's position.
   *
   * @throws IllegalArgumentException if the bytes are not a range
   * @throws BufferUnderflowException if the buffer ends too early
   */
  static KeyRange decode(ByteBuffer in) {
    int flags = in.get();
    if (flags == SOLE_KEY) {
      return KeyRange.of(KeyCodec.decode(in));
    }
    if ((flags & ~(FROM | FROM_INCLUSIVE | TO | TO_INCLUSIVE)) != 0) {
      throw new IllegalArgumentException("unknown kind of range " + flags);
    }
    Key from = (flags & FROM) == 0 ? null : KeyCodec.decode(in);
    Key to = (flags & TO) == 0 ? null : KeyCodec.decode(in);
    return new KeyRange(from, (flags & FROM_INCLUSIVE) != 0, to, (flags & TO_INCLUSIVE) != 0);
  }

  /** Works as {@link #decode}, for a list of ranges. */
  static List<KeyRange> decodeAll(ByteBuffer in) {
    return SequenceCodec.list(in, RangeCodec::decode);
  }
}
