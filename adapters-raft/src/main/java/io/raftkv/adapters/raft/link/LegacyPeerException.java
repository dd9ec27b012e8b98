package io.raftkv.adapters.raft.link;

import java.io.IOException;

/** Thrown if the other node does not know the framed protocol, because its version is older. */
public final class LegacyPeerException extends IOException {
  private static final long serialVersionUID = 1;

  LegacyPeerException(Throwable cause) {
    super("the node is of a version that speaks gRPC", cause);
  }
}
