package io.raftkv.application.folder;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The folders below a prefix. The folder of a key is its beginning up to and including the first
 * delimiter after the prefix, like a common prefix in S3. Immutable.
 */
public final class Folders {
  private final int prefixBytes;
  private final byte[] delimiter;

  /** Creates the folders. With an empty delimiter, no key has a folder. */
  public Folders(byte[] prefix, String delimiter) {
    this.prefixBytes = prefix.length;
    this.delimiter = delimiter.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the folder of a key below the prefix, or null if it has none. A folder is its own. */
  public @Nullable Key of(Key key) {
    if (delimiter.length == 0) {
      return null;
    }
    byte[] bytes = key.toByteArray();
    for (int end = prefixBytes + delimiter.length; end <= bytes.length; end++) {
      if (Arrays.equals(bytes, end - delimiter.length, end, delimiter, 0, delimiter.length)) {
        return Key.wrap(Arrays.copyOf(bytes, end));
      }
    }
    return null;
  }

  /** Returns the part of the range that a listing reaches after a key and the key's folder. */
  public KeyRange after(Key last, KeyRange range, boolean reverse) {
    Key folder = of(last);
    if (folder == null) {
      return reverse ? range.to(last, false) : range.from(last, false);
    }
    // The folder ends in text, and UTF-8 has no byte 0xFF. So some key comes after the folder.
    return reverse
        ? range.to(folder, false)
        : range.from(Objects.requireNonNull(Key.afterPrefix(folder.toByteArray())), true);
  }
}
