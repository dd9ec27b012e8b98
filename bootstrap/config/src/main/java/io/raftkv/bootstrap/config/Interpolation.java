package io.raftkv.bootstrap.config;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The expansion of variables in one value of a file, in the forms of the shell, Compose and Spring.
 *
 * @param folder the folder of the file, for {@code ${config.dir}}
 * @param where the file and line, for messages
 * @param isSecret whether a reference of an unknown form is refused. Otherwise it stays text
 */
record Interpolation(
    Map<String, String> environment, String folder, String where, boolean isSecret) {
  private static final String FOLDER = "config.dir";
  private static final Pattern BARE = Pattern.compile("\\$([A-Z_][A-Z0-9_]*)");

  /** A dash belongs to the name in Spring's jwt-secret, and begins the default in PORT-80. */
  private static final Pattern REFERENCE =
      Pattern.compile(
          "(?<name>[A-Z_][A-Z0-9_]*+(?:[.-][A-Z]\\w*+)*+(?!\\w)|[A-Za-z_][\\w.-]*+)"
              + "(?:(?<operator>:[-=?+]?|[-=?+])(?<word>.*))?",
          Pattern.DOTALL);

  /** The placeholders of shells, Spring, Kubernetes, templates and Windows. */
  private static final Pattern PLACEHOLDER =
      Pattern.compile(
          "[$#]\\{.*}|\\$\\(.*\\)|\\{\\{.*}}|%[A-Z_][A-Z0-9_]*%|\\$env:\\w+|\\$[a-z]+_[a-z_]+"
              + "|\\{(env|file)[:.].*}|<%.*%>",
          Pattern.DOTALL);

  /** Returns whether the whole text is a placeholder that some program has failed to replace. */
  static boolean isPlaceholder(String text) {
    return PLACEHOLDER.matcher(text.strip()).matches() || BARE.matcher(text.strip()).matches();
  }

  /**
   * Returns the text with all references replaced.
   *
   * @throws ConfigException if a variable is missing, or a secret has an unknown form of reference
   */
  String expand(String text) throws ConfigException {
    Matcher bare = BARE.matcher(text);
    if (bare.matches()) {
      return required(bare.group(1), lookUp(bare.group(1)));
    }
    StringBuilder out = new StringBuilder();
    int done = 0;
    for (int start = text.indexOf("${"); start >= 0; start = text.indexOf("${", done)) {
      int end = endOfReference(text, start);
      if (end < 0) {
        refuseIfSecret(start == 0);
        break;
      }
      out.append(text, done, start).append(replacement(text.substring(start + 2, end)));
      done = end + 1;
    }
    return out.append(text, done, text.length()).toString();
  }

  /** Returns the place of the closing brace, or -1. A default may have further references. */
  private static int endOfReference(String text, int start) {
    int depth = 0;
    for (int at = start; at < text.length(); at++) {
      if (text.startsWith("${", at)) {
        depth++;
      } else if (text.charAt(at) == '}' && --depth == 0) {
        return at;
      }
    }
    return -1;
  }

  private String replacement(String inner) throws ConfigException {
    Matcher reference = REFERENCE.matcher(inner);
    if (!reference.matches()) {
      refuseIfSecret(true);
      return "${" + inner + "}";
    }
    String name = reference.group("name");
    String value = lookUp(name);
    String operator = reference.group("operator");
    if (operator == null) {
      return required(name, value);
    }
    String word = reference.group("word");
    // With a colon, the shell's operators take an empty variable for a missing one.
    String given = operator.length() == 2 && "".equals(value) ? null : value;
    if (operator.endsWith("+")) {
      return given == null ? "" : expand(word);
    }
    if (given == null && operator.endsWith("?")) {
      throw new ConfigException(
          "%s: the variable %s is %s%s"
              .formatted(
                  where,
                  name,
                  value == null ? "not set" : "empty",
                  word.isBlank() ? "" : ": " + word.strip().replaceAll("\\s+", " ")));
    }
    if (given == null && isSecret && operator.equals(":")) { // such as ${env:NAME} or ${file:PATH}
      throw new ConfigException(
          "%s: the variable %s is not set; write ${NAME} for a variable, and ${NAME:-default} for a secret's default"
              .formatted(where, name));
    }
    return given == null ? expand(word) : given;
  }

  /** Finds jwt.secret and jwt-secret as JWT_SECRET too, as Spring does. */
  private @Nullable String lookUp(String name) {
    if (name.equals(FOLDER)) {
      return folder;
    }
    String exact = environment.get(name);
    return exact != null || name.matches("\\w+")
        ? exact
        : environment.get(name.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"));
  }

  private String required(String name, @Nullable String value) throws ConfigException {
    if (value == null) {
      throw new ConfigException(
          "%s: ${%s} is not set in the environment and has no default; set it, or write ${%s:-default}"
              .formatted(where, name, name));
    }
    return value;
  }

  private void refuseIfSecret(boolean looksLikeReference) throws ConfigException {
    if (isSecret && looksLikeReference) {
      throw new ConfigException(
          where
              + ": the secret has a reference of an unknown form; write ${NAME}, ${NAME:-default}"
              + " or ${NAME:?message}");
    }
  }
}
