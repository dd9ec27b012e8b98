package io.raftkv.trust;

/**
 * The exception for an invalid TLS file. Its message, in one line, names the file and the cause.
 */
public final class TlsException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public TlsException(String setting, String file, String what) {
    super(setting + " " + file + ": " + what, null, false, false);
  }
}
