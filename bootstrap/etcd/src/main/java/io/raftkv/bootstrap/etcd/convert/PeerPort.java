package io.raftkv.bootstrap.etcd.convert;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** The state of a member's port for peers, as this machine finds it. */
enum PeerPort {
  OPEN,
  /** The member's machine says that nothing listens there. */
  CLOSED,
  /** The port cannot be reached from here, which proves nothing. */
  UNKNOWN;

  private static final int TIMEOUT_MILLIS = 2_000;

  /**
   * Connects to {@code host:port}, and sends nothing.
   *
   * @param isLocal whether etcd runs on this machine, so that a loopback address means the same
   *     here
   */
  static PeerPort at(String address, boolean isLocal) {
    int colon = address.lastIndexOf(':');
    try (Socket socket = new Socket()) {
      InetSocketAddress target =
          new InetSocketAddress(
              address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
      if (target.isUnresolved() || (target.getAddress().isLoopbackAddress() && !isLocal)) {
        return UNKNOWN;
      }
      socket.connect(target, TIMEOUT_MILLIS);
      return OPEN;
    } catch (ConnectException refused) {
      return CLOSED;
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
      return UNKNOWN;
    }
  }
}
