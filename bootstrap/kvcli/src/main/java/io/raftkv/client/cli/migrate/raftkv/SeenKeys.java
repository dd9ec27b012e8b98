package io.raftkv.client.cli.migrate.raftkv;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * A compact set of the keys that an import has seen. It keeps 128 bits of each key's SHA-256, so
 * ten million keys take 512 MiB at most, whatever their length. Not thread-safe.
 */
public final class SeenKeys {
  private static final int FIRST_SLOTS = 1 << 10;

  private final MessageDigest hash = sha256();

  /** Two numbers for each slot. An empty slot has two zeros. */
  private long[] slots = new long[2 * FIRST_SLOTS];

  private int count;

  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("each Java has SHA-256", e);
    }
  }

  /** Adds the key, and returns whether it is new. */
  public boolean add(ByteString key) {
    ByteBuffer digest = digest(key);
    if (!insert(slots, digest.getLong(), digest.getLong())) {
      return false;
    }
    count++;
    if (count > slots.length / 4) { // half of the slots
      grow();
    }
    return true;
  }

  boolean contains(ByteString key) {
    ByteBuffer digest = digest(key);
    int at = slotOf(slots, digest.getLong(), digest.getLong());
    return slots[at] != 0 || slots[at + 1] != 0;
  }

  private ByteBuffer digest(ByteString key) {
    key.asReadOnlyByteBufferList().forEach(hash::update);
    return ByteBuffer.wrap(hash.digest());
  }

  private static boolean insert(long[] slots, long one, long two) {
    int at = slotOf(slots, one, two);
    boolean isNew = slots[at] == 0 && slots[at + 1] == 0;
    slots[at] = one;
    slots[at + 1] = two;
    return isNew;
  }

  /** Returns the index of the slot that has the two numbers, or of the empty one for them. */
  private static int slotOf(long[] slots, long one, long two) {
    int mask = slots.length / 2 - 1;
    for (int slot = (int) one & mask; ; slot = (slot + 1) & mask) {
      long first = slots[2 * slot];
      long second = slots[2 * slot + 1];
      if ((first == one && second == two) || (first == 0 && second == 0)) {
        return 2 * slot;
      }
    }
  }

  private void grow() {
    long[] larger = new long[Math.multiplyExact(slots.length, 2)];
    for (int i = 0; i < slots.length; i += 2) {
      if (slots[i] != 0 || slots[i + 1] != 0) {
        var _ = insert(larger, slots[i], slots[i + 1]);
      }
    }
    slots = larger;
  }
}
