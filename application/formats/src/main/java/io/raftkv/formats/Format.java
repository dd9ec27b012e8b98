package io.raftkv.formats;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** The formats of a file to import. */
public enum Format {
  /** The lines of {@code kvcli export}. Their readers need no bound, and are not in this module. */
  EXPORT,
  PROPERTIES,
  ENV,
  YAML,
  /** YAML as Spring Boot reads it: with documents, and with numbers and booleans resolved. */
  SPRING,
  /** An object, an array of keys and values, or the JSON of Consul or etcdctl. */
  JSON;

  /** The number of a file's first bytes that {@link #detect} needs. */
  public static final int HEAD_BYTES = 4_096;

  private static final String FIELD = "\"((key|value)(_base64)?|ttl)\"";
  private static final Pattern EXPORTED_FIELD = Pattern.compile("\\s*\\{[ \\t]*" + FIELD);

  /** Two fields of an export, or a first one that is longer than the head. */
  private static final Pattern EXPORTED_LINE =
      Pattern.compile(
          EXPORTED_FIELD
              + "\\s*:\\s*(\\d+|\"(?:[^\"\\\\]|\\\\.)*+(\"|\\\\?$))\\s*(,\\s*"
              + FIELD
              + "|$)");

  private static final Pattern JSON_START = Pattern.compile("\\s*(\\{|\\[\\s*[{\\]])");

  /** Returns the format with this name, in any case of letters. */
  public static Optional<Format> named(String name) {
    String wanted = name.equalsIgnoreCase("yml") ? "yaml" : name;
    return Arrays.stream(values()).filter(each -> each.name().equalsIgnoreCase(wanted)).findAny();
  }

  /** Returns the format that a file's name and first bytes show. An export may have any name. */
  public static Optional<Format> detect(String fileName, byte[] head) {
    String text = FileText.head(head);
    String name = fileName.toLowerCase(Locale.ROOT);
    if ((name.endsWith(".json") ? EXPORTED_LINE : EXPORTED_FIELD).matcher(text).lookingAt()) {
      return Optional.of(EXPORT);
    }
    return Optional.ofNullable(
        switch (name.substring(name.lastIndexOf('.') + 1)) {
          case "jsonl", "ndjson" -> EXPORT;
          case "properties" -> PROPERTIES;
          case "env" -> ENV;
          case "yaml", "yml" -> YAML;
          case "json" -> JSON;
          default -> {
            if (name.startsWith(".env.")) {
              yield ENV;
            }
            if (text.isBlank()) {
              yield EXPORT;
            }
            yield JSON_START.matcher(text).lookingAt() ? JSON : null;
          }
        });
  }
}
