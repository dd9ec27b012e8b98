package io.raftkv.adapters.http.routes.common;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Parses and writes ranges of keys as JSON. Parsing throws {@link RequestException} 400. */
public final class Ranges {
  private Ranges() {}

  /** Returns the fields that name a range, and the others. */
  public static Set<String> fieldsAnd(String... others) {
    Set<String> all = new HashSet<>(List.of(others));
    all.addAll(List.of("prefix", "prefix_base64", "from", "from_base64", "to", "to_base64"));
    return Set.copyOf(all);
  }

  /** Refuses fields that only ordered transactions have. */
  public static void refuseUnordered(JsonNode object, String... fields) {
    for (String field : fields) {
      if (object.has(field)) {
        throw unordered(field);
      }
    }
  }

  /** Returns the error for a request that uses this word and is not an ordered transaction. */
  public static RequestException unordered(String word) {
    return RequestException.badRequest(
        "invalid_request",
        word + " is for ordered transactions: add \"ordered\":true to the request, beside then");
  }

  /** Returns the range that {@code key}, {@code prefix}, or {@code from} and {@code to} name. */
  public static KeyRange ofKeys(HttpCall call, JsonNode object) {
    if (!RequestParser.has(object, "key")) {
      return of(call, object, "key, ");
    }
    if (RequestParser.has(object, "prefix") || isInterval(object)) {
      throw choice("key, ");
    }
    return KeyRange.of(RequestParser.key(call, object));
  }

  /** Returns the range that {@code prefix}, or {@code from} and {@code to}, name. */
  public static KeyRange of(HttpCall call, JsonNode object) {
    return of(call, object, "");
  }

  private static KeyRange of(HttpCall call, JsonNode object, String otherChoice) {
    if (RequestParser.has(object, "prefix") == isInterval(object)) {
      throw choice(otherChoice);
    }
    if (RequestParser.has(object, "prefix")) {
      return KeyRange.prefix(bound(call, object, "prefix"));
    }
    KeyRange range = KeyRange.ALL;
    byte[] from = bound(call, object, "from");
    if (from.length > 0) {
      range = range.from(Key.wrap(from), true);
    }
    byte[] to = bound(call, object, "to");
    if (to.length > 0) {
      range = range.to(Key.wrap(to), false);
    }
    if (range.isEmpty()) {
      throw RequestException.badRequest("invalid_request", "from must come before to");
    }
    return range;
  }

  private static boolean isInterval(JsonNode object) {
    return RequestParser.has(object, "from") || RequestParser.has(object, "to");
  }

  private static RequestException choice(String otherChoice) {
    return RequestException.badRequest(
        "invalid_request", "give one of " + otherChoice + "prefix, and from with to");
  }

  /** Writes a range in the form in which requests name it. */
  public static void write(JsonGenerator json, KeyRange range) throws IOException {
    Key sole = range.soleKey();
    Key from = range.from();
    Key to = range.to();
    if (sole != null) {
      EntryJson.writeKey(json, sole);
    } else if (range.equals(KeyRange.prefix(from == null ? new byte[0] : from.toByteArray()))) {
      EntryJson.writeKey(json, "prefix", from);
    } else {
      EntryJson.writeKey(json, "from", from);
      EntryJson.writeKey(json, "to", to);
    }
  }

  /** Returns the bytes of a text with which keys are compared; none if it is missing. */
  private static byte[] bound(HttpCall call, JsonNode object, String name) {
    String text = RequestParser.text(object, name);
    String encoded = name + "_base64";
    byte[] bytes =
        object.has(encoded)
            ? RequestParser.eitherBytes(object, name, encoded)
            : RequestParser.bytes(text == null ? "" : text, name);
    int most = call.options().maxKeyBytes();
    if (bytes.length > most) {
      throw RequestException.badRequest(
          "key_too_large", name + " is longer than any key: " + most + " bytes at most");
    }
    return bytes;
  }
}
