package io.raftkv.adapters.raft.link;

import io.raftkv.application.syntax.PeerSocket;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A blocking connection for one question to a peer port, at which any program may listen. It
 * extends Socket because the JDK offers blocking TLS only on that class, which Unix sockets lack.
 */
public final class ProbeSocket extends Socket {
  private static final int HEAD_BYTES_MAX = 8 << 10;

  private volatile SocketChannel channel;
  private final String host;
  private final int port;
  private final @Nullable String path;

  /** Creates a socket that closes itself after the timeout. */
  public ProbeSocket(String address, Duration timeout) throws IOException {
    int colon = address.lastIndexOf(':');
    path = PeerSocket.pathOf(address);
    host = path == null ? address.substring(0, colon) : "localhost";
    port = Integer.parseInt(address.substring(colon + 1));
    channel = path == null ? SocketChannel.open() : SocketChannel.open(StandardProtocolFamily.UNIX);
    CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
        .execute(this::close);
  }

  /**
   * Connects. Returns false if the peer's machine says that nothing listens, at each of its
   * addresses that is of a kind that this machine has.
   *
   * @param source the address to call from; null if the system chooses
   */
  public boolean open(@Nullable InetAddress source) throws IOException {
    if (path != null) {
      try {
        return !Files.notExists(Path.of(path)) && channel.connect(UnixDomainSocketAddress.of(path));
      } catch (ConnectException refused) {
        return false;
      }
    }
    boolean isRefused = false;
    SocketException unreachable = null;
    for (InetAddress target : InetAddress.getAllByName(host)) {
      renewChannel();
      try {
        boolean fits = source != null && source.getClass().equals(target.getClass());
        channel.bind(new InetSocketAddress(fits ? source : null, 0));
        return channel.connect(new InetSocketAddress(target, port));
      } catch (ConnectException refused) {
        isRefused = true;
      } catch (UnsupportedAddressTypeException _) {
        // This JVM has no IPv6.
      } catch (SocketException noRoute) {
        if (hasKindOf(target)) {
          unreachable = noRoute;
        }
      }
    }
    if (unreachable != null || !isRefused) {
      throw unreachable == null ? new SocketException("no route to " + host) : unreachable;
    }
    return false;
  }

  /** Returns whether this machine has an address from which the target could be called. */
  private static boolean hasKindOf(InetAddress target) throws SocketException {
    return NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .filter(own -> own.getClass().equals(target.getClass()))
        .anyMatch(
            own ->
                target.isLoopbackAddress()
                    || target.isLinkLocalAddress()
                    || !(own.isLoopbackAddress() || own.isLinkLocalAddress()));
  }

  /** A channel whose attempt to connect has failed is closed. */
  private synchronized void renewChannel() throws IOException {
    if (isClosed()) {
      throw new ClosedChannelException();
    }
    if (!channel.isOpen() || channel.getLocalAddress() != null) {
      channel.close();
      channel = SocketChannel.open();
    }
  }

  /** Sends a GET, and returns the head of the response; empty if the response is not HTTP. */
  public String get(String target, @Nullable SSLContext tls) throws IOException {
    Socket socket = secured(tls);
    String request = "GET " + target + " HTTP/1.0\r\nHost: " + host + ":" + port + "\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    StringBuilder head = new StringBuilder();
    while (head.length() < HEAD_BYTES_MAX && head.indexOf("\r\n\r\n") < 0) {
      head.append((char) in.readUnsignedByte());
      if (head.charAt(0) != 'H') {
        return "";
      }
    }
    return head.toString();
  }

  /** Returns whether the peer greets as a node of RaftKV does. */
  public boolean greets(@Nullable SSLContext tls) throws IOException {
    getOutputStream().write(PeerConnection.MAGIC);
    DataInputStream in = new DataInputStream(secured(tls).getInputStream());
    return in.readInt() == Frame.HEAD_BYTES - Integer.BYTES && in.readByte() == Frame.HELLO;
  }

  private Socket secured(@Nullable SSLContext tls) throws IOException {
    return tls == null ? this : tls.getSocketFactory().createSocket(this, host, port, true);
  }

  @Override
  public boolean isConnected() {
    return channel.isConnected();
  }

  @Override
  public InputStream getInputStream() {
    return Channels.newInputStream(channel);
  }

  @Override
  public OutputStream getOutputStream() {
    return Channels.newOutputStream(channel);
  }

  @Override
  public synchronized void close() {
    try (var _ = channel) {
      super.close();
    } catch (IOException _) {
      // The question is over, and nothing was left to send.
    }
  }
}
