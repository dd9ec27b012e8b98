package io.raftkv.operator.store;

/**
 * Thrown if a node refused a request of the operator, or did not respond. The message is for
 * people.
 */
public final class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  /**
   * Creates the exception.
   *
   * @param status the HTTP status; 0 if no node responded
   */
  public StoreException(int status, String message) {
    super(message);
    this.status = status;
  }

  /** Returns whether the same request may soon succeed. */
  public boolean isTransient() {
    return status == 0 || status == 429 || status == 503;
  }

  /** Returns whether the store has rejected the request itself, and will refuse it again. */
  boolean refusesContent() {
    return status == 400 || status == 409 || status == 413;
  }

  StoreException followedBy(String consequence) {
    return new StoreException(status, getMessage() + "; " + consequence);
  }
}
