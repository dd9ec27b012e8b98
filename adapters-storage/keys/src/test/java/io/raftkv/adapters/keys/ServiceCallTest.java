package io.raftkv.adapters.keys;

import static io.raftkv.adapters.keys.Examples.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ServiceCallTest {
  private static final SourceAddress SOURCE = SourceAddress.parse("aws-kms:alias/raftkv");

  @Test
  void endsACallAtTheDeadline() throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(1);
    Callable<String> endless =
        () -> {
          try {
            return new CompletableFuture<String>().get();
          } finally {
            ended.countDown();
          }
        };
    assertEquals(
        "aws-kms:alias/raftkv: no answer within 1 s",
        failure(() -> ServiceCall.run(SOURCE, Duration.ofSeconds(1), endless)));
    assertTrue(ended.await(30, TimeUnit.SECONDS));
  }

  @Test
  void shortensAMessageToOneLine() {
    Callable<String> wordy =
        () -> {
          throw new IOException("one\r\n\ttwo\0" + "x".repeat(5000));
        };
    String message = failure(() -> ServiceCall.run(SOURCE, ServiceCall.DEADLINE, wordy));
    assertTrue(message.matches("aws-kms:alias/raftkv: one two x{500,600}\\.\\.\\."), message);
  }
}
