package io.raftkv.system.network;

import java.io.IOException;
import java.util.List;

/** The network of a cluster's nodes. A node keeps its addresses while it is down. */
public interface NodeNetwork extends AutoCloseable {
  /**
   * The addresses of a node.
   *
   * @param prefix the words to put before a command so that it runs in the node's network
   */
  record NodeAddresses(String host, int httpPort, int grpcPort, int raftPort, List<String> prefix) {
    public NodeAddresses {
      prefix = List.copyOf(prefix);
    }

    public String httpAddress() {
      return host + ":" + httpPort;
    }

    public String grpcAddress() {
      return host + ":" + grpcPort;
    }

    public String raftAddress() {
      return host + ":" + raftPort;
    }
  }

  /** Returns new addresses, which no other node uses. */
  NodeAddresses addresses() throws IOException;

  @Override
  void close() throws IOException;
}
