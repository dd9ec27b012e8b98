package io.raftkv.simulation.model;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Short texts for traces. The product's own leave out keys and values, which may be secret. */
public final class Descriptions {
  private Descriptions() {}

  public static String of(@Nullable Object object) {
    return switch (object) {
      case null -> "null";
      case Key key -> key.utf8().replace("\0", "\\0");
      case KeyEntry entry -> of(entry.key()) + "=" + of(entry.versioned());
      case Value value -> of(value);
      case KeyRange range -> of(range);
      case VersionedValue version ->
          version.isTombstone()
              ? "deleted@" + version.modRevision()
              : of(version.value())
                  + " v"
                  + version.version()
                  + " "
                  + version.createRevision()
                  + ".."
                  + version.modRevision()
                  + lifetime(version.deadlineMillis(), version.lease());
      case Command.Put put ->
          "put("
              + of(put.key())
              + "="
              + of(put.value())
              + lifetime(put.deadlineMillis(), put.lease())
              + (put.precondition().equals(Precondition.NONE)
                  ? ")"
                  : " if " + of(put.precondition()) + ")");
      case Collection<?> all ->
          all.stream().map(Descriptions::of).collect(Collectors.joining(", ", "[", "]"));
      case Map<?, ?> map -> of(new TreeMap<>(map).entrySet());
      case Map.Entry<?, ?> entry -> of(entry.getKey()) + "=" + of(entry.getValue());
      case Record record -> ofComponents(record);
      default -> object.toString();
    };
  }

  static String lifetime(long deadlineMillis, long lease) {
    return (deadlineMillis == 0 ? "" : " until=" + deadlineMillis)
        + (lease == 0 ? "" : " lease=" + lease);
  }

  /** Returns the text that begins a value, and the number of zeros behind it. */
  private static String of(Value value) {
    byte[] bytes;
    try {
      bytes = value.unsafeArray();
    } catch (UnreadableValueException goneBeforeTheTraceIsWritten) {
      return "(" + value.size() + " bytes)";
    }
    int length = 0;
    while (length < bytes.length && bytes[length] != 0) {
      length++;
    }
    return "'"
        + new String(bytes, 0, length, StandardCharsets.UTF_8)
        + "'"
        + (length == bytes.length ? "" : "+" + (bytes.length - length));
  }

  private static String of(KeyRange range) {
    return range.soleKey() != null
        ? of(range.from())
        : (range.fromInclusive() ? "[" : "(")
            + of(range.from())
            + " "
            + of(range.to())
            + (range.toInclusive() ? "]" : ")");
  }

  private static String ofComponents(Record record) {
    StringJoiner text = new StringJoiner(", ", record.getClass().getSimpleName() + "(", ")");
    for (RecordComponent component : record.getClass().getRecordComponents()) {
      try {
        var accessor = component.getAccessor();
        accessor.setAccessible(true);
        text.add(of(accessor.invoke(record)));
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("a record cannot be read", e);
      }
    }
    return text.toString();
  }
}
