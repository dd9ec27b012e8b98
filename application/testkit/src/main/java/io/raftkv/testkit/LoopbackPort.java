package io.raftkv.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds free loopback ports for tests that must know a port before a server listens there, or while
 * it is down. The ports lie below the range from which systems choose ports for servers and
 * outgoing connections. Otherwise such a connection could take the port of a server that is down.
 * Thread-safe.
 */
public final class LoopbackPort {
  private static final int FIRST = 10_000;
  private static final int LAST = 30_000;

  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(LAST - FIRST));

  private LoopbackPort() {}

  /**
   * Returns a port on which nobody listens, and which no other caller in this process has got.
   *
   * @throws IllegalStateException if no port is left
   */
  public static int next() {
    for (int attempt = FIRST; attempt < LAST; attempt++) {
      int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), LAST - FIRST);
      if (isFree(port)) {
        return port;
      }
    }
    throw new IllegalStateException("no port is free from " + FIRST + " to " + LAST);
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (BindException taken) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
