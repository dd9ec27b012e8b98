package io.raftkv.application.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.ReadBarrier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ReadWarmupTest {
  private final List<CompletableFuture<ReadBarrier.Reached>> asked = new ArrayList<>();
  private long now;
  private final ReadGate gate =
      new ReadGate(
          () -> {
            asked.add(new CompletableFuture<>());
            return asked.getLast();
          });
  private final ReadWarmup reads = new ReadWarmup(gate, () -> now);

  /** Makes a read that ends after this time, and returns whether reads are prompt. */
  private boolean read(Duration took, @Nullable Refusal refusal) {
    int before = asked.size();
    reads.tick();
    reads.tick();
    assertEquals(before + 1, asked.size(), "one read at a time");
    now += took.toNanos();
    asked.getLast().complete(new ReadBarrier.Reached(refusal));
    return reads.arePrompt();
  }

  @Test
  void aNodeThatCatchesUpIsNotPromptYet() {
    assertFalse(read(Duration.ofMillis(1), Refusal.NO_LEADER));
    assertFalse(read(Duration.ofSeconds(30), null));
    assertTrue(gate.hasCaughtUp());
    assertFalse(read(Duration.ofSeconds(4), null));
    assertTrue(read(Duration.ofMillis(900), null));
    reads.tick();
    assertEquals(4, asked.size(), "no read is made for nothing");
  }

  @Test
  void aSlowNodeIsBetterThanNone() {
    assertFalse(read(Duration.ofSeconds(5), null));
    assertFalse(read(Duration.ofSeconds(7), null));
    assertFalse(read(Duration.ofSeconds(7), null));
    assertTrue(read(Duration.ofSeconds(7), null));
  }
}
