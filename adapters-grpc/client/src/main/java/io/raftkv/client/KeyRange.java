package io.raftkv.client;

import java.util.Arrays;

/** A range of keys, in the order of their bytes. Immutable. */
public sealed interface KeyRange {
  /** A single key. */
  record Single(ByteSequence key) implements KeyRange {
    @Override
    public ByteSequence start() {
      return key;
    }

    @Override
    public ByteSequence end() {
      return key.concat(ByteSequence.of((byte) 0));
    }
  }

  /** All keys with a prefix. An empty prefix means every key. */
  record Prefix(ByteSequence prefix) implements KeyRange {
    @Override
    public ByteSequence start() {
      return prefix;
    }

    @Override
    public ByteSequence end() {
      byte[] bytes = prefix.toByteArray();
      for (int i = bytes.length - 1; i >= 0; i--) {
        if (bytes[i] != -1) {
          bytes[i]++;
          return ByteSequence.wrap(Arrays.copyOf(bytes, i + 1));
        }
      }
      return ByteSequence.EMPTY;
    }
  }

  /**
   * All keys between two bounds.
   *
   * @param start the first key of the range; empty means from the beginning
   * @param end the first key after the range; empty means to the end
   */
  record Interval(ByteSequence start, ByteSequence end) implements KeyRange {}

  /** Returns the first key that the range can contain. */
  ByteSequence start();

  /** Returns the first key after the range; empty if the range reaches to the end. */
  ByteSequence end();

  /** Returns whether the range contains the key. */
  default boolean contains(ByteSequence key) {
    return start().compareTo(key) <= 0 && (end().isEmpty() || key.compareTo(end()) < 0);
  }

  /** Returns the range of all keys. */
  static KeyRange all() {
    return new Prefix(ByteSequence.EMPTY);
  }

  /** Returns the range of a single key. */
  static KeyRange key(String key) {
    return key(ByteSequence.utf8(key));
  }

  /** Returns the range of a single key. */
  static KeyRange key(ByteSequence key) {
    return new Single(key);
  }

  /** Returns the range of all keys with this prefix. */
  static KeyRange prefix(String prefix) {
    return prefix(ByteSequence.utf8(prefix));
  }

  /** Returns the range of all keys with this prefix. */
  static KeyRange prefix(ByteSequence prefix) {
    return new Prefix(prefix);
  }

  /** Returns the range from a key, inclusive, to the end. */
  static KeyRange from(ByteSequence start) {
    return new Interval(start, ByteSequence.EMPTY);
  }

  /** Returns the range from {@code start}, inclusive, to {@code end}, exclusive. */
  static KeyRange between(ByteSequence start, ByteSequence end) {
    return new Interval(start, end);
  }
}
