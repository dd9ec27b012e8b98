package io.raftkv.system.harness;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The fields of a JSON object from a server's response. Immutable. */
public final class Fields {
  private static final JsonFactory JSON = new JsonFactory();

  private final Map<String, @Nullable Object> fields;

  private Fields(Map<String, @Nullable Object> fields) {
    this.fields = fields;
  }

  /**
   * Returns the fields of a JSON object.
   *
   * @throws IOException if the text is no complete object, as when the server was killed meanwhile
   */
  public static Fields of(String text) throws IOException {
    try (JsonParser parser = JSON.createParser(text)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IOException("not an object: " + text);
      }
      Fields fields = object(parser);
      if (parser.nextToken() != null) {
        throw new IOException("more than an object: " + text);
      }
      return fields;
    }
  }

  private static Fields object(JsonParser parser) throws IOException {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      parser.nextToken();
      fields.put(name, value(parser));
    }
    return new Fields(fields);
  }

  private static @Nullable Object value(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case START_OBJECT -> object(parser);
      case START_ARRAY -> {
        List<@Nullable Object> values = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          values.add(value(parser));
        }
        yield values;
      }
      case VALUE_NUMBER_INT -> parser.getLongValue();
      case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> null;
      default -> parser.getText();
    };
  }

  private <T> T field(String name, Class<T> type) throws IOException {
    Object value = fields.get(name);
    if (!type.isInstance(value)) {
      throw new IOException(
          "the field " + name + " should be a " + type.getSimpleName() + " in " + fields);
    }
    return type.cast(value);
  }

  public String text(String name) throws IOException {
    return field(name, String.class);
  }

  public long number(String name) throws IOException {
    return field(name, Long.class);
  }

  public boolean flag(String name) throws IOException {
    return field(name, Boolean.class);
  }

  public Fields object(String name) throws IOException {
    return field(name, Fields.class);
  }

  public boolean has(String name) {
    return fields.get(name) != null;
  }

  /** Returns the objects of an array. */
  public List<Fields> objects(String name) throws IOException {
    List<Fields> objects = new ArrayList<>();
    for (Object element : field(name, List.class)) {
      objects.add((Fields) element);
    }
    return objects;
  }

  /** Returns the texts of an array. */
  public List<String> texts(String name) throws IOException {
    List<String> texts = new ArrayList<>();
    for (Object element : field(name, List.class)) {
      texts.add((String) element);
    }
    return texts;
  }

  @Override
  public String toString() {
    return fields.toString();
  }
}
