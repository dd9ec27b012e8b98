package io.raftkv.testkit;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class LoopbackPortTest {
  @Test
  void neverReturnsAPortTwice() {
    Set<Integer> given = new HashSet<>();
    for (int i = 0; i < 2_000; i++) {
      int port = LoopbackPort.next();
      assertTrue(given.add(port), () -> port + " was given before");
    }
  }

  @Test
  void skipsPortsInUse() throws IOException {
    int next = LoopbackPort.next() + 1;
    try (ServerSocket taken = new ServerSocket()) {
      try {
        taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), next));
      } catch (BindException byAnother) {
        // another program listens there, which serves the test as well
      }
      assertNotEquals(next, LoopbackPort.next());
    }
  }
}
