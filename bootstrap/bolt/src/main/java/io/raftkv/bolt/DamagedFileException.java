package io.raftkv.bolt;

import java.io.IOException;

/** The file is not one of bbolt, or its content contradicts itself. The message says how. */
public final class DamagedFileException extends IOException {
  private static final long serialVersionUID = 1L;

  public DamagedFileException(String message) {
    super(message);
  }
}
