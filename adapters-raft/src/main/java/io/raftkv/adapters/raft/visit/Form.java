package io.raftkv.adapters.raft.visit;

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

/** The form in which values of one type are written. */
interface Form {
  /** Writes the value. */
  void write(@Nullable Object value, Sink out);

  /** Reads a value. */
  @Nullable Object read(ByteBuffer in);

  /** Returns what stands for a value that the sender did not know. */
  default @Nullable Object missing() {
    return null;
  }

  /** The forms that are known so far. Those of records refer to each other. */
  Map<Type, Form> KNOWN = new ConcurrentHashMap<>(PlainForms.all());

  /** Returns the form of a type. Fails if the type has none, which is a fault of this program. */
  static Form of(Type type) {
    Form known = KNOWN.get(type);
    if (known != null) {
      return known;
    }
    Form created = create(type);
    Form other = KNOWN.putIfAbsent(type, created);
    return other == null ? created : other;
  }

  private static Form create(Type type) {
    if (type instanceof ParameterizedType generic) {
      Form element = of(generic.getActualTypeArguments()[0]);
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
        return new RecordForm(one);
      }
      if (one.isSealed()) {
        return new ChoiceForm(one);
      }
    }
    throw new IllegalArgumentException("there is no form for " + type);
  }

  /** Returns the form of values that may be null, which a byte says. */
  static Form nullable(Form form) {
    return new Form() {
      @Override
      public void write(@Nullable Object value, Sink out) {
        out.room(1).put((byte) (value == null ? 0 : 1));
        if (value != null) {
          form.write(value, out);
        }
      }

      @Override
      public @Nullable Object read(ByteBuffer in) {
        return in.get() == 0 ? null : form.read(in);
      }
    };
  }

  /** The form of a value without parts, which is never null. */
  record Basic(
      @Nullable Object missing,
      BiConsumer<Object, Sink> writer,
      Function<ByteBuffer, Object> reader)
      implements Form {
    @Override
    public void write(@Nullable Object value, Sink out) {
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

  /** Returns the form of the constants of an enum: their names. */
  private static Form constant(Class<?> type) {
    return new Basic(
        null,
        (v, out) -> PlainForms.put(((Enum<?>) v).name().getBytes(StandardCharsets.UTF_8), out),
        in -> {
          String name = new String(PlainForms.bytes(in), StandardCharsets.UTF_8);
          for (Object constant : type.getEnumConstants()) {
            if (((Enum<?>) constant).name().equals(name)) {
              return constant;
            }
          }
          throw new IllegalArgumentException("an unknown " + type.getSimpleName() + " " + name);
        });
  }

  /** Returns the form of a map: a list of its keys, and one of its values. */
  private static Form map(Form key, Form value) {
    Form keys = new Many(key, List::copyOf);
    Form values = new Many(value, List::copyOf);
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

  /** The form of a list or a set: the number of its elements, and they. -1 stands for null. */
  record Many(Form element, Function<Collection<?>, Object> collector) implements Form {
    @Override
    public void write(@Nullable Object value, Sink out) {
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
