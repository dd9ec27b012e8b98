package io.raftkv.adapters.raft.wire;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the values of one type, for {@link RecordCodec}. */
interface TypeCodec {
  void write(@Nullable Object value, GrowableBuffer out);

  @Nullable Object read(ByteBuffer in);

  /** Returns what stands for a value that the sender did not know. */
  default @Nullable Object missing() {
    return null;
  }

  /** The codecs that are known so far. Those of records refer to each other. */
  Map<Type, TypeCodec> KNOWN = new ConcurrentHashMap<>(ScalarCodecs.all());

  /** Returns the codec of a type. Fails if the type has none, which is a bug. */
  static TypeCodec of(Type type) {
    TypeCodec known = KNOWN.get(type);
    if (known != null) {
      return known;
    }
    TypeCodec created = create(type);
    TypeCodec other = KNOWN.putIfAbsent(type, created);
    return other == null ? created : other;
  }

  private static TypeCodec create(Type type) {
    if (type instanceof ParameterizedType generic) {
      if (generic.getRawType() instanceof Class<?> raw && raw.isSealed()) {
        return of(raw); // the name of the record decides its type arguments
      }
      TypeCodec element = of(generic.getActualTypeArguments()[0]);
      if (generic.getRawType() == List.class) {
        return new Many(element, List::copyOf);
      }
      if (generic.getRawType() == Map.class) {
        return map(element, of(generic.getActualTypeArguments()[1]));
      }
      if (generic.getRawType() == Set.class) {
        return new Many(element, Set::copyOf);
      }
    }
    if (type instanceof Class<?> one) {
      if (one.isEnum()) {
        return nullable(constant(one));
      }
      if (one.isRecord()) {
        return new RecordTypeCodec(one);
      }
      if (one.isSealed()) {
        return new SealedTypeCodec(one);
      }
    }
    throw new IllegalArgumentException("there is no form for " + type);
  }

  /** Returns the codec of values that may be null, which a byte says. */
  static TypeCodec nullable(TypeCodec codec) {
    return new TypeCodec() {
      @Override
      public void write(@Nullable Object value, GrowableBuffer out) {
        out.room(1).put((byte) (value == null ? 0 : 1));
        if (value != null) {
          codec.write(value, out);
        }
      }

      @Override
      public @Nullable Object read(ByteBuffer in) {
        return in.get() == 0 ? null : codec.read(in);
      }
    };
  }

  /** The codec of a value without parts, which is never null. */
  record Basic(
      @Nullable Object missing,
      BiConsumer<Object, GrowableBuffer> writer,
      Function<ByteBuffer, Object> reader)
      implements TypeCodec {
    @Override
    public void write(@Nullable Object value, GrowableBuffer out) {
      if (value == null) {
        throw new IllegalArgumentException("a value is missing");
      }
      writer.accept(value, out);
    }

    @Override
    public Object read(ByteBuffer in) {
      return reader.apply(in);
    }
  }

  /** Returns the codec of the constants of an enum: their names. */
  private static TypeCodec constant(Class<?> type) {
    return new Basic(
        null,
        (v, out) -> ScalarCodecs.put(((Enum<?>) v).name().getBytes(StandardCharsets.UTF_8), out),
        in -> {
          String name = new String(ScalarCodecs.bytes(in), StandardCharsets.UTF_8);
          for (Object constant : type.getEnumConstants()) {
            if (((Enum<?>) constant).name().equals(name)) {
              return constant;
            }
          }
          throw new IllegalArgumentException("an unknown " + type.getSimpleName() + " " + name);
        });
  }

  /** Returns the codec of a map: a list of its keys, and one of its values. */
  private static TypeCodec map(TypeCodec key, TypeCodec value) {
    TypeCodec keys = new Many(key, List::copyOf);
    TypeCodec values = new Many(value, List::copyOf);
    return new Basic(
        Map.of(),
        (v, out) -> {
          keys.write(((Map<?, ?>) v).keySet(), out);
          values.write(((Map<?, ?>) v).values(), out);
        },
        in -> {
          if (!(keys.read(in) instanceof List<?> names && values.read(in) instanceof List<?> all)
              || names.size() != all.size()) {
            throw new IllegalArgumentException("a map whose keys and values do not match");
          }
          Map<Object, Object> map = new LinkedHashMap<>();
          for (int i = 0; i < names.size(); i++) {
            map.put(names.get(i), all.get(i));
          }
          return map;
        });
  }

  /**
   * The codec of a list or a set: the number of its elements, then the elements. -1 stands for
   * null.
   */
  record Many(TypeCodec element, Function<Collection<?>, Object> collector) implements TypeCodec {
    @Override
    public void write(@Nullable Object value, GrowableBuffer out) {
      Collection<?> all = (Collection<?>) value;
      out.room(4).putInt(all == null ? -1 : all.size());
      if (all != null) {
        all.forEach(one -> element.write(one, out));
      }
    }

    @Override
    public @Nullable Object read(ByteBuffer in) {
      int count = in.getInt();
      if (count == -1) {
        return null;
      }
      if (count < 0 || count > in.remaining()) {
        throw new IllegalArgumentException("a list of " + count);
      }
      List<@Nullable Object> all = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        all.add(element.read(in));
      }
      return collector.apply(all);
    }

    @Override
    public Object missing() {
      return collector.apply(List.of());
    }
  }
}
