package io.raftkv.adapters.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.options.PeerObserver;
import io.raftkv.adapters.raft.rpc.PeerUnreachableException;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class PeerCallsTest {
  private static PeerUnreachableException error(CompletableFuture<PeerMessage> response) {
    Throwable cause = assertThrows(CompletionException.class, response::join).getCause();
    return assertInstanceOf(PeerUnreachableException.class, cause);
  }

  @Test
  void onlyTheFirstGroupReportsAFailedProbe() throws IOException {
    String address = "127.0.0.1:" + LoopbackPort.next();
    // A mock would instrument the default methods, and other tests measure their allocations.
    AtomicInteger failures = new AtomicInteger();
    PeerObserver observer =
        new PeerObserver() {
          @Override
          public void failed() {
            failures.incrementAndGet();
          }
        };
    try (PeerPair nodes = new PeerPair()) {
      PeerChannels connections = nodes.connections(null);
      connections.observe(name -> name.equals("n2") ? observer : PeerObserver.NONE);
      for (String group : List.of("", "shard-1")) {
        assertFalse(
            error(new PeerCalls(connections, group).probe("n2", address, new PeerMessage.Ack()))
                .wasSent());
      }
    }
    assertEquals(1, failures.get());
  }

  @Test
  void reasonOfAFailedCallIsOneLine() throws IOException {
    String address = "127.0.0.1:" + LoopbackPort.next();
    try (PeerPair nodes = new PeerPair()) {
      PeerCalls calls = nodes.calls(null);
      PeerUnreachableException refused =
          error(calls.call(address, new PeerMessage.Ack(), Duration.ofSeconds(20)));
      String message = String.valueOf(refused.getMessage());
      assertTrue(message.startsWith("the node at " + address + " gave no answer: "), message);
      assertTrue(message.contains("Connection refused"), message);
      assertEquals(1, message.lines().count(), message);
      assertFalse(refused.wasSent());
      PeerUnreachableException late =
          error(calls.callWhenReady(address, new PeerMessage.Ack(), Duration.ofMillis(300)));
      assertEquals("the node at " + address + " gave no answer: timed out", late.getMessage());
    }
  }
}
