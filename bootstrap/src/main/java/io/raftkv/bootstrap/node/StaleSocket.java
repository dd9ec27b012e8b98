package io.raftkv.bootstrap.node;

import io.raftkv.application.syntax.PeerSocket;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.config.MemberSettings;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file of a Unix socket that a killed server has left behind. */
final class StaleSocket {
  private static final int TYPE_BITS = 0xF000;
  private static final int SOCKET_TYPE = 0xC000;

  private StaleSocket() {}

  /**
   * Removes the file, if there is one.
   *
   * @throws IOException if the file is no socket, or if a process listens on it
   */
  static void remove(Path path) throws IOException {
    if (!Files.exists(path)) {
      return;
    }
    if (((int) Files.getAttribute(path, "unix:mode") & TYPE_BITS) != SOCKET_TYPE) {
      throw new BindException("cannot listen on " + path + ": the file exists, and is no socket");
    }
    try (SocketChannel _ = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      throw new BindException("cannot listen on " + path + ": another process listens there");
    } catch (ConnectException nobodyListens) {
      Files.delete(path);
    }
  }

  /** Removes the files of the sockets on which the node will listen to its peers. */
  static void removeOfPeers(Configuration configuration) throws IOException {
    for (HostPort address : MemberSettings.listenAddresses(configuration)) {
      String path = PeerSocket.pathOf(address.toString());
      if (path != null) {
        remove(Path.of(path));
      }
    }
  }
}
