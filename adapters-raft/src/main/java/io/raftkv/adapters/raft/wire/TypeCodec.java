package io.raftkv.adapters.raft.wire;

import io.raftkv.domain.mvcc.KeyEntry;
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

  /**
   * Reads a value.
   *
   * @param depth the number of records around the value
   */
  @Nullable Object read(ByteBuffer in, int depth);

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
        return new Pairs(
            new Many(element, List::copyOf),
            new Many(of(generic.getActualTypeArguments()[1]), List::copyOf));
      }
      if (generic.getRawType() == Set.class) {
        return new Many(element, Set::copyOf);
      }
    }
    if (type instanceof Class<?> one) {
      if (one.isEnum()) {
        return nullable(constant(one));
      }
      if (one == KeyEntry.class) {
        return new KeyEntryCodec();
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
      public @Nullable Object read(ByteBuffer in, int depth) {
        return in.get() == 0 ? null : codec.read(in, depth);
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
    public Object read(ByteBuffer in, int depth) {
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

  /** The codec of a map: a list of its keys, and one of its values. */
  record Pairs(Many keys, Many values) implements TypeCodec {
    @Override
    public void write(@Nullable Object value, GrowableBuffer out) {
      if (!(value instanceof Map<?, ?> map)) {
        throw new IllegalArgumentException("a value is missing");
      }
      keys.write(map.keySet(), out);
      values.write(map.values(), out);
    }

    @Override
    public Object read(ByteBuffer in, int depth) {
      if (!(keys.read(in, depth) instanceof List<?> names
              && values.read(in, depth) instanceof List<?> all)
          || names.size() != all.size()) {
        throw new IllegalArgumentException("a map whose keys and values do not match");
      }
      Map<Object, Object> map = new LinkedHashMap<>();
      for (int i = 0; i < names.size(); i++) {
        map.put(names.get(i), all.get(i));
      }
      return map;
    }

    @Override
    public Object missing() {
      return Map.of();
    }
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
    public @Nullable Object read(ByteBuffer in, int depth) {
      int count = in.getInt();
      if (count == -1) {
        return null;
      }
      if (count < 0 || count > in.remaining()) {
        throw new IllegalArgumentException("a list of " + count);
      }
      // The list grows with its elements, because each nested list could claim all bytes.
      List<@Nullable Object> all = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        all.add(element.read(in, depth));
      }
      return collector.apply(all);
    }

    @Override
    public Object missing() {
      return collector.apply(List.of());
    }
  }
}
