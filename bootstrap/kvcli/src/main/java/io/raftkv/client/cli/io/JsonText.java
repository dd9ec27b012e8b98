package io.raftkv.client.cli.io;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Map;

/**
 * Conversion of JSON to and from text. The JSON mapper has its own class, since most commands start
 * without it.
 */
public final class JsonText {
  public static final ObjectMapper MAPPER = new ObjectMapper();

  private JsonText() {}

  /** Returns the fields as compact JSON, in UTF-8. */
  public static byte[] of(Map<String, ?> fields) {
    try {
      return MAPPER.writeValueAsBytes(fields);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("plain values always have a JSON form", e);
    }
  }

  /** Returns the parsed JSON, or a missing node if the bytes are not JSON. */
  public static JsonNode read(byte[] bytes) {
    try {
      return MAPPER.readTree(bytes);
    } catch (IOException e) {
      return MAPPER.missingNode();
    }
  }
}
