package io.raftkv.adapters.raft.link;

import java.io.IOException;

/** Thrown if another node answers the request for a stream with a refusal. */
public final class PeerRefusedException extends IOException {
  private static final long serialVersionUID = 1;

  PeerRefusedException(String address, String why) {
    super("the node at " + address + " refused: " + why);
  }
}
