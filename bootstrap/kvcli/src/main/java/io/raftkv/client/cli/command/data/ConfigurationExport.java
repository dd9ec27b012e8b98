package io.raftkv.client.cli.command.data;

import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Counts;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.formats.ConfigurationWriter;
import io.raftkv.formats.Format;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The keys of an export as YAML, JSON or properties, which are written only once all are known. */
final class ConfigurationExport {
  /** The largest export, which is also the largest import. */
  private static final int BYTES_MAX = 64 << 20;

  /** The memory of a key besides its name and value. */
  private static final int KEY_BYTES = 100;

  private final Format format;
  private final String prefix;
  private final SortedMap<String, byte[]> keys = new TreeMap<>();
  private long bytes;
  private long temporary;

  ConfigurationExport(Format format, String prefix) {
    this.format = format;
    this.prefix = prefix;
  }

  void add(String key, boolean isText, byte[] value, boolean isTemporary) {
    if (!isText) {
      throw refusal(key, "is no text");
    }
    bytes += (long) KEY_BYTES + key.length() + value.length;
    if (bytes > BYTES_MAX) {
      throw refusal(key, "is beyond the first " + (BYTES_MAX >> 20) + " MiB");
    }
    keys.put(key.substring(prefix.length()), value);
    temporary += isTemporary ? 1 : 0;
  }

  /** Returns the file, and passes on a warning about what it cannot keep. */
  byte[] finish(Consumer<String> hint) {
    return switch (ConfigurationWriter.write(format, keys)) {
      case ConfigurationWriter.Refused(String key, String reason) ->
          throw refusal(prefix + key, reason);
      case ConfigurationWriter.Written(String text) -> {
        if (temporary > 0) {
          hint.accept(
              "Warning: the file does not keep the time to live or the lease of "
                  + Counts.keys(temporary));
        }
        yield text.getBytes(StandardCharsets.UTF_8);
      }
    };
  }

  private static CliException refusal(String key, String reason) {
    return new CliException(
        CliException.REFUSED,
        "the key "
            + TerminalText.printable(key)
            + " "
            + reason
            + "; --format export holds all keys; nothing was exported");
  }
}
