package io.raftkv.adapters.raft.visit;

import io.raftkv.domain.access.KeyDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.state.VersionedValue;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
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
  Map<Type, Form> KNOWN = new ConcurrentHashMap<>(basics());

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

  private static Map<Type, Form> basics() {
    Form number = new Basic(0L, (v, out) -> out.room(8).putLong((Long) v), ByteBuffer::getLong);
    Form small = new Basic(0, (v, out) -> out.room(4).putInt((Integer) v), ByteBuffer::getInt);
    Form flag =
        new Basic(
            false, (v, out) -> out.room(1).put((byte) ((Boolean) v ? 1 : 0)), in -> in.get() != 0);
    Form bytes = new Basic(null, (v, out) -> put((byte[]) v, out), Form::bytes);
    return Map.ofEntries(
        Map.entry(long.class, number),
        Map.entry(Long.class, number),
        Map.entry(int.class, small),
        Map.entry(Integer.class, small),
        Map.entry(boolean.class, flag),
        Map.entry(Boolean.class, flag),
        Map.entry(byte[].class, nullable(bytes)),
        Map.entry(
            String.class,
            nullable(
                new Basic(
                    null,
                    (v, out) -> put(((String) v).getBytes(StandardCharsets.UTF_8), out),
                    in -> new String(bytes(in), StandardCharsets.UTF_8)))),
        Map.entry(
            UUID.class,
            nullable(
                new Basic(
                    null,
                    (v, out) ->
                        out.room(16)
                            .putLong(((UUID) v).getMostSignificantBits())
                            .putLong(((UUID) v).getLeastSignificantBits()),
                    in -> new UUID(in.getLong(), in.getLong())))),
        Map.entry(
            Duration.class,
            nullable(
                new Basic(
                    null,
                    (v, out) ->
                        out.room(12)
                            .putLong(((Duration) v).toSeconds())
                            .putInt(((Duration) v).toNanosPart()),
                    in -> Duration.ofSeconds(in.getLong(), in.getInt())))),
        Map.entry(
            KeyDigest.class,
            nullable(
                new Basic(
                    null,
                    (v, out) -> ((KeyDigest) v).writeTo(sized(KeyDigest.BYTES, out)),
                    in -> KeyDigest.wrap(bytes(in))))),
        Map.entry(
            Key.class,
            nullable(
                new Basic(
                    null,
                    (v, out) -> ((Key) v).writeTo(sized(((Key) v).size(), out)),
                    in -> Key.wrap(bytes(in))))),
        Map.entry(
            Value.class,
            nullable(
                new Basic(
                    null,
                    (v, out) -> ((Value) v).writeTo(sized(((Value) v).size(), out)),
                    in -> Value.wrap(bytes(in))))),
        Map.entry(
            VersionedValue.class,
            nullable(
                new Basic(null, (v, out) -> put((VersionedValue) v, out), Form::versionedValue))));
  }

  private static ByteBuffer sized(int bytes, Sink out) {
    return out.room(4 + bytes).putInt(bytes);
  }

  private static void put(byte[] bytes, Sink out) {
    sized(bytes.length, out).put(bytes);
  }

  private static byte[] bytes(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("a length of " + length);
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static void put(VersionedValue versioned, Sink out) {
    out.room(40)
        .putLong(versioned.version())
        .putLong(versioned.createRevision())
        .putLong(versioned.modRevision())
        .putLong(versioned.deadlineMillis())
        .putLong(versioned.lease());
    of(Value.class).write(versioned.isTombstone() ? null : versioned.value(), out);
  }

  private static VersionedValue versionedValue(ByteBuffer in) {
    long version = in.getLong();
    long createRevision = in.getLong();
    long modRevision = in.getLong();
    long deadlineMillis = in.getLong();
    long lease = in.getLong();
    Value value = (Value) of(Value.class).read(in);
    return VersionedValue.copy(value, version, createRevision, modRevision, deadlineMillis, lease);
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
        (v, out) -> put(((Enum<?>) v).name().getBytes(StandardCharsets.UTF_8), out),
        in -> {
          String name = new String(bytes(in), StandardCharsets.UTF_8);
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
