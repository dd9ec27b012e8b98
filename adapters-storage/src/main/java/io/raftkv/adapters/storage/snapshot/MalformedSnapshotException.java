package io.raftkv.adapters.storage.snapshot;

import io.raftkv.application.port.MalformedBytesException;

/** Thrown when bytes are not a whole, undamaged snapshot. */
public final class MalformedSnapshotException extends MalformedBytesException {
  private static final long serialVersionUID = 1L;

  private final String what;
  private final long offset;

  /** Creates the exception with a description of the damage and its offset in the file. */
  MalformedSnapshotException(String what, long offset) {
    super("at offset " + offset + ": " + what);
    this.what = what;
    this.offset = offset;
  }

  /** Returns the description of the damage, without the offset. */
  public String what() {
    return what;
  }

  /** Returns the offset of the damaged block, or of the part that contradicts the others. */
  public long offset() {
    return offset;
  }
}
