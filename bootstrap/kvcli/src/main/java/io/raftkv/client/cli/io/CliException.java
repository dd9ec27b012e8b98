package io.raftkv.client.cli.io;

/** The failure of a command, with a message for the user and an exit code. */
public class CliException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The exit code if the server refuses the request, or if the command fails otherwise. */
  public static final int REFUSED = 1;

  /** The exit code for a bad command line, or for a bad file that it names. */
  public static final int USAGE = 2;

  /** The exit code if no server answers. */
  public static final int UNREACHABLE = 3;

  /** The exit code if the credentials do not allow the request. */
  public static final int NOT_AUTHORISED = 4;

  /** The exit code of a dry run with {@code --exit-code} that has found differences. */
  public static final int DIFFERENT = 5;

  private final int exitCode;
  private final String text;

  public CliException(int exitCode, String text) {
    super(text, null, false, false);
    this.exitCode = exitCode;
    this.text = text;
  }

  public int exitCode() {
    return exitCode;
  }

  public String text() {
    return text;
  }
}
