package io.raftkv.system.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.backup.SavedState;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a server again and again while it writes, fills small segments, takes snapshots, compacts
 * its log and sends backups. After each start the server must hold every acknowledged write and no
 * refused write. Every complete backup must hold a state that the server had.
 *
 * <p>{@code -Draftkv.minutes=N} sets how long the test runs. {@code -Draftkv.seed=N} repeats the
 * writes and waits of an earlier run, but not the timing of its threads.
 */
final class KillLoopIT {
  private static final int KILLS = 10;
  private static final int WRITERS = 8;
  private static final String[] FLAGS = {
    "--wal.segment-size=1048576", "--storage.snapshot-every=50", "--wal.compaction-margin=10"
  };

  @TempDir Path folder;
  private final long seed = Long.getLong("raftkv.seed", System.nanoTime());
  private final SplittableRandom random = new SplittableRandom(seed);
  private final List<KillWriter> writers =
      IntStream.range(0, WRITERS)
          .mapToObj(writer -> new KillWriter("w" + writer, random.split()))
          .toList();
  private long snapshots;
  private long backups;

  @Test
  @Timeout(value = 24, unit = TimeUnit.HOURS) // for soak runs; each wait has its own deadline
  void acknowledgedWritesSurviveEachKill() throws Exception {
    long end = System.nanoTime() + Duration.ofMinutes(Long.getLong("raftkv.minutes", 0L)).toNanos();
    int kills = 0;
    try {
      for (; kills < KILLS || System.nanoTime() < end; kills++) {
        if (random.nextInt(5) == 0) {
          killDuringStart();
        }
        serveUntilKilled();
      }
      try (ServerProcess server = ServerProcess.start(folder, FLAGS)) {
        verify(server.awaitReady());
        assertEquals(0, server.terminate());
        assertEquals("", server.err());
      }
    } catch (Exception | AssertionError e) {
      throw new AssertionError("after " + kills + " kills, with -Draftkv.seed=" + seed, e);
    }
    String summary = kills + " kills, " + snapshots + " snapshots and " + backups + " backups";
    assertTrue(snapshots > 0 && backups > 0, summary);
    System.out.println("survived " + summary + ", " + requests() + " requests"); // for soak runs
  }

  private void killDuringStart() throws IOException, InterruptedException {
    try (ServerProcess server = ServerProcess.launch(folder, FLAGS)) {
      server.runFor(Duration.ofMillis(random.nextInt(200, 1_200)));
      server.killHard();
    }
  }

  private void serveUntilKilled() throws Exception {
    try (ServerProcess server = ServerProcess.start(folder, FLAGS);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      URI uri = server.awaitReady();
      verify(uri);
      List<Future<?>> clients = new ArrayList<>();
      for (KillWriter writer : writers) {
        clients.add(threads.submit(() -> writer.writeUntilKilled(uri)));
      }
      clients.add(threads.submit(() -> snapshotUntilKilled(uri)));
      clients.add(threads.submit(() -> backUpUntilKilled(uri)));
      try {
        awaitRequests(server, requests() + random.nextInt(100, 1_000));
      } finally {
        server.killHard();
      }
      for (Future<?> client : clients) {
        client.get();
      }
    }
  }

  private long requests() {
    return writers.stream().mapToLong(KillWriter::requests).sum();
  }

  private void awaitRequests(ServerProcess server, long count) {
    long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    while (requests() < count) {
      assertTrue(System.nanoTime() < deadline, "the writers make no progress");
      server.runFor(Duration.ofMillis(5));
    }
  }

  private void verify(URI uri) throws IOException {
    try (ServerClient client = new ServerClient(uri)) {
      for (KillWriter writer : writers) {
        writer.verify(client);
      }
    }
  }

  private void snapshotUntilKilled(URI uri) {
    try (ServerClient client = new ServerClient(uri)) {
      while (true) {
        ServerClient.Reply reply = client.call("POST", "/admin/snapshot", "");
        assertEquals(200, reply.status(), reply::text);
        snapshots++;
      }
    } catch (IOException killed) {
      // the expected end
    }
  }

  private void backUpUntilKilled(URI uri) {
    try (ServerClient client = new ServerClient(uri)) {
      while (true) {
        List<Long> least = writers.stream().map(KillWriter::acknowledged).toList();
        byte[] backup = client.download("/admin/backup");
        List<Long> most = writers.stream().map(KillWriter::begun).toList();
        check(backup, least, most);
        backups++;
      }
    } catch (IOException killed) {
      // the expected end
    }
  }

  /**
   * Checks that a backup holds only whole batches, and a possible number of them.
   *
   * @param least for each writer, the batches acknowledged before the backup
   * @param most for each writer, the batches begun by the end of the backup
   */
  private void check(byte[] backup, List<Long> least, List<Long> most) {
    Map<String, String> values = load(backup);
    for (int i = 0; i < WRITERS; i++) {
      KillWriter writer = writers.get(i);
      long left = Long.parseLong(values.getOrDefault(writer.leftKey(), "0"));
      long right = Long.parseLong(values.getOrDefault(writer.rightKey(), "0"));
      assertEquals(left, right, "a backup holds half a batch");
      assertTrue(
          left >= least.get(i) && left <= most.get(i),
          "a backup holds batch " + left + ", not " + least.get(i) + " to " + most.get(i));
    }
    assertTrue(values.values().stream().noneMatch(value -> value.startsWith("refused")));
  }

  private Map<String, String> load(byte[] backup) {
    try {
      Path check = Files.createTempDirectory(folder, "backup-");
      try {
        return SavedState.of(backup, check).values();
      } finally {
        delete(check);
      }
    } catch (IOException e) {
      throw new AssertionError("a complete backup cannot be read", e);
    }
  }

  private static void delete(Path tree) throws IOException {
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
