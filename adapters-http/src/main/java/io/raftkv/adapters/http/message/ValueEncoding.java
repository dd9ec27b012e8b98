package io.raftkv.adapters.http.message;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import java.io.IOException;

/** The form in which a JSON response has values, as its request has asked. */
public enum ValueEncoding {
  BASE64,

  /** Each value that is UTF-8 is in the field {@code value}. */
  TEXT;

  /** The query parameter of the routes whose responses have {@code value_base64}. */
  public static final String PARAMETER = "value_encoding";

  private static final String BINARY_FIELD = "value_base64";

  /**
   * Returns the encoding that the query names.
   *
   * @throws RequestException 400 {@code invalid_query}
   */
  public static ValueEncoding of(Query query) {
    return switch (query.text(PARAMETER)) {
      case "", "base64" -> BASE64;
      case "text" -> TEXT;
      default ->
          throw RequestException.badRequest("invalid_query", PARAMETER + " is text or base64");
    };
  }

  /** Returns the same fields, with all their values in this encoding. */
  public Json.Fields applyTo(Json.Fields fields) {
    return this == BASE64 ? fields : json -> fields.write(new TextValues(json));
  }

  private static final class TextValues extends JsonGeneratorDelegate {
    TextValues(JsonGenerator json) {
      super(json);
    }

    @Override
    public void writeBinaryField(String field, byte[] bytes) throws IOException {
      String text = field.equals(BINARY_FIELD) ? PercentDecoding.utf8(bytes) : null;
      if (text == null) {
        super.writeBinaryField(field, bytes);
      } else {
        writeStringField("value", text);
      }
    }
  }
}
