package io.raftkv.embedded;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The source of free loopback addresses. Their ports lie below the range from which systems choose,
 * so no outgoing connection takes the port of a node that is stopped. Thread-safe.
 */
final class FreePorts {
  private static final String HOST = "127.0.0.1";
  private static final int FIRST = 10_000;
  private static final int COUNT = 20_000;

  /** Begins at random, so that test processes that run at once do not meet. */
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

  private FreePorts() {}

  /** Returns a {@code host:port} on which nobody listens, and which no other caller has got. */
  static String next() throws IOException {
    BindException last = null;
    for (int attempt = 0; attempt < COUNT; attempt++) {
      int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT);
      try (ServerSocket probe = new ServerSocket()) {
        probe.bind(new InetSocketAddress(InetAddress.ofLiteral(HOST), port));
        return HOST + ":" + port;
      } catch (BindException taken) {
        last = taken;
      }
    }
    throw new IOException("no port of " + HOST + " is free", last);
  }
}
