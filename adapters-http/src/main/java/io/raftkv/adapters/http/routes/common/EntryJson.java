package io.raftkv.adapters.http.routes.common;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.PercentDecoding;
import io.raftkv.application.api.Deadlines;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes keys with their values as JSON. */
public final class EntryJson {
  /** The most bytes of JSON of an entry, without its key and value. */
  private static final long ENTRY_BYTES = 256;

  /** The most bytes of JSON around a key in base64. */
  private static final long BINARY_FIELD_BYTES = 32;

  private EntryJson() {}

  /** Returns the most bytes that an entry takes. */
  public static long printedBytes(String key, int valueBytes) {
    long encodedKey = hasReplacement(key) ? 4L * key.length() : 0; // up to 3 bytes a character
    return ENTRY_BYTES + Json.printedBytes(key) + encodedKey + 4L * ((valueBytes + 2) / 3);
  }

  private static boolean hasReplacement(String key) {
    return key.indexOf('\ufffd') >= 0;
  }

  /**
   * Writes the field {@code key}. In a key that is not UTF-8, replacement characters stand for the
   * wrong bytes, so the field {@code key_base64} has the real ones.
   */
  public static void writeKey(JsonGenerator json, Key key) throws IOException {
    writeKey(json, "key", key);
  }

  /**
   * Writes a key in the same way into another field. The open end of a range is null, and gives an
   * empty text.
   */
  public static void writeKey(JsonGenerator json, String field, @Nullable Key key)
      throws IOException {
    String name = key == null ? "" : key.utf8();
    json.writeStringField(field, name);
    if (key != null && isBinary(key, name)) {
      json.writeBinaryField(field + "_base64", key.toByteArray());
    }
  }

  /**
   * Writes an array of keys. If some are not UTF-8, the object in the field with the ending {@code
   * _base64} has their bytes by their indexes.
   */
  public static void writeKeys(JsonGenerator json, String field, List<Key> keys)
      throws IOException {
    List<Integer> binary = new ArrayList<>();
    json.writeArrayFieldStart(field);
    for (int i = 0; i < keys.size(); i++) {
      String name = keys.get(i).utf8();
      json.writeString(name);
      if (isBinary(keys.get(i), name)) {
        binary.add(i);
      }
    }
    json.writeEndArray();
    if (!binary.isEmpty()) {
      json.writeObjectFieldStart(field + "_base64");
      for (int i : binary) {
        json.writeBinaryField(Integer.toString(i), keys.get(i).toByteArray());
      }
      json.writeEndObject();
    }
  }

  private static boolean isBinary(Key key, String name) {
    return hasReplacement(name) && PercentDecoding.utf8(key.toByteArray()) == null;
  }

  /** Returns the most bytes that a key takes, in both its forms. */
  public static long printedBytes(Key key) {
    String name = key.utf8();
    return Json.printedBytes(name)
        + (hasReplacement(name) ? BINARY_FIELD_BYTES + 2L * key.size() : 0);
  }

  /** Returns the most bytes that the entries take. */
  public static long printedBytes(List<KeyEntry> entries) {
    long bytes = 0;
    for (KeyEntry entry : entries) {
      bytes += printedBytes(entry.key().utf8(), entry.versioned().value().size());
    }
    return bytes;
  }

  /** Writes an array of entries, as a field of the current object. */
  public static void writeAll(
      JsonGenerator json, String field, List<KeyEntry> entries, Deadlines deadlines)
      throws IOException {
    json.writeArrayFieldStart(field);
    for (KeyEntry entry : entries) {
      json.writeStartObject();
      writeKey(json, entry.key());
      write(json, entry.versioned(), deadlines);
      if (!entry.versioned().hasDeadline()) {
        json.writeNullField("ttl_seconds");
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  /**
   * Writes the value and its properties as fields of the current object. A key without a deadline
   * or a lease has no field for it.
   */
  public static void write(JsonGenerator json, VersionedValue found, Deadlines deadlines)
      throws IOException {
    json.writeBinaryField("value_base64", found.value().toByteArray());
    json.writeNumberField("version", found.version());
    json.writeNumberField("mod_revision", found.modRevision());
    json.writeNumberField("create_revision", found.createRevision());
    if (found.hasDeadline()) {
      json.writeNumberField("ttl_seconds", deadlines.remaining(found.deadlineMillis()).toSeconds());
    }
    writeLease(json, found);
  }

  /** Writes the field {@code lease} if the key is attached to a lease. */
  public static void writeLease(JsonGenerator json, VersionedValue found) throws IOException {
    if (found.lease() != Command.NO_LEASE) {
      json.writeStringField("lease", LeaseId.format(found.lease()));
    }
  }
}
