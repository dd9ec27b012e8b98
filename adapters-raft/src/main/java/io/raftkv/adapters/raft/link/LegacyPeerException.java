package io.raftkv.adapters.raft.link;

import java.io.IOException;

/** Thrown if the other node does not greet. Its version may be too old for the framed protocol. */
public final class LegacyPeerException extends IOException {
  private static final long serialVersionUID = 1;

  LegacyPeerException(Throwable cause) {
    super("it did not greet: " + cause.getMessage(), cause);
  }
}
