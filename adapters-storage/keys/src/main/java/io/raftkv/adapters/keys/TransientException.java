package io.raftkv.adapters.keys;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A failure of a key service that may end by itself, such as throttling or a lost connection. */
final class TransientException extends IOException {
  private static final long serialVersionUID = 1;

  private TransientException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Returns a failure, which is of this class only if it is transient. */
  static IOException of(boolean isTransient, String message, @Nullable Throwable cause) {
    return isTransient ? new TransientException(message, cause) : new IOException(message, cause);
  }
}
