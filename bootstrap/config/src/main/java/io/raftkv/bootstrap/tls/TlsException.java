package io.raftkv.bootstrap.tls;

import java.nio.file.Path;

/** The exception for an invalid TLS file. Its message, in one line, is for the operator. */
public final class TlsException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  TlsException(String setting, Path file, String what) {
    super(setting + " " + file.toAbsolutePath() + ": " + what, null, false, false);
  }
}
