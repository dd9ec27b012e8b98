package io.raftkv.application.port;

/** Thrown when bytes are damaged, or were written by another version. */
public class MalformedBytesException extends Exception {
  private static final long serialVersionUID = 1;

  public MalformedBytesException(String message) {
    super(message);
  }
}
