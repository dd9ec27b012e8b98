package io.raftkv.application.port;

/** Thrown when bytes are encrypted, and this process cannot get their key. */
public final class MissingKeyException extends UnreadableBytesException {
  private static final long serialVersionUID = 1;

  private final String key;
  private final String advice;

  /**
   * Creates the exception.
   *
   * @param what the encrypted data, as the subject of a sentence
   * @param key the name of the key, and why it cannot be used
   * @param advice what to do
   */
  public MissingKeyException(String what, String key, String advice) {
    super(
        what
            + " is encrypted with "
            + key
            + "; it is not damaged, and nothing was changed: "
            + advice);
    this.key = key;
    this.advice = advice;
  }

  @Override
  public MissingKeyException in(String location) {
    return new MissingKeyException(location, key, advice);
  }
}
