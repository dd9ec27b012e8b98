package io.raftkv.adapters.raft.network;

import io.raftkv.adapters.raft.link.NoGreetingException;
import io.raftkv.adapters.raft.link.PeerConnection;
import io.raftkv.adapters.raft.link.PeerThreads;
import io.raftkv.adapters.raft.options.PeerTls;
import io.raftkv.adapters.raft.rpc.PeerSecurity;
import io.raftkv.application.budget.SharedLimit;
import java.io.IOException;
import java.net.SocketTimeoutException;
import org.jspecify.annotations.Nullable;

/** Finds out how a node would connect to the peers' port of another. It sends no request. */
public final class LinkProbe {
  /** The kinds of link that the other node takes. */
  public enum Link {
    SECURED,
    /** The node refuses this TLS, but takes a plain connection. */
    PLAIN,
    NONE
  }

  private LinkProbe() {}

  /**
   * Calls the node at {@code host:port}. Blocks for some seconds at most.
   *
   * @throws IOException if the node cannot be reached, or stays silent
   */
  public static Link ask(String address, PeerTls tls) throws IOException {
    try {
      greet(address, new PeerSecurity(tls));
      return Link.SECURED;
    } catch (NoGreetingException refused) {
      if (refused.getCause() instanceof SocketTimeoutException silent) {
        throw silent;
      }
    }
    try {
      greet(address, null);
      return Link.PLAIN;
    } catch (NoGreetingException _) {
      return Link.NONE;
    }
  }

  private static void greet(String address, @Nullable PeerSecurity security) throws IOException {
    try (PeerThreads threads = new PeerThreads();
        PeerConnection connection =
            new PeerConnection(address, security, threads, new SharedLimit(1 << 20).newShare())) {
      connection.probe();
    }
  }
}
