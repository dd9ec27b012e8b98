package io.raftkv.client.cli.migrate.raftkv;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.google.protobuf.ByteString;
import io.raftkv.client.cli.io.JsonText;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.migrate.KeyState;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A key and its value, as one JSON line of an exported file. The fields are {@code key} or {@code
 * key_base64}, {@code value} or {@code value_base64}, and {@code ttl} in milliseconds if the key
 * expires. The field {@code mark} is {@code first} and {@code last} in those lines of a file with
 * several, so that an import notices a cut.
 *
 * @param keyField {@code key} or {@code key_base64}
 * @param key the text of that field
 * @param valueField {@code value} or {@code value_base64}
 * @param value the text of that field
 * @param ttlMillis the time to live, or null if the key does not expire
 */
public record KeyRecord(
    String keyField, String key, String valueField, String value, @Nullable Long ttlMillis) {
  private static final ObjectReader READER =
      JsonText.MAPPER.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  private static final Set<String> FIELDS =
      Set.of("key", "key_base64", "value", "value_base64", "ttl", "mark");

  /** The longest time to live that HTTP can express, about 292 years. */
  private static final long TTL_MILLIS_MAX = Long.MAX_VALUE / 1_000_000;

  /** The exception for a line that holds no valid record. The message says why. */
  static final class BadLine extends Exception {
    private static final long serialVersionUID = 1L;

    BadLine(String reason) {
      super(reason, null, false, false);
    }
  }

  /** Returns the record of a key. A value that is not UTF-8 is encoded in base64. */
  public static KeyRecord of(String keyField, String key, byte[] value, @Nullable Long ttlMillis) {
    String text = TerminalText.utf8(value);
    return text == null
        ? new KeyRecord(
            keyField, key, "value_base64", Base64.getEncoder().encodeToString(value), ttlMillis)
        : new KeyRecord(keyField, key, "value", text, ttlMillis);
  }

  /**
   * Parses a line of an exported file.
   *
   * @param marks learns of a mark, and whether it is that of a first line
   * @throws BadLine if the line holds no valid record
   */
  static KeyState parse(String line, Consumer<Boolean> marks) throws BadLine {
    JsonNode fields;
    try {
      fields = READER.readTree(line);
    } catch (JsonProcessingException e) {
      throw new BadLine("not valid JSON: " + e.getOriginalMessage());
    }
    if (!fields.isObject()) {
      throw new BadLine("not a JSON object");
    }
    for (var field : fields.properties()) {
      if (!FIELDS.contains(field.getKey())) {
        throw new BadLine("unknown field: " + TerminalText.printable(field.getKey()));
      }
      boolean number = field.getKey().equals("ttl");
      if (number ? !field.getValue().canConvertToLong() : !field.getValue().isTextual()) {
        throw new BadLine(field.getKey() + " must be " + (number ? "a number" : "a string"));
      }
    }
    ByteString key = bytes(fields, presentField(fields, "key"));
    if (key.isEmpty()) {
      throw new BadLine("the key is empty");
    }
    ByteString value = bytes(fields, presentField(fields, "value"));
    if (fields.has("mark")) {
      String mark = fields.get("mark").asText();
      if (!mark.equals("first") && !mark.equals("last")) {
        throw new BadLine("mark must be first or last");
      }
      marks.accept(mark.equals("first"));
    }
    JsonNode ttl = fields.get("ttl");
    if (ttl != null && (!ttl.isIntegralNumber() || ttl.asLong() <= 0)) {
      throw new BadLine("ttl must be a positive number of milliseconds");
    }
    return new KeyState(key, value, 0, ttl == null ? 0 : Math.min(ttl.asLong(), TTL_MILLIS_MAX));
  }

  private static ByteString bytes(JsonNode fields, String field) throws BadLine {
    String text = fields.path(field).asText();
    try {
      return field.endsWith("_base64")
          ? ByteString.copyFrom(Base64.getDecoder().decode(text))
          : ByteString.copyFrom(StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text)));
    } catch (IllegalArgumentException e) {
      throw new BadLine(field + " is not base64");
    } catch (CharacterCodingException e) {
      throw new BadLine(field + " has half a surrogate pair; use " + field + "_base64");
    }
  }

  /** Returns the field that is present: {@code name} or {@code name_base64}. */
  private static String presentField(JsonNode fields, String name) throws BadLine {
    String base64 = name + "_base64";
    if (fields.has(name) == fields.has(base64)) {
      throw new BadLine("it must have either " + name + " or " + base64);
    }
    return fields.has(name) ? name : base64;
  }

  /** Returns the fields of the JSON line. */
  public Map<String, Object> jsonFields() {
    Map<String, Object> fields = PlainJson.fields(keyField, key, valueField, value);
    if (ttlMillis != null) {
      fields.put("ttl", ttlMillis);
    }
    return fields;
  }
}
