package io.raftkv.formats;

import java.util.List;
import java.util.Map;

/**
 * The result of reading a configuration file. Values stay as they were typed, except in {@link
 * Format#SPRING} and in YAML with documents for profiles.
 */
public sealed interface ConfigurationFile {
  /**
   * The entries of a sound file, in its order.
   *
   * @param lists the keys that name lists, each with the character before its indexes
   * @param losses sentences on what the file has besides keys and values
   */
  record Read(List<Entry> entries, Map<String, Character> lists, List<String> losses)
      implements ConfigurationFile {}

  /** The first fault of a file. The reason may quote the file. */
  record Refused(int line, String reason) implements ConfigurationFile {}

  /**
   * Reads a file in any format but {@link Format#EXPORT}.
   *
   * @param bytesMax the most memory for the entries, which can be far larger than the file
   */
  static ConfigurationFile read(Format format, byte[] bytes, long bytesMax) {
    Entries entries = new Entries(bytesMax);
    try {
      String text = FileText.of(bytes, format == Format.PROPERTIES);
      switch (format) {
        case PROPERTIES -> PropertiesReader.read(text, entries);
        case ENV -> new EnvReader(text, entries).read();
        case YAML, SPRING -> new YamlReader(entries, format == Format.SPRING).read(text);
        case JSON -> JsonReader.read(text, entries);
        case EXPORT -> throw new IllegalArgumentException("an export is read line by line");
      }
      return entries.finish();
    } catch (BadLine bad) {
      return new Refused(bad.line(), String.valueOf(bad.getMessage()));
    }
  }
}
