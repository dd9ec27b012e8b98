package io.raftkv.bootstrap.config;

import io.raftkv.application.api.admin.Cluster;
import io.raftkv.time.GoDuration;
import java.math.BigInteger;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The type of a setting: how its text is read and its value is written.
 *
 * @param name the name in the help
 * @param reader reads a value from a text
 * @param writer writes a value as text
 */
record SettingType<T>(String name, Reader<T> reader, Function<T, String> writer) {
  static final String AUTO = "auto";
  private static final Pattern SIZE =
      Pattern.compile(
          "(?<whole>\\+?[0-9]+)(?:\\.(?<fraction>[0-9]+))? ?(?:(?<unit>[KMGT])(?<binary>I)?)?B?");

  static final SettingType<Boolean> BOOL =
      new SettingType<>("bool", SettingType::bool, value -> value.toString());
  static final SettingType<String> TEXT = new SettingType<>("string", text -> text, text -> text);
  static final SettingType<String> NODE_ID =
      new SettingType<>("string", SettingType::nodeId, text -> text);
  static final SettingType<String> TOKEN =
      new SettingType<>("string", SettingType::token, text -> text);
  static final SettingType<List<String>> SECRETS =
      new SettingType<>("string,...", SettingType::secrets, list -> String.join(",", list));
  static final SettingType<Path> PATH =
      new SettingType<>("path", SettingType::path, Path::toString);
  static final SettingType<Duration> DURATION =
      new SettingType<>("duration", SettingType::duration, GoDuration::format);
  static final SettingType<Duration> POSITIVE_DURATION =
      new SettingType<>("duration", SettingType::positiveDuration, GoDuration::format);
  static final SettingType<Duration> INTERVAL_OR_NEVER =
      new SettingType<>("duration", SettingType::intervalOrNever, GoDuration::format);
  static final SettingType<String> URL = new SettingType<>("url", SettingType::url, text -> text);
  static final SettingType<List<String>> URLS =
      new SettingType<>("url,...", SettingType::urls, list -> String.join(",", list));
  static final SettingType<Map<String, String>> MEMBERS =
      new SettingType<>("id=host:port,...", SettingType::members, SettingType::membersText);
  static final SettingType<HostPort> ADDRESS =
      new SettingType<>("address", HostPort::parse, HostPort::toString);

  /** Returns whether a value is a list, with commas between its elements. */
  boolean isList() {
    return name.endsWith(",...");
  }

  /** A reader of values, whose exception describes a valid text. */
  @FunctionalInterface
  interface Reader<T> {
    T read(String text) throws BadValueException;
  }

  /** The exception for an invalid text. Its message completes "must be". */
  static final class BadValueException extends Exception {
    private static final long serialVersionUID = 1L;

    BadValueException(String expected) {
      super(expected);
    }
  }

