package io.raftkv.bootstrap.debug;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.options.DebugFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeReportTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  private final FileJob job = new FileJob("a.txt", 1024);

  @Test
  void aHangingJobIsReportedAndRunsOnce() {
    CountDownLatch end = new CountDownLatch(1);
    AtomicInteger runs = new AtomicInteger();
    FileJob.Content hanging =
        _ -> {
          runs.incrementAndGet();
          end.await();
        };
    assertEquals("it was not ready in time", job.run(hanging, Duration.ZERO).join().problem());
    var second = job.run(hanging, LONG);
    end.countDown();
    assertEquals("", second.join().problem());
    assertEquals(1, runs.get());
    job.run(hanging, LONG).join();
    assertEquals(2, runs.get());
  }

  @Test
  void aLargeFileIsLeftOut() {
    byte[] noise = new byte[100_000];
    new Random(1).nextBytes(noise);
    assertEquals(
        DebugFile.missing("a.txt", "it has more than 1 KiB when compressed"),
        job.run(out -> out.write(noise), LONG).join());
  }

  @Test
  void theMessageOfAFailureStaysOut() {
    FileJob.Content failing =
        _ -> {
          throw new IOException("a secret");
        };
    assertEquals("IOException; see the node's log", job.run(failing, LONG).join().problem());
  }

  @Test
  void withoutATemporaryFolderOnlyTheRecordingIsLeftOut(@TempDir Path data) throws IOException {
    Path none = data.resolve("none");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    assertThrows(FileJob.LeftOutException.class, () -> FlightRecording.write(LONG, none, out));
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    Thread.ofVirtual().name("planted").start(end::join);
    try {
      NodeReport.writeThreads(none, data, out);
    } finally {
      end.complete(true);
    }
    assertTrue(out.toString(ISO_8859_1).contains("\"planted\" virtual"));
    try (var left = Files.list(data)) {
      assertEquals(List.of(), left.toList());
    }
  }
}
