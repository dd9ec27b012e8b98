package io.raftkv.adapters.raft.link;

import java.net.InetAddress;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Creates the TLS engines for connections between nodes. Thread-safe. */
public interface ConnectionSecurity {
  /** Returns the engine for a connection to this node, which checks the node's certificate. */
  SSLEngine toNode(String host, int port);

  /** Returns the engine for a connection of another node, which must show a certificate. */
  SSLEngine fromNode(InetAddress caller);

  /** Returns the address from which this node calls others; null if the system chooses. */
  @Nullable InetAddress source();

  /** Returns whether connections without TLS are allowed, too, in both directions. */
  boolean allowsPlain();

  /** Returns whether nodes prove the cluster's token. No node that speaks gRPC can do that. */
  boolean isByToken();

  /**
   * Notes that either side has refused a handshake. {@code who} names the other side, for the log.
   */
  void handshakeFailed(String who, SSLException why);
}
