package io.raftkv.application.port;

/** Thrown when bytes have a format that only a later version of RaftKV knows. */
public final class NewerFormatException extends UnreadableBytesException {
  private static final long serialVersionUID = 1;

  private final int format;
  private final int newest;

  /**
   * Creates the exception. Its message says what was found, and what to do.
   *
   * @param what the data in that format, as the subject of a sentence
   * @param format the format number in the bytes
   * @param newest the newest format of such data that this version knows
   */
  public NewerFormatException(String what, int format, int newest) {
    super(
        what
            + " was written by a newer RaftKV (format "
            + format
            + ", and this one knows formats up to "
            + newest
            + "); it is not damaged, and nothing was changed: use that version, or a newer one");
    this.format = format;
    this.newest = newest;
  }

  @Override
  public NewerFormatException in(String location) {
    return new NewerFormatException(location, format, newest);
  }
}
