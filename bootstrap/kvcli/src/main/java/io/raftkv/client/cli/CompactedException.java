package io.raftkv.client.cli;

/** The failure of a watch whose next changes the server no longer has. */
final class CompactedException extends CliException {
  private static final long serialVersionUID = 1L;

  CompactedException(String text) {
    super(REFUSED, text);
  }
}
