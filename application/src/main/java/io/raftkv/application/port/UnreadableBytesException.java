package io.raftkv.application.port;

/**
 * Thrown when bytes are intact, but this process lacks what it needs to read them. The program must
 * neither skip nor replace such bytes, but stop and report the message, which says what to do.
 */
public abstract class UnreadableBytesException extends MalformedBytesException {
  private static final long serialVersionUID = 1;

  UnreadableBytesException(String message) {
    super(message);
  }

  /** Returns the same exception with the file or entry that contains the bytes. */
  public abstract UnreadableBytesException in(String location);
}
