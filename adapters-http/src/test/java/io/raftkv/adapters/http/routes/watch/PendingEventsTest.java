package io.raftkv.adapters.http.routes.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.http.routes.watch.PendingEvents.Sent;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class PendingEventsTest {
  private static final int ROUNDS = 20_000;

  private final PendingEvents pending = new PendingEvents();

  /** A connection that takes a limited number of bytes until the test gives it new room. */
  private static final class Client implements PendingEvents.Client {
    private int room;
    private int taken;

    Client(int room) {
      this.room = room;
    }

    @Override
    public int take(ByteBuffer source) {
      int count = Math.min(room, source.remaining());
      source.position(source.position() + count);
      room -= count;
      taken += count;
      return count;
    }
  }

  @Test
  void waitingWatchIsRememberedWhileEventsAreSentInParts() throws Exception {
    Client client = new Client(60_000);
    assertTrue(pending.hasRoom());
    pending.add(new byte[100_000]);
    assertFalse(pending.hasRoom());
    assertEquals(Sent.PART, pending.sendTo(client));
    client.room = 40_000; // nearly everything has been sent when the second part begins
    assertEquals(Sent.ALL, pending.sendTo(client));
    assertTrue(pending.awaitsRoom());
    assertFalse(pending.awaitsRoom(), "it is woken once");
    assertTrue(pending.hasRoom());
  }

  @Test
  void endComesAfterAllEvents() throws Exception {
    Client client = new Client(10);
    pending.add(new byte[15]);
    pending.end();
    assertEquals(Sent.PART, pending.sendTo(client));
    client.room = 10;
    assertEquals(Sent.LAST, pending.sendTo(client));
    assertEquals(15, client.taken);
  }

  /** The last event and the end are added while another thread is sending. */
  @Test
  void endNeverOvertakesTheLastEvent() throws Exception {
    for (int i = 0; i < ROUNDS; i++) {
      PendingEvents events = new PendingEvents();
      CompletableFuture<Void> added =
          CompletableFuture.runAsync(
              () -> {
                events.add(new byte[7]);
                events.end();
              });
      Client client = new Client(10);
      Sent sent = events.sendTo(client);
      while (sent != Sent.LAST) {
        sent = events.sendTo(client);
      }
      assertEquals(7, client.taken);
      added.join();
    }
  }
}
