package io.raftkv.adapters.http.message;

import io.raftkv.application.syntax.DidYouMean;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The query parameters, strictly decoded. */
public final class Query {
  /** The parameter that says how the keys in the path and in the query are written. */
  public static final String KEY_ENCODING = "key_encoding";

  /** The most parameters of a request. */
  public static final int PARAMETERS_MAX = 1_000;

  private static final Query EMPTY = new Query(Map.of(), null);

  private final Map<String, String> values;

  /** A parameter that has two different values, of which the first counts; or null. */
  private final @Nullable String repeated;

  private Query(Map<String, String> values, @Nullable String repeated) {
    this.repeated = repeated;
    this.values = values;
  }

  /**
   * Parses the raw query.
   *
   * @throws RequestException 400 {@code invalid_query} for a malformed escape or bad UTF-8
   */
  public static Query parse(String raw) {
    if (raw.isEmpty()) {
      return EMPTY;
    }
    Map<String, String> values = new LinkedHashMap<>();
    String repeated = null;
    int start = 0;
    int count = 0;
    while (start <= raw.length()) {
      int end = raw.indexOf('&', start);
      if (end < 0) {
        end = raw.length();
      }
      if (end > start) {
        if (++count > PARAMETERS_MAX) {
          throw RequestException.badRequest(
              "invalid_query", "a request has at most " + PARAMETERS_MAX + " parameters");
        }
        int equals = raw.indexOf('=', start, end);
        int nameEnd = equals < 0 ? end : equals;
        String name = text(raw, start, nameEnd);
        String value = nameEnd == end ? "" : text(raw, nameEnd + 1, end);
        String first = values.putIfAbsent(name, value);
        if (first != null && !first.equals(value) && !name.startsWith("_")) {
          repeated = name;
        }
      }
      start = end + 1;
    }
    return new Query(values, repeated);
  }

  private static String text(String raw, int from, int to) {
    return new String(
        PercentDecoding.decode(raw, from, to, true, "invalid_query"), StandardCharsets.UTF_8);
  }

  /**
   * Refuses unknown and repeated parameters: if a mistyped {@code ttl} were ignored, the key would
   * never expire. Names that begin with an underscore are free for clients, which use them against
   * caches.
   *
   * @param known the names of the route's parameters
   * @param route the method and path, for the message
   * @throws RequestException 400 {@code invalid_query}
   */
  public void refuseUnknown(Set<String> known, String route) {
    for (String name : values.keySet()) {
      if (!known.contains(name) && !name.startsWith("_")) {
        TreeSet<String> names = new TreeSet<>(known);
        String nearest = DidYouMean.nearest(name, names);
        throw RequestException.badRequest(
            "invalid_query",
            "there is an unknown query parameter"
                + (name.matches(RequestException.PLAIN_WORD) ? ", " + name : "")
                + (nearest == null ? "; " : "; did you mean " + nearest + "? ")
                + route
                + (known.isEmpty() ? " has no parameters" : " has " + String.join(", ", names)));
      }
    }
    if (repeated != null) {
      throw RequestException.badRequest(
          "invalid_query", repeated + " has one value; send a request for each");
    }
    var _ = ValueEncoding.of(this); // a write must not be applied before its response fails
  }

  /** Returns the parameters in the order of their names, except those that are free for clients. */
  public SortedMap<String, String> sorted() {
    SortedMap<String, String> sorted = new TreeMap<>(values);
    sorted.keySet().removeIf(name -> name.startsWith("_"));
    return sorted;
  }

  /** Returns the value, possibly empty, or null if the parameter is missing. */
  public @Nullable String get(String name) {
    return values.get(name);
  }

  /** Returns the value, or an empty text if the parameter is missing. */
  public String text(String name) {
    return values.getOrDefault(name, "");
  }

  /**
   * Returns whether the parameter is {@code true}, in any case, or 1. A missing parameter is false.
   *
   * @throws RequestException 400 {@code invalid_query} for any other text than true, false, 1 and 0
   */
  public boolean flag(String name) {
    String value = text(name).toLowerCase(Locale.ROOT); // Python writes True
    return switch (value) {
      case "true", "1" -> true;
      case "", "false", "0" -> false;
      default -> throw RequestException.badRequest("invalid_query", name + " is true or false");
    };
  }

  /** Returns the key or prefix in a parameter; no bytes if the parameter is missing. */
  public byte[] key(String name) {
    return key(text(name).getBytes(StandardCharsets.UTF_8), name);
  }

  /**
   * Decodes a key as {@link #KEY_ENCODING} says. Base64 names the keys that are not UTF-8, and the
   * keys {@code .} and {@code ..}, which browsers remove from a path.
   *
   * @throws RequestException 400
   */
  public byte[] key(byte[] written, String name) {
    String encoding = get(KEY_ENCODING);
    if (encoding == null) {
      return written;
    }
    if (!encoding.equals("base64url")) {
      throw RequestException.badRequest("invalid_query", "key_encoding is base64url, or left out");
    }
    try {
      return Base64.getUrlDecoder().decode(written);
    } catch (IllegalArgumentException _) {
      throw RequestException.badRequest(
          "invalid_key", name + " is not base64url, which has - and _ instead of + and /");
    }
  }
}
