package io.raftkv.formats;

import io.raftkv.formats.ConfigurationWriter.Refused;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The keys of a folder for a configuration file, which is written once all are known. */
public final class ConfigurationExport {
  /** The memory of a key besides its name and value. */
  private static final int KEY_BYTES = 100;

  private final String prefix;
  private final long bytesMax;
  private final SortedMap<String, byte[]> keys = new TreeMap<>();
  private long bytes;

  /** Creates an export whose keys take at most so much memory, and lose their prefix. */
  public ConfigurationExport(String prefix, long bytesMax) {
    this.prefix = prefix;
    this.bytesMax = bytesMax;
  }

  /**
   * Adds a key. Returns why the file cannot hold it, or null.
   *
   * @param isText whether the key's bytes are UTF-8
   * @param isTemporary whether the key has a time to live or a lease
   */
  public @Nullable Refused add(String key, boolean isText, byte[] value, boolean isTemporary) {
    bytes += (long) KEY_BYTES + key.length() + value.length;
    if (!isText) {
      return new Refused(key, "is no text");
    }
    if (isTemporary) {
      return new Refused(key, "will expire, and an import of this file would make it permanent");
    }
    if (bytes > bytesMax) {
      return new Refused(key, "is beyond the first " + (bytesMax >> 20) + " MiB");
    }
    keys.put(key.substring(prefix.length()), value);
    return null;
  }

  /** Returns the file. A refusal names the whole key. */
  public ConfigurationWriter.Result finish(Format format) {
    ConfigurationWriter.Result result = ConfigurationWriter.write(format, keys);
    return result instanceof Refused(String key, String reason)
        ? new Refused(prefix + key, reason)
        : result;
  }
}
