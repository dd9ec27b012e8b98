package io.raftkv.system.network;

import io.raftkv.testkit.LoopbackPort;
import java.util.List;

/** A network with all nodes on loopback, each with its own ports. */
public final class Loopback implements NodeNetwork {
  @Override
  public NodeAddresses addresses() {
    return new NodeAddresses(
        "127.0.0.1", LoopbackPort.next(), LoopbackPort.next(), LoopbackPort.next(), List.of());
  }

  @Override
  public void close() {
    // nothing to remove
  }
}
