package io.raftkv.client.cli.migrate.raftkv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.raftkv.client.cli.migrate.KeyState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A key of a file, as {@code POST /plan} takes it.
 *
 * @param key has no value if the entry only names a list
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

  /** Returns whether a request with so many entries and bytes has no room for the next key. */
  public static boolean isFull(int count, long bytes, KeyState next) {
    return count == COUNT_MAX || (count > 0 && bytes + next.bytes() > BYTES_MAX);
  }

  public void writeTo(ObjectNode json) {
    json.put("key_base64", key.key().toByteArray());
    ByteString value = key.value();
    if (value != null) {
      json.put("value_base64", value.toByteArray());
    }
    if (key.ttlMillis() > 0) {
      json.put("ttl", key.ttlMillis());
    }
    if (listSeparator != 0) {
      json.put("list", String.valueOf(listSeparator));
    }
  }
}
