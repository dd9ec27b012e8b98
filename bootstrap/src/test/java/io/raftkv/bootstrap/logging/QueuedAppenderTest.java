package io.raftkv.bootstrap.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.audit.AuditTrail;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;
import org.junit.jupiter.api.Test;

final class QueuedAppenderTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final CompletableFuture<Boolean> isRead = new CompletableFuture<>();
  private final List<String> written = new CopyOnWriteArrayList<>();
  private final AtomicLong nanos = new AtomicLong();
  private final QueuedAppender queue = new QueuedAppender("stdout", this::write, nanos::get);

  private void write(LogEvent event) {
    if (!isRead.join()) {
      throw new IllegalStateException("the disk is full");
    }
    written.add(event.getThreadName() + ": " + event.getMessage().getFormattedMessage());
  }

  private void log(String logger, String text) {
    queue.append(
        Log4jLogEvent.newBuilder()
            .setLoggerName(logger)
            .setLevel(Level.INFO)
            .setMessage(new SimpleMessage(text))
            .build());
  }

  @Test
  void aBlockedOutputHoldsUpNoCallerAndLosesAuditLinesLast() throws InterruptedException {
    queue.start();
    String large = "x".repeat((int) QueuedAppender.BYTES_MAX / 5);
    for (int i = 0; i < 5; i++) {
      log("server", large);
    }
    log(AuditTrail.LOGGER, large + " audited");
    nanos.addAndGet(Duration.ofSeconds(7).toNanos());

    assertEquals(3, queue.dropped(false));
    assertEquals(0, queue.dropped(true));
    assertEquals(Duration.ofSeconds(7), queue.blockedFor());
    assertFalse(queue.drain(Duration.ofMillis(1)));

    isRead.complete(true);
    assertTrue(queue.drain(TIMEOUT));
    assertEquals(4, written.size());
    assertTrue(written.get(0).startsWith(Thread.currentThread().getName() + ": "));
    assertTrue(written.get(2).endsWith("3 lines are missing here, because stdout took none"));
    assertTrue(written.get(3).endsWith(" audited"));
    assertEquals(Duration.ZERO, queue.blockedFor());
  }

  @Test
  void linesThatTheOutputRefusesAreCounted() throws InterruptedException {
    queue.start();
    isRead.complete(false);
    log("server", "one");
    log(AuditTrail.LOGGER, "two");

    assertTrue(queue.drain(TIMEOUT));
    assertEquals(1, queue.dropped(false));
    assertEquals(1, queue.dropped(true));
  }
}
