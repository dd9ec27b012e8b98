package io.raftkv.client.cli.migrate.raftkv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.raftkv.client.cli.migrate.KeyState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A key of a file, as {@code POST /plan} takes it.
 *
 * @param key has no value if it is to be absent, as the name of a list usually is
 * @param listSeparator the character before the indexes, if the key names a list; otherwise 0
 */
public record ImportEntry(KeyState key, char listSeparator) {
  /** The most entries in a request, and the most bytes unless it has only one. */
  private static final int COUNT_MAX = 1_000;

  private static final int BYTES_MAX = 1 << 20;

  /**
   * Returns the entries for keys and lists in ascending order. Of two equal keys, the later counts.
   */
  public static List<ImportEntry> sorted(List<KeyState> keys, Map<ByteString, Character> lists) {
    Map<ByteString, ImportEntry> all =
        new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    lists.forEach(
        (name, separator) -> all.put(name, new ImportEntry(KeyState.absent(name), separator)));
    keys.forEach(
        key -> all.put(key.key(), new ImportEntry(key, lists.getOrDefault(key.key(), '\0'))));
    return List.copyOf(all.values());
  }

  /**
   * Passes on the keys of a source, as many at a time as fit into a request. Returns the last ones
   * instead.
   */
  public static List<KeyState> inBatches(
      Consumer<Consumer<KeyState>> source, Consumer<List<KeyState>> each) {
    List<KeyState> batch = new ArrayList<>();
    long[] bytes = {0};
    source.accept(
        key -> {
          if (isFull(batch.size(), bytes[0], key)) {
            each.accept(batch);
            batch.clear();
            bytes[0] = 0;
          }
          batch.add(key);
          bytes[0] += key.bytes();
        });
    return batch;
  }

  /** Returns whether a request with so many entries and bytes has no room for the next key. */
  public static boolean isFull(int count, long bytes, KeyState next) {
    return count == COUNT_MAX || (count > 0 && bytes + next.bytes() > BYTES_MAX);
  }

  public void writeTo(ObjectNode json) {
    json.put("key_base64", key.key().toByteArray());
    ByteString value = key.value();
    if (value != null) {
      json.put("value_base64", value.toByteArray());
    } else {
      json.put("absent", true);
    }
    if (key.isTemporary()) { // a lease needs as much memory as a time to live
      json.put("ttl", Math.max(1, key.ttlMillis()));
    }
    if (listSeparator != 0) {
      json.put("list", String.valueOf(listSeparator));
    }
  }
}
