package io.raftkv.domain.key;

/** The bytes of a {@link StoredValue} are damaged or gone, or their disk has failed. */
public final class UnreadableValueException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message names the file and the cause, but no part of the value. */
  public UnreadableValueException(String message, Throwable cause) {
    super(message, cause);
  }
}
