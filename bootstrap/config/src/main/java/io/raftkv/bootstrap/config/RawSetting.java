package io.raftkv.bootstrap.config;

import java.util.stream.Stream;

/**
 * The unparsed text of a setting, from a flag, a variable or the file.
 *
 * @param name the setting's name as the user wrote it
 * @param origin the file and line, the variable, or the flag
 */
public record RawSetting(Setting<?> setting, String name, String text, String origin) {
  /** The number of characters of a bad value that a message shows. */
  private static final int SHOWN_MAX = 200;

  /** Returns the value, read by the setting's type. */
  Configuration.Assigned assigned() throws ConfigException {
    if (setting.isSecret() && hasPlaceholder()) {
      throw new ConfigException(
          origin
              + ": "
              + name
              + " is a placeholder that nothing has replaced; give the secret itself");
    }
    try {
      return new Configuration.Assigned(text, setting.read(text), origin);
    } catch (SettingType.BadValueException e) {
      // Not even a bad value of a secret is shown. A secret key of age may stand where a public one
      // belongs, and a master key where its source belongs.
      boolean hidden =
          setting.isSecret()
              || setting.equals(EncryptionSettings.KEY)
              || text.contains("SECRET")
              || text.contains("PRIVATE KEY");
      String given = hidden ? "" : ", not \"" + onOneLine(shortened(text)) + "\"";
      throw new ConfigException(origin + ": " + name + " must be " + e.getMessage() + given);
    }
  }

  private boolean hasPlaceholder() {
    return Interpolation.isPlaceholder(text)
        || (setting.type().isList()
            && Stream.of(text.split(",", -1)).anyMatch(Interpolation::isPlaceholder));
  }

  private static String shortened(String text) {
    return text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "...";
  }

  private static String onOneLine(String text) {
    StringBuilder out = new StringBuilder();
    text.codePoints()
        .forEach(
            point -> {
              if (Character.isISOControl(point)) {
                out.append(String.format("\\u%04x", point));
              } else {
                out.appendCodePoint(point);
              }
            });
    return out.toString();
  }
}
