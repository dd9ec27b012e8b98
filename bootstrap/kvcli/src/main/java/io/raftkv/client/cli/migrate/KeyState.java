package io.raftkv.client.cli.migrate;

import com.google.protobuf.ByteString;
import io.raftkv.client.cli.io.TerminalText;
import org.jspecify.annotations.Nullable;

/**
 * A key in a copy between stores: its value, or its absence.
 *
 * @param value null if the key does not exist
 * @param lease the lease that the key is attached to; 0 for none
 * @param ttlMillis the remaining time to live of the key itself; 0 if it never expires
 */
public record KeyState(ByteString key, @Nullable ByteString value, long lease, long ttlMillis) {
  /** The time to live of a key whose lease has ended. The next change deletes it anyway. */
  private static final long ENDING_MILLIS = 1_000;

  private static final int NAME_BYTES_MAX = 256;

  public static KeyState absent(ByteString key) {
    return new KeyState(key, null, 0, 0);
  }

  /** Returns whether the key may end by itself. */
  public boolean isTemporary() {
    return lease != 0 || ttlMillis != 0;
  }

  /** Returns whether the key is named after its lease, as those of a lock are. */
  public boolean isOfLock() {
    return lease != 0 && key.endsWith(ByteString.copyFromUtf8("/" + Long.toString(lease, 16)));
  }

  /** Returns the key without its lease, which has ended. */
  KeyState ending() {
    return new KeyState(key, value, 0, ENDING_MILLIS);
  }

  /** Returns the size of the key and its value in bytes. */
  public long bytes() {
    return key.size() + (long) valueBytes();
  }

  public int valueBytes() {
    return value == null ? 0 : value.size();
  }

  /** Returns the key as text for messages. A long key is cut off. */
  public String name() {
    String text = key.substring(0, Math.min(key.size(), NAME_BYTES_MAX)).toStringUtf8();
    return TerminalText.printable(text) + (key.size() > NAME_BYTES_MAX ? "…" : "");
  }
}
