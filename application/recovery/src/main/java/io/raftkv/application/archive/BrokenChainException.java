package io.raftkv.application.archive;

import java.io.IOException;

/**
 * Thrown when a file of the continuous backup is damaged or missing, so that a retry cannot help.
 */
final class BrokenChainException extends IOException {
  private static final long serialVersionUID = 1;

  BrokenChainException(String message) {
    super(message);
  }
}
