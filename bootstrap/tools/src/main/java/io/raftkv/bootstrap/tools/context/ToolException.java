package io.raftkv.bootstrap.tools.context;

import io.raftkv.adapters.storage.offline.IoErrors;
import java.io.IOException;

/** The exception of a tool that has failed: a message in one line, and the exit code. */
public final class ToolException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The exit code if data are damaged, unreadable or in use, or another failure. */
  public static final int FAILED = 1;

  /** The exit code of an invalid command line. */
  public static final int USAGE = 2;

  private static final long MIB = 1L << 20;

  private final int exitCode;
  private final String text;

  public ToolException(int exitCode, String text) {
    super(text, null, false, false);
    this.exitCode = exitCode;
    this.text = text;
  }

  /**
   * Returns the exception for output that cannot be written; without a message for a closed pipe.
   */
  public static ToolException ofOutput(IOException error) {
    String why = IoErrors.describe(error);
    return new ToolException(
        FAILED, why.contains("Broken pipe") ? "" : "the output cannot be written: " + why);
  }

  public static ToolException failed(String text) {
    return new ToolException(FAILED, text);
  }

  /** Returns the exception of a tool that has not finished a folder, and can be run again. */
  public static ToolException unfinished(String what, IOException error, String again) {
    return failed(what + ": " + IoErrors.describe(error) + "; mend that and run " + again);
  }

  /** Returns the exception for a heap that is too small for the data. */
  public static ToolException ofMemory(OutOfMemoryError error) {
    return new ToolException(
        FAILED,
        "out of memory ("
            + error.getMessage()
            + "): the heap may grow to "
            + Runtime.getRuntime().maxMemory() / MIB
            + " MiB; run the tool again with as large a heap as the data's server has, such as"
            + " KVTOOL_OPTS=-Xmx8g bin/raftkv or java -Xmx8g -jar raftkv.jar");
  }

  public int exitCode() {
    return exitCode;
  }

  public String text() {
    return text;
  }
}
