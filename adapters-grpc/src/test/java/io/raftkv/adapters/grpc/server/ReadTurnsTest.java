package io.raftkv.adapters.grpc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class ReadTurnsTest {

  private long now;

  private int readsInATurn(long nanosEach) {
    var handle = new ReadTurns(() -> now).newHandle();
    handle.reset(new EmbeddedChannel().config());
    int reads = 0;
    do {
      handle.attemptedBytesRead(handle.guess());
      handle.lastBytesRead(handle.attemptedBytesRead());
      handle.incMessagesRead(1);
      now += nanosEach;
      reads++;
    } while (handle.continueReading(() -> true));
    return reads;
  }

  @Test
  void aConnectionWithCostlyBytesGivesWaySooner() {
    assertEquals(1, readsInATurn(ReadTurns.TURN_NANOS));
    assertEquals(50, readsInATurn(ReadTurns.TURN_NANOS / 50));
  }
}
