package io.raftkv.application.load;

import io.raftkv.domain.key.Key;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key or prefix as an admin sees it: with the tenant's root, and of limited length.
 *
 * @param start the first bytes; null for the empty prefix
 */
public record KeyName(@Nullable Key start, boolean isKey, boolean isTruncated) {
  private static final int BYTES_MAX = 256;
  private static final int FOLDERS_MAX = 3;

  /** Returns the name of a subject below the root. */
  public static KeyName of(@Nullable Key root, Subject subject) {
    int whole = (root == null ? 0 : root.size()) + subject.length();
    ByteBuffer bytes = ByteBuffer.allocate(Math.min(whole, BYTES_MAX + 1));
    if (root != null) {
      bytes.put(root.copyOf(Math.min(root.size(), bytes.remaining())));
    }
    bytes.put(subject.key().copyOf(bytes.remaining()));
    int length = Math.min(whole, BYTES_MAX);
    // A cut within a character would make a text look binary.
    while (length < whole && length > BYTES_MAX - 3 && (bytes.get(length) & 0xC0) == 0x80) {
      length--;
    }
    byte[] start = new byte[length];
    bytes.get(0, start);
    return new KeyName(length == 0 ? null : Key.wrap(start), subject.isKey(), length < whole);
  }

  /** Returns the root, the first folders below it, and this name if it is a prefix. */
  List<KeyName> prefixes(@Nullable Key root) {
    List<KeyName> prefixes = new ArrayList<>();
    byte[] bytes = start == null ? new byte[0] : start.toByteArray();
    int rootBytes = root == null ? 0 : root.size();
    int most = root == null ? FOLDERS_MAX : FOLDERS_MAX + 1;
    for (int end = 1; end <= bytes.length && prefixes.size() < most; end++) {
      if (end == rootBytes || (end > rootBytes + 1 && isSeparator(bytes[end - 1]))) {
        prefixes.add(new KeyName(Key.wrap(Arrays.copyOf(bytes, end)), false, false));
      }
    }
    if (!isKey && !prefixes.contains(this)) {
      prefixes.add(this);
    }
    return prefixes;
  }

  boolean isFolderOf(KeyName other) {
    return start != null
        && other.start != null
        && start.size() < other.start.size()
        && start.sharedPrefixLength(other.start) == start.size()
        && isSeparator(start.asReadOnlyBuffer().get(start.size() - 1));
  }

  private static boolean isSeparator(byte one) {
    return one == '/' || one == ':';
  }
}
