package io.raftkv.adapters.http.routes.common;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.PercentDecoding;
import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.syntax.Fingerprint;
import io.raftkv.application.syntax.Revisions;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.time.GoDuration;
import io.raftkv.time.TimeText;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses keys, values, headers and JSON fields that several routes share. All methods throw {@link
 * RequestException} 400.
 */
public final class RequestParser {
  private static final HttpString IDEMPOTENCY_KEY = new HttpString("Idempotency-Key");
  private static final Pattern SECONDS = Pattern.compile("[0-9]+(\\.[0-9]+)?");

  private RequestParser() {}

  /** Returns the key in the path. */
  public static Key key(HttpCall call) {
    return key(call.rawKey(), call.options().maxKeyBytes());
  }

  /** Returns the key in the path of a request that creates no key. */
  public static Key storedKey(HttpCall call) {
    return key(call.rawKey(), call.options().storedKeyBytesMax());
  }

  /** Returns the key of an operation that creates no key. */
  public static Key storedKey(HttpCall call, JsonNode element) {
    return key(element, call.options().storedKeyBytesMax());
  }

  public static Key key(byte[] bytes, int maxBytes) {
    if (bytes.length == 0) {
      throw RequestException.badRequest("invalid_key", "a key has at least one byte");
    }
    if (bytes.length > maxBytes || bytes.length > Key.MAX_BYTES) {
      throw RequestException.badRequest(
          "key_too_large",
          "a key has at most "
              + maxBytes
              + " bytes, not "
              + bytes.length
              + "; see performance.max_key_size");
    }
    return Key.wrap(bytes);
  }

  /** Returns the key that the element names. */
  public static Key key(HttpCall call, JsonNode element) {
    return key(element, call.options().maxKeyBytes());
  }

  private static Key key(JsonNode element, int maxBytes) {
    if (!has(element, "key")) {
      throw RequestException.badRequest("invalid_request", "key is missing");
    }
    byte[] name = eitherBytes(element, "key", "key_base64");
    return key(name, maxBytes);
  }

  /** Returns whether the element has the field, as text or in base64. */
  static boolean has(JsonNode element, String name) {
    return element.has(name) || element.has(name + "_base64");
  }

  /**
   * Returns the id by which a retry of the request is recognised, or null if it has none. Its
   * fingerprint covers the route, the key, the parameters, the conditions and the body.
   */
  public static @Nullable RequestId id(HttpCall call, byte[] body) {
    HeaderValues given = call.requestHeaders().get(IDEMPOTENCY_KEY);
    if (given == null) {
      return null;
    }
    RequestId id = given.size() == 1 ? RequestId.parse(given.getFirst()) : null;
    if (id == null) {
      throw RequestException.badRequest(
          "invalid_idempotency_key",
          "Idempotency-Key is one UUID, or one client/sequence: a name of up to "
              + RequestId.CLIENT_CHARS_MAX
              + " letters, digits, dots, dashes, colons or underscores, and a number from 1");
    }
    Fingerprint fingerprint = new Fingerprint(id).add(call.name()).add(call.rawKey()).add(body);
    for (HttpString condition : List.of(Headers.IF_MATCH, Headers.IF_NONE_MATCH)) {
      HeaderValues tags = call.requestHeaders().get(condition);
      fingerprint.add(tags == null ? "" : String.join(",", tags));
    }
    call.query().sorted().forEach((name, value) -> fingerprint.add(name).add(value));
    return fingerprint.id();
  }

  /** Works as the other method, for a request without a body. */
  public static @Nullable RequestId id(HttpCall call) {
    return id(call, new byte[0]);
  }

  public static ReadConsistency consistency(Query query) {
    return switch (query.text("consistency")) {
      case "", "linearizable" -> ReadConsistency.LINEARIZABLE;
      case "stale" -> ReadConsistency.STALE;
      default ->
          throw RequestException.badRequest(
              "invalid_consistency", "consistency is linearizable or stale");
    };
  }

  /** Returns the revision at which to read, or 0 for the current one. */
  public static long revision(Query query) {
    return revision(query, "revision");
  }

  /** Returns the revision in a parameter, or 0 if it is missing. */
  public static long revision(Query query, String name) {
    String text = query.get(name);
    return text == null ? 0 : revision(name, text);
  }

  /** Returns the positive revision that the text of a parameter or field names. */
  public static long revision(String name, String text) {
    long revision = Revisions.parse(text);
    if (revision <= 0) {
      throw RequestException.badRequest(
          "invalid_revision",
          name + " is a positive number, or etcd:N for one above 1 of etcd's API");
    }
    return revision;
  }

