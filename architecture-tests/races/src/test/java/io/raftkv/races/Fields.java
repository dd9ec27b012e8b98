package io.raftkv.races;

import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;

/** Builds objects field by field, if their constructors would start threads or open files. */
public final class Fields {
  private Fields() {}

  /** Returns an object whose fields are all null or zero. */
  public static <T> T allocate(Class<T> type) {
    try {
      Class<?> unsafe = Class.forName("sun.misc.Unsafe");
      Object instance = find(unsafe, "theUnsafe").get(null);
      return type.cast(unsafe.getMethod("allocateInstance", Class.class).invoke(instance, type));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(type.getName(), e);
    }
  }

  /** Sets a field, even a final or inherited one. */
  public static void set(Object owner, String name, Object value) {
    try {
      find(owner.getClass(), name).set(owner, value);
    } catch (IllegalAccessException e) {
      throw new LinkageError(name, e);
    }
  }

  private static Field find(Class<?> type, String name) {
    Field field =
        Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
            .flatMap(each -> Arrays.stream(each.getDeclaredFields()))
            .filter(each -> each.getName().equals(name))
            .findFirst()
            .orElseThrow();
    field.setAccessible(true);
    return field;
  }
}
