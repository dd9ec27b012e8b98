package io.raftkv.adapters.raft.link;

import java.io.IOException;

/** Thrown if the other node does not greet. It may be stopping, or refuse this node's TLS. */
public final class NoGreetingException extends IOException {
  private static final long serialVersionUID = 1;

  NoGreetingException(Throwable cause) {
    super("it did not greet: " + cause.getMessage(), cause);
  }
}
