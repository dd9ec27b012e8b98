package io.raftkv.adapters.raft.link;

import java.io.IOException;

/** Thrown if a request over a {@link PeerConnection} gets no response. */
public final class PeerConnectionException extends IOException {
  private static final long serialVersionUID = 1;

  private final boolean sent;

  /**
   * Creates an exception with the reason.
   *
   * @param sent whether the other node may have received the request
   */
  PeerConnectionException(String why, boolean sent, Throwable cause) {
    super(why, cause);
    this.sent = sent;
  }

  /** Returns whether the other node may have received the request. */
  public boolean wasSent() {
    return sent;
  }
}
