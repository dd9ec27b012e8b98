package io.raftkv.adapters.keys;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.Map;

/** The JSON of Vault's requests and responses. */
final class VaultJson {
  private static final JsonFactory JSON = new JsonFactory();

  private VaultJson() {}

  /** Returns an object with one field. */
  static String object(String field, String value) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(text)) {
      out.writeStartObject();
      out.writeStringField(field, value);
      out.writeEndObject();
    }
    return text.toString();
  }

  /**
   * Returns the strings of a document by their JSON pointers, such as {@code /errors/0}. A document
   * that is not JSON has no strings.
   */
  static Map<String, String> strings(byte[] document) {
    Map<String, String> strings = new HashMap<>();
    try (JsonParser in = JSON.createParser(document)) {
      for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
        if (token == JsonToken.VALUE_STRING) {
          strings.put(in.getParsingContext().pathAsPointer().toString(), in.getText());
        }
      }
      return strings;
    } catch (IOException mayQuoteADataKey) {
      return Map.of();
    }
  }
}
