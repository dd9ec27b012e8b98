package io.raftkv.domain.history;

import io.raftkv.domain.key.UnreadableValueException;

/** A block or an index page of the history cannot be read. */
public final class DamagedHistoryException extends UnreadableValueException {
  private static final long serialVersionUID = 1L;

  private final long firstRevision;
  private final long lastRevision;

  DamagedHistoryException(long firstRevision, long lastRevision, UnreadableValueException cause) {
    super(
        "the history of the revisions "
            + firstRevision
            + " to "
            + lastRevision
            + " is damaged: "
            + cause.getMessage(),
        cause,
        cause.isPassing());
    this.firstRevision = firstRevision;
    this.lastRevision = lastRevision;
  }

  public long firstRevision() {
    return firstRevision;
  }

  public long lastRevision() {
    return lastRevision;
  }
}
