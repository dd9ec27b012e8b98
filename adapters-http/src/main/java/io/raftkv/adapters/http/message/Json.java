package io.raftkv.adapters.http.message;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Writes compact JSON and parses strict JSON. Thread-safe. */
public final class Json {
  private static final int DEPTH_MAX = 16;

  /**
   * The most tokens in a body, several times as many as the longest batch has. A body of short
   * values takes thirty times its size once it is parsed.
   */
  private static final int TOKENS_MAX = 100_000;

  private static final int SHORT_BYTES = 256;
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(DEPTH_MAX)
                  .maxStringLength(Integer.MAX_VALUE) // the length of the body is already limited
                  .maxTokenCount(TOKENS_MAX)
                  .build())
          .build();

  /** Loads Jackson's data binding at the first request with a body. Responses do not need it. */
  private static final class Trees {
    static final ObjectReader READER =
        JsonMapper.builder(FACTORY.copy())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build()
            .reader();
  }

  private Json() {}

  /** Writes the fields of an object, or the elements of an array. */
  @FunctionalInterface
  public interface Fields {
    /** Writes the content without the brackets around it. */
    void write(JsonGenerator json) throws IOException;
  }

  /** Returns an object and a newline. */
  public static ByteBuffer object(Fields fields) {
    return object(SHORT_BYTES, fields);
  }

  /**
   * Returns an object and a newline.
   *
   * @param bytes the approximate length, for which memory is allocated at once
   */
  public static ByteBuffer object(int bytes, Fields fields) {
    return printed(
        bytes,
        json -> {
          json.writeStartObject();
          fields.write(json);
          json.writeEndObject();
        });
  }

  /** Returns an array and a newline; otherwise like {@link #object(int, Fields)}. */
  public static ByteBuffer array(int bytes, Fields elements) {
    return printed(
        bytes,
        json -> {
          json.writeStartArray();
          elements.write(json);
          json.writeEndArray();
        });
  }

  /** Writes a field with an array of strings. */
  public static void writeStrings(JsonGenerator json, String field, Iterable<String> strings)
      throws IOException {
    json.writeArrayFieldStart(field);
    for (String string : strings) {
      json.writeString(string);
    }
    json.writeEndArray();
  }

  private static ByteBuffer printed(int bytes, Fields whole) {
    Printed out = new Printed(bytes);
    try (JsonGenerator json = FACTORY.createGenerator(out)) {
      whole.write(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // writing to memory does not fail
    }
    out.write('\n');
    return out.bytes();
  }

  /** An output stream that returns its bytes without copying them. */
  private static final class Printed extends ByteArrayOutputStream {
    Printed(int bytes) {
      super(bytes);
    }

    ByteBuffer bytes() {
      return ByteBuffer.wrap(buf, 0, count);
    }
  }

  /** Returns the most bytes that the text takes in JSON, with its quotes. */
  public static long printedBytes(String text) {
    long bytes = 2;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ') {
        bytes += 6;
      } else if (c < 0x80) {
        bytes += c == '"' || c == '\\' ? 2 : 1;
      } else {
        bytes += c < 0x800 ? 2 : Character.isSurrogate(c) ? 6 : 3;
      }
    }
    return bytes;
  }

  /**
   * Parses an object.
   *
   * @throws RequestException 400 {@code invalid_json}
   */
  public static JsonNode parseObject(byte[] bytes) {
    if (!startsAsUtf8(bytes)) {
      throw notUtf8();
    }
    JsonNode node;
    try {
      node = Trees.READER.readTree(bytes);
    } catch (StreamConstraintsException _) {
      throw RequestException.badRequest(
          "invalid_json", "the body has too many values, or they are nested too deep");
    } catch (JsonProcessingException e) {
      String where =
          e.getLocation() == null
              ? ""
              : ", near line "
                  + e.getLocation().getLineNr()
                  + " column "
                  + e.getLocation().getColumnNr();
      throw RequestException.badRequest("invalid_json", "the body is not valid JSON" + where);
    } catch (IOException _) {
      throw notUtf8();
    }
    if (node == null || !node.isObject()) {
      throw RequestException.badRequest("invalid_json", "the body must be a JSON object");
    }
    return node;
  }

  /**
   * Returns false for bytes that Jackson reads as UTF-16 or UTF-32: those with a byte order mark,
   * or a NUL next to an ASCII character.
   */
  private static boolean startsAsUtf8(byte[] bytes) {
    for (int i = 0; i < Math.min(4, bytes.length); i++) {
      if (bytes[i] == 0 || bytes[i] == (byte) 0xFE || bytes[i] == (byte) 0xFF) {
        return false;
      }
    }
    return true;
  }

  private static RequestException notUtf8() {
    return RequestException.badRequest("invalid_json", "the body is not JSON in UTF-8");
  }
}
