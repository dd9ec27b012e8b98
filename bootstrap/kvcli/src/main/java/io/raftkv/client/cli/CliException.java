package io.raftkv.client.cli;

/** The failure of a command, with a message for the user and an exit code. */
class CliException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The exit code if the server refuses the request, or if the command fails otherwise. */
  static final int REFUSED = 1;

  /** The exit code for a bad command line, or for a bad file that it names. */
  static final int USAGE = 2;

  /** The exit code if no server answers. */
  static final int UNREACHABLE = 3;

  /** The exit code if the credentials do not allow the request. */
  static final int NOT_AUTHORISED = 4;

  private final int exitCode;
  private final String text;

  CliException(int exitCode, String text) {
    super(text, null, false, false);
    this.exitCode = exitCode;
    this.text = text;
  }

  int exitCode() {
    return exitCode;
  }

  String text() {
    return text;
  }
}
