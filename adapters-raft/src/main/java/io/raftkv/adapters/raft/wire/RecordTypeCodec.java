package io.raftkv.adapters.raft.wire;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The codec of a record: its length, and its components. */
final class RecordTypeCodec implements TypeCodec {
  private static final int NULL = -1;

  /**
   * The most records within each other, so that the stack cannot overflow. A transaction needs two
   * for each of its levels.
   */
  private static final int DEPTH_MAX = 256;

  private final RecordComponent[] components;
  private final Constructor<?> constructor;
  private volatile @Nullable List<TypeCodec>
      codecs; // found at the first use: records may refer to it

  RecordTypeCodec(Class<?> type) {
    components = type.getRecordComponents();
    try {
      constructor =
          type.getConstructor(
              Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException(type + " is not public", e);
    }
  }

  private List<TypeCodec> codecs() {
    List<TypeCodec> known = codecs;
    if (known == null) {
      known = Arrays.stream(components).map(one -> TypeCodec.of(one.getGenericType())).toList();
      codecs = known;
    }
    return known;
  }

  @Override
  public void write(@Nullable Object value, GrowableBuffer out) {
    int start = out.position();
    out.room(4).putInt(NULL);
    if (value == null) {
      return;
    }
    List<TypeCodec> known = codecs();
    for (int i = 0; i < components.length; i++) {
      try {
        known.get(i).write(components[i].getAccessor().invoke(value), out);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e); // accessors of public records can be called
      }
    }
    out.patch(start, out.position() - start - 4);
  }

  @Override
  public @Nullable Object read(ByteBuffer in, int depth) {
    int length = in.getInt();
    if (length == NULL) {
      return null;
    }
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("a record of " + length + " bytes");
    }
    if (depth == DEPTH_MAX) {
      throw new IllegalArgumentException("records are nested too deeply");
    }
    ByteBuffer own = in.slice(in.position(), length);
    in.position(in.position() + length);
    List<TypeCodec> known = codecs();
    @Nullable Object[] values = new Object[components.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = own.hasRemaining() ? known.get(i).read(own, depth + 1) : known.get(i).missing();
    }
    try {
      return constructor.newInstance(values);
    } catch (InvocationTargetException e) {
      throw new IllegalArgumentException("impossible values: " + e.getCause(), e);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
