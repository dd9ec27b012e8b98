package io.raftkv.bootstrap.config;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The expansion of {@code ${VAR}}, {@code ${VAR:-default}} and {@code ${config.dir}} in the values
 * of a file.
 */
final class Interpolation {
  private static final String FOLDER = "${config.dir}";
  private static final Pattern REFERENCE =
      Pattern.compile(
          "\\$\\{(?<name>[A-Za-z_][A-Za-z0-9_]*)(?<alternative>:-(?<text>(?:"
              + Pattern.quote(FOLDER)
              + "|[^}])*+))?}");

  private Interpolation() {}

  /**
   * Returns the text with all references replaced. As in a shell, the default also replaces a
   * variable that is empty.
   *
   * @param folder the folder of the file
   * @throws ConfigException if a variable is not set and has no default
   */
  static String expand(String text, Map<String, String> environment, String folder, String where)
      throws ConfigException {
    Matcher matcher = REFERENCE.matcher(text);
    StringBuilder out = new StringBuilder();
    int end = 0;
    while (matcher.find()) {
      String name = matcher.group("name");
      String value = environment.get(name);
      if (matcher.group("alternative") != null && (value == null || value.isEmpty())) {
        value = matcher.group("text").replace(FOLDER, folder);
      }
      if (value == null) {
        throw new ConfigException(
            where
                + ": ${"
                + name
                + "} is not set in the environment and has no default;"
                + " set it, or write ${"
                + name
                + ":-default}");
      }
      out.append(text.substring(end, matcher.start()).replace(FOLDER, folder)).append(value);
      end = matcher.end();
    }
    return out.append(text.substring(end).replace(FOLDER, folder)).toString();
  }
}