  /** Reads a text by a parser whose IllegalArgumentException completes "must be". */
  static <V> V parsed(String text, Function<String, V> parser) throws BadValueException {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new BadValueException(String.valueOf(e.getMessage()));
    }
  }

  static SettingType<Long> number(String unit, long least, long most) {
    return new SettingType<>(
        unit,
        text -> {
          try {
            long value = Long.parseLong(text);
            if (value >= least && value <= most) {
              return value;
            }
          } catch (NumberFormatException notANumber) {
            // reported below, like a number out of range
          }
          throw new BadValueException("a whole number from " + least + " to " + most);
        },
        value -> value.toString());
  }

  /** Returns the type of a number of bytes, which may have a unit such as MB or MiB. */
  static SettingType<Long> size(long least, long most) {
    return new SettingType<>(
        "bytes",
        text -> {
          BigInteger bytes = bytesOf(text);
          if (bytes == null
              || bytes.compareTo(BigInteger.valueOf(least)) < 0
              || bytes.compareTo(BigInteger.valueOf(most)) > 0) {
            throw new BadValueException(
                "a whole number from " + least + " to " + most + ", or a size such as 4MB or 4MiB");
          }
          return bytes.longValue();
        },
        value -> value.toString());
  }

  /** Drops a fraction of a byte. It avoids BigDecimal, whose first use takes 10 ms. */
  private static @Nullable BigInteger bytesOf(String text) {
    Matcher size = SIZE.matcher(text.toUpperCase(Locale.ROOT));
    if (!size.matches()) {
      return null;
    }
    String fraction = Objects.requireNonNullElse(size.group("fraction"), "");
    BigInteger digits = new BigInteger(size.group("whole") + fraction);
    String unit = size.group("unit");
    if (unit == null) {
      return fraction.isEmpty() ? digits : null;
    }
    BigInteger step = BigInteger.valueOf(size.group("binary") == null ? 1000 : 1024);
    return digits
        .multiply(step.pow(1 + "KMGT".indexOf(unit)))
        .divide(BigInteger.TEN.pow(fraction.length()));
  }

  /** Returns a type that also takes {@code auto}, which it reads as an empty value. */
  SettingType<Optional<T>> orAuto() {
    return new SettingType<>(
        name,
        text -> {
          try {
            return text.equalsIgnoreCase(AUTO) ? Optional.empty() : Optional.of(reader.read(text));
          } catch (BadValueException e) {
            throw new BadValueException(e.getMessage() + ", or " + AUTO);
          }
        },
        value -> value.map(writer).orElse(AUTO));
  }

  /** Returns the type of a list of such values; an empty text means none. */
  SettingType<List<T>> list() {
    return new SettingType<>(
        name + ",...",
        text -> {
          List<T> values = new ArrayList<>();
          for (String element : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            if (element.isBlank()) {
              throw new BadValueException("a list without empty elements");
            }
            values.add(reader.read(element.strip()));
          }
          return List.copyOf(values);
        },
        values -> values.stream().map(writer).collect(Collectors.joining(",")));
  }

  static SettingType<String> oneOf(String... choices) {
    return new SettingType<>(
        String.join("|", choices),
        text -> {
          String lower = text.toLowerCase(Locale.ROOT);
          if (List.of(choices).contains(lower)) {
            return lower;
          }
          throw new BadValueException("one of " + String.join(", ", choices));
        },
        text -> text);
  }

  private static Boolean bool(String text) throws BadValueException {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new BadValueException("true or false");
    };
  }

  private static String nodeId(String text) throws BadValueException {
    if (!Cluster.isNodeId(text)) {
      throw new BadValueException("1 to 64 letters, digits, dots, dashes or underscores");
    }
    return text;
  }

  /** Reads a text that an HTTP header can carry unchanged; an empty text means none. */
  private static String token(String text) throws BadValueException {
    if (!text.equals(text.strip()) || text.chars().anyMatch(Character::isISOControl)) {
      throw new BadValueException("without control characters, and without blanks at its ends");
    }
    return text;
  }

  /** Reads a list of secrets; an empty text means none. */
  private static List<String> secrets(String text) throws BadValueException {
    List<String> secrets = new ArrayList<>();
    for (String secret : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      if (secret.isBlank()) {
        throw new BadValueException("a secret, or several with commas between, none of them empty");
      }
      secrets.add(secret.strip());
    }
    return List.copyOf(secrets);
  }

  /**
   * Reads a path. An empty text is refused: it usually comes from a variable that is not set, and
   * would mean the working folder.
   */
  private static Path path(String text) throws BadValueException {
    if (text.isBlank()) {
      throw new BadValueException("a path");
    }
    try {
      return Path.of(text);
    } catch (InvalidPathException e) {
      throw new BadValueException(
          text.indexOf('\0') >= 0
              ? "a path without NUL characters"
              : "a path that the locale can express (set LC_ALL=C.UTF-8)");
    }
  }

  /** Reads a list of URLs; an empty text means none. */
  private static List<String> urls(String text) throws BadValueException {
    List<String> urls = new ArrayList<>();
    for (String url : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      if (url.isBlank()) {
        throw new BadValueException("a URL, or several with commas between, none of them empty");
      }
      urls.add(PeerUrl.isValid(url.strip()) ? url.strip() : url(url.strip()));
    }
    return List.copyOf(urls);
  }

  /** Reads a URL; an empty text means none. */
  private static String url(String text) throws BadValueException {
    try {
      URI uri = new URI(text);
      boolean web = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
      if (text.isEmpty() || (web && uri.getHost() != null)) {
        return text;
      }
    } catch (URISyntaxException notOne) {
      // reported below
    }
    throw new BadValueException("a URL such as http://host:8080");
  }

  /** Reads a list of members; an empty text means none. */
  private static Map<String, String> members(String text) throws BadValueException {
    Map<String, String> members = new LinkedHashMap<>();
    for (String member : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      int equals = member.indexOf('=');
      if (equals < 0) {
        throw new BadValueException("id=host:port, and more of them behind commas");
      }
      String nodeId = nodeId(member.substring(0, equals).strip());
      HostPort address = HostPort.parse(member.substring(equals + 1).strip());
      if (address.isEveryInterface() || address.port() == 0) {
        throw new BadValueException("an address for " + nodeId + " that the others can call");
      }
      if (members.put(nodeId, address.toString()) != null) {
        throw new BadValueException("a list that names " + nodeId + " once");
      }
      if (members.values().stream().distinct().count() < members.size()) {
        throw new BadValueException("a list that names " + address + " once");
      }
    }
    return Collections.unmodifiableMap(members);
  }

  private static String membersText(Map<String, String> members) {
    return members.entrySet().stream()
        .map(member -> member.getKey() + "=" + member.getValue())
        .collect(Collectors.joining(","));
  }

  private static Duration duration(String text) throws BadValueException {
    return GoDuration.parse(text)
        .filter(value -> !value.isNegative())
        .orElseThrow(
            () -> new BadValueException("a duration that is not negative, such as 10s or 1.5h"));
  }

  private static Duration intervalOrNever(String text) throws BadValueException {
    return GoDuration.parse(text)
        .filter(value -> value.isZero() || value.toSeconds() > 0)
        .orElseThrow(() -> new BadValueException("a duration of at least 1s, or 0 for never"));
  }

  private static Duration positiveDuration(String text) throws BadValueException {
    return GoDuration.parse(text)
        .filter(value -> value.toMillis() > 0 && value.toMillis() <= Integer.MAX_VALUE)
        .orElseThrow(
            () -> new BadValueException("a duration from 1ms to 24 days, such as 10s or 1m30s"));
  }
}
