package io.raftkv.domain.key;

/** The bytes of a {@link StoredValue} are damaged or gone, or their disk has failed. */
public class UnreadableValueException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean isPassing;

  /** Creates an exception whose message names the file and the cause, but no part of the value. */
  public UnreadableValueException(String message, Throwable cause) {
    this(message, cause, false);
  }

  public UnreadableValueException(String message, Throwable cause, boolean isPassing) {
    super(message, cause);
    this.isPassing = isPassing;
  }

  /** Returns whether the process lacks a resource, which says nothing about the value. */
  public boolean isPassing() {
    return isPassing;
  }
}