  /** Returns the time in a parameter, in milliseconds since the epoch, or 0 if it is missing. */
  public static long time(Query query, String name) {
    String text = query.get(name);
    if (text == null) {
      return 0;
    }
    if (query.get("revision") != null) {
      throw RequestException.badRequest("invalid_time", "give one of " + name + " and revision");
    }
    return time(name, text);
  }

  /** Returns the time that the text of a parameter or field names. */
  public static long time(String name, String text) {
    // A plus sign arrives as a space unless the client escapes it.
    return TimeText.parseAbsolute(text.replaceAll("(^|:\\d\\d[.,]?\\d{0,9} ?) (?=\\d)", "$1+"))
        .orElseThrow(
            () ->
                RequestException.badRequest(
                    "invalid_time",
                    name + " is a time after 1970 in RFC 3339, such as 2026-03-01T14:05:00Z"))
        .toEpochMilli();
  }

  /** Parses a time to live; returns null for null. */
  public static @Nullable Duration timeToLive(@Nullable String text) {
    if (text == null) {
      return null;
    }
    return duration(text).filter(Duration::isPositive).orElseThrow(RequestParser::invalidTtl);
  }

  /** Parses a duration. A number without a unit means seconds. */
  public static Optional<Duration> duration(String text) {
    return GoDuration.parse(SECONDS.matcher(text).matches() ? text + "s" : text);
  }

  /** Returns the text of a field with a duration or a number, or null if the field is missing. */
  public static @Nullable String durationText(JsonNode object, String name) {
    JsonNode node = object.path(name);
    return node.isNumber() ? node.asText() : text(object, name);
  }

  public static RequestException invalidTtl() {
    return RequestException.badRequest(
        "invalid_ttl",
        "ttl is a positive duration such as 10s, 1.5h or 100ms, or a number of seconds");
  }

  /** Refuses unknown fields: an ignored condition would make the write unconditional. */
  public static void refuseUnknown(JsonNode object, Set<String> known) {
    for (var field : object.properties()) {
      String name = field.getKey();
      if (!known.contains(name)) {
        throw RequestException.badRequest(
            "invalid_request",
            "there is an unknown field"
                + (name.matches(RequestException.PLAIN_WORD) ? ", " + name : "")
                + "; the known ones are "
                + String.join(", ", new TreeSet<>(known)));
      }
    }
  }

  /** Refuses compressed JSON, because the server does not decompress bodies. */
  public static void refuseEncoded(HttpCall call) {
    String coding = call.requestHeaders().getFirst(Headers.CONTENT_ENCODING);
    if (coding != null && !coding.equalsIgnoreCase("identity")) {
      throw new RequestException(
          415, "unsupported_content_encoding", "send the JSON as it is, without Content-Encoding");
    }
  }

  /** Returns the field's text, or null if the field is missing. */
  public static @Nullable String text(JsonNode object, String name) {
    JsonNode node = object.get(name);
    if (node == null || node.isNull()) {
      return null;
    }
    if (!node.isTextual()) {
      throw RequestException.badRequest("invalid_request", name + " must be a string");
    }
    return node.textValue();
  }

  /** Returns the value, given as text in one field or as base64 in the other. */
  public static Value value(JsonNode object, String textName, String base64Name) {
    return Value.wrap(eitherBytes(object, textName, base64Name));
  }

  /** Returns the bytes, given as text in one field or as base64 in the other. */
  public static byte[] eitherBytes(JsonNode object, String textName, String base64Name) {
    String text = text(object, textName);
    String base64 = text(object, base64Name);
    if ((text == null) == (base64 == null)) {
      throw RequestException.badRequest(
          "invalid_request", "give one of " + textName + " and " + base64Name);
    }
    if (base64 != null) {
      try {
        return Base64.getDecoder().decode(base64);
      } catch (IllegalArgumentException _) {
        throw RequestException.badRequest("invalid_request", base64Name + " is not base64");
      }
    }
    return bytes(text == null ? "" : text, textName);
  }

  static byte[] bytes(String text, String name) {
    byte[] bytes = PercentDecoding.bytes(text);
    if (bytes == null) {
      throw RequestException.badRequest("invalid_request", name + " has half a surrogate pair");
    }
    return bytes;
  }

  /** Returns whether the field is true. A missing field is false. */
  public static boolean flag(JsonNode object, String name) {
    JsonNode node = object.get(name);
    if (node != null && !node.isBoolean()) {
      throw RequestException.badRequest("invalid_request", name + " must be true or false");
    }
    return node != null && node.booleanValue();
  }

  public static long number(JsonNode object, String name) {
    JsonNode node = object.get(name);
    if (node == null || !node.isIntegralNumber() || !node.canConvertToLong()) {
      throw RequestException.badRequest("invalid_request", name + " must be an integer");
    }
    long number = node.longValue();
    if (number < 0) {
      throw RequestException.badRequest("invalid_request", name + " must not be negative");
    }
    return number;
  }
}
