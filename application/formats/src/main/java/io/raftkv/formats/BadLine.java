package io.raftkv.formats;

/** Ends the reading of a file at its first fault. The message says why. */
final class BadLine extends Exception {
  private static final long serialVersionUID = 1L;

  private final int line;

  BadLine(int line, String reason) {
    super(reason, null, false, false);
    this.line = line;
  }

  int line() {
    return line;
  }
}
