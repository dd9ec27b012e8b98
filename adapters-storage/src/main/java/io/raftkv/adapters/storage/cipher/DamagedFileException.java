package io.raftkv.adapters.storage.cipher;

import java.io.IOException;

/** Thrown by a stream when its encrypted file was changed or cut short. */
public final class DamagedFileException extends IOException {
  private static final long serialVersionUID = 1;

  private final String what;
  private final long offset;

  DamagedFileException(String what, long offset) {
    super("at offset " + offset + ": " + what);
    this.what = what;
    this.offset = offset;
  }

  /** Returns the description of the damage, without the offset. */
  public String what() {
    return what;
  }

  /** Returns the offset of the damaged part in the encrypted file. */
  public long offset() {
    return offset;
  }
}
