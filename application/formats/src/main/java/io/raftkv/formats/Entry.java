package io.raftkv.formats;

/** A key and its value, with the line of the file at which they begin. */
public final class Entry {
  private final int line;
  private final byte[] key;
  private final byte[] value;

  Entry(int line, byte[] key, byte[] value) {
    this.line = line;
    this.key = key;
    this.value = value;
  }

  public int line() {
    return line;
  }

  /** Returns the key's bytes, which the caller must not change. */
  public byte[] key() {
    return key;
  }

  /** Returns the value's bytes, which the caller must not change. */
  public byte[] value() {
    return value;
  }
}
