package io.raftkv.bootstrap.etcd;

import io.raftkv.bootstrap.etcd.flags.GatewayFlags;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Passes each connection on to one member, so that local programs need only one address. It does
 * not end TLS. Thread-safe.
 */
public final class TcpGateway implements Closeable {
  private static final Logger LOG = LogManager.getLogger(TcpGateway.class);
  private static final int CONNECT_MILLIS = 2_000;
  private static final int BACKLOG = 1_024;

  /** The most connections. Each has 32 KiB of buffers, and further ones wait. */
  private static final int CONNECTIONS_MAX = 2_048;

  private final GatewayFlags flags;
  private final ServerSocket listening;
  private final Semaphore room = new Semaphore(CONNECTIONS_MAX);
  private final Map<InetSocketAddress, Long> failedNanos = new ConcurrentHashMap<>();

  public TcpGateway(GatewayFlags flags) throws IOException {
    this.flags = flags;
    listening = new ServerSocket();
    listening.bind(resolved(flags.address()), BACKLOG);
  }

  private static InetSocketAddress resolved(InetSocketAddress address) {
    return new InetSocketAddress(address.getHostString(), address.getPort());
  }

  int port() {
    return listening.getLocalPort();
  }

  /** Accepts connections until the gateway is closed. */
  public void serve() {
    LOG.info("ready to proxy client requests on port {}", port());
    for (int turn = 0; !listening.isClosed(); turn++) {
      room.acquireUninterruptibly();
      try {
        Socket client = listening.accept();
        List<InetSocketAddress> order = order(turn);
        Thread.startVirtualThread(() -> relay(client, order));
      } catch (IOException e) {
        room.release();
        LOG.warn("a connection could not be accepted: {}", e.getMessage());
        LockSupport.parkNanos(Duration.ofMillis(100).toNanos()); // there may be too many open files
      }
    }
  }

  /** Returns the endpoints in turn, and those that have lately failed last. */
  private List<InetSocketAddress> order(int turn) {
    failedNanos.values().removeIf(at -> System.nanoTime() - at > flags.retryDelay().toNanos());
    Set<InetSocketAddress> failed = Set.copyOf(failedNanos.keySet());
    List<InetSocketAddress> order = new ArrayList<>(flags.endpoints());
    Collections.rotate(order, -turn);
    order.sort(Comparator.comparing(failed::contains));
    return order;
  }

  private void relay(Socket client, List<InetSocketAddress> order) {
    try (client;
        Socket member = connect(order)) {
      Thread.startVirtualThread(() -> copy(client, member));
      copy(member, client);
    } catch (IOException e) {
      LOG.debug("a connection has ended", e);
    } finally {
      room.release();
    }
  }

  private Socket connect(List<InetSocketAddress> order) throws IOException {
    for (InetSocketAddress endpoint : order) {
      Socket member = new Socket();
      try {
        member.connect(resolved(endpoint), CONNECT_MILLIS);
        failedNanos.remove(endpoint);
        return member;
      } catch (IOException e) {
        member.close();
        if (failedNanos.put(endpoint, System.nanoTime()) == null) {
          LOG.warn(
              "{}:{} cannot be reached: {}",
              endpoint.getHostString(),
              endpoint.getPort(),
              e.getMessage());
        }
      }
    }
    throw new IOException("no endpoint can be reached");
  }

  /** Copies the bytes of one direction, and passes on their end. */
  private static void copy(Socket from, Socket to) {
    try (Closeable _ = to::shutdownOutput) {
      from.setKeepAlive(true);
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      LOG.debug("a connection has ended", e);
    }
  }

  @Override
  public void close() throws IOException {
    listening.close();
  }
}
