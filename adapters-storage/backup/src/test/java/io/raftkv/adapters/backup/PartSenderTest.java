package io.raftkv.adapters.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;

final class PartSenderTest {
  private static final int BYTES = 150;

  private final AtomicInteger attempts = new AtomicInteger();
  private final PartBuffer part = new PartBuffer();

  PartSenderTest() throws IOException {
    part.add(new byte[BYTES], 0, BYTES);
  }

  /** Reads like a link that takes this time for each byte. */
  private int readSlowly(RequestBody body, Duration each) {
    attempts.incrementAndGet();
    int count = 0;
    try (InputStream in = body.contentStreamProvider().newStream()) {
      while (in.read(new byte[1], 0, 1) > 0) {
        count++;
        LockSupport.parkNanos(each.toNanos());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return count;
  }

  @Test
  void aSlowUploadMayTakeSeveralTimeouts() {
    int sent =
        new PartSender(part, Duration.ofSeconds(1))
            .send(body -> readSlowly(body, Duration.ofMillis(15)));

    assertEquals(BYTES, sent);
    assertEquals(1, attempts.get());
  }

  @Test
  void anUploadThatAlwaysStallsFails() {
    PartSender sender = new PartSender(part, Duration.ofMillis(10));

    var failure =
        assertThrows(
            SdkClientException.class,
            () -> sender.send(body -> readSlowly(body, Duration.ofHours(1))));

    assertEquals("the upload has stalled 3 times", failure.getMessage());
  }
}
