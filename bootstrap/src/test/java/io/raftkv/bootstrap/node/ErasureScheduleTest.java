package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.application.node.ErasureSchedule;
import io.raftkv.application.node.ErasureState;
import io.raftkv.application.port.ServerLog;
import io.raftkv.bootstrap.logging.Log4jServerLog;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.testkit.LogLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a node erases which groups, and what it reports. */
final class ErasureScheduleTest {
  private static final Duration WEEK = Duration.ofDays(7);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @TempDir Path folder;
  private final ErasableGroup first = new ErasableGroup();
  private final ErasableGroup shard = new ErasableGroup();
  private Instant now = Instant.parse("2030-01-01T00:00:00Z");
  private Duration interval = WEEK;

  private ErasureState file;
  private ErasureSchedule schedule;

  @BeforeEach
  void start() {
    ServerLog log = new Log4jServerLog();
    file = new ErasureState(new ErasureFile(folder, folder), log);
    file.load(now, true);

    schedule =
        new ErasureSchedule(
            interval,
            file,
            () -> List.of(first.group, shard.group),
            () -> now,
            () -> now.toEpochMilli() * 1_000_000,
            log);
  }

  private void requestErasure() {
    var _ = file.request();
    file.saveRequest();
  }

  private void assertErasuresAfter(Duration time, int ofFirst, int ofShard) {
    now = now.plus(time);
    schedule.tick();
    assertEquals(List.of(ofFirst, ofShard), List.of(first.rewrites, shard.rewrites));
  }

  @Test
  void theIntervalAndTheLastErasureOutlastRestarts() {
    assertErasuresAfter(WEEK.minus(MINUTE), 0, 0);
    start();
    assertEquals(Instant.EPOCH, file.lastComplete());
    assertErasuresAfter(MINUTE, 1, 1);
    start();
    assertEquals(now, file.lastComplete());
    first.put();
    assertErasuresAfter(WEEK.minus(MINUTE), 1, 1);
  }

  @Test
  void aRequestOutlastsRestartsUntilItIsServed() {
    interval = Duration.ZERO;
    first.isDiskLow = true;
    shard.isDiskLow = true;
    requestErasure();
    assertErasuresAfter(MINUTE, 0, 0);
    first.isDiskLow = false;
    shard.isDiskLow = false;
    start();
    assertErasuresAfter(MINUTE, 1, 1);
    start();
    first.put();
    assertErasuresAfter(WEEK, 1, 1);
  }

  @Test
  void aRequestIsConfirmedOnlyOnceItOutlastsACrash() {
    CompletableFuture<?> crash = file.request().thenRun(this::start);
    file.saveRequest();
    assertTrue(crash.isDone());
    assertErasuresAfter(MINUTE, 1, 1);
  }

  @Test
  void requestsAreSavedWithoutPollingOnceTheNodeServes() {
    CompletableFuture<Boolean> early = file.request();
    assertFalse(early.isDone());
    file.saveRequestsOn(Runnable::run);
    assertTrue(early.resultNow());
    assertTrue(file.request().resultNow());
  }

  @Test
  void aRequestThatCannotBeSavedFailsButIsServed() throws IOException {
    Files.delete(folder.resolve(DataDirectory.ERASURE));
    Files.createDirectory(folder.resolve(DataDirectory.ERASURE));
    List<CompletableFuture<Boolean>> both = List.of(file.request(), file.request());
    file.saveRequest();
    assertTrue(both.stream().allMatch(CompletableFuture::isCompletedExceptionally));
    assertErasuresAfter(MINUTE, 1, 1);
  }

  @Test
  void aRequestDuringAnErasureGetsAnother() {
    requestErasure();
    shard.duringRewrite = this::requestErasure;
    assertErasuresAfter(MINUTE, 1, 1);
    assertErasuresAfter(MINUTE, 2, 2);
    start();
    assertErasuresAfter(MINUTE, 3, 3);
  }

  @Test
  void onlyARequestErasesAnUnchangedGroup() {
    assertErasuresAfter(WEEK, 1, 1);
    shard.write(new Command.Expire(List.of())); // the erasure of another node
    List<Integer> cost = List.of(shard.entries.size(), shard.snapshots);
    first.put();
    first.put();
    assertErasuresAfter(WEEK, 2, 1);
    first.compact();
    assertErasuresAfter(WEEK, 3, 1);
    assertErasuresAfter(WEEK, 3, 1);
    assertEquals(now, file.lastComplete());
    assertEquals(cost, List.of(shard.entries.size(), shard.snapshots));
    requestErasure();
    assertErasuresAfter(MINUTE, 4, 2);
  }

  @Test
  void aCompactionDuringAnErasureCountsAsAChange() {
    first.put();
    first.put();
    first.duringRewrite = first::compact;
    assertErasuresAfter(WEEK, 1, 1);
    assertErasuresAfter(WEEK, 2, 1);
  }

  @Test
  void onlyTheFailedGroupIsTriedAgain() {
    first.snapshotsFail = true;
    requestErasure();
    assertErasuresAfter(MINUTE, 0, 1);
    Instant began = now;
    first.snapshotsFail = false;
    assertErasuresAfter(ErasureSchedule.PERIOD, 0, 1);
    assertErasuresAfter(MINUTE, 1, 1);
    assertEquals(began, file.lastComplete());
  }

  @Test
  void anErasureThatLeavesAFileIsIncomplete() {
    shard.damagedFiles = 1;
    try (LogLines log = new LogLines(ErasureSchedule.class)) {
      assertErasuresAfter(WEEK, 1, 1);
      assertTrue(log.lines().getLast().startsWith("WARN the erasure has left"));
      assertEquals(Instant.EPOCH, file.lastComplete());
      assertErasuresAfter(MINUTE, 1, 1);
      shard.damagedFiles = 0;
      assertErasuresAfter(WEEK, 1, 2);
      assertTrue(log.lines().getLast().endsWith("are erased"));
    }
  }

  @Test
  void aFileWithOneLineIsValidAndATornOneIsARequest() throws IOException {
    Files.writeString(folder.resolve("last-erasure"), now + "\n");
    start();
    assertErasuresAfter(MINUTE, 0, 0);
    Files.writeString(folder.resolve("last-erasure"), "");
    start();
    assertErasuresAfter(MINUTE, 1, 1);
  }

  @Test
  void aRequestNamesTheHistoryThatAShardStillHas() {
    shard.put();
    try (LogLines log = new LogLines(ErasureSchedule.class)) {
      requestErasure();
      assertErasuresAfter(MINUTE, 1, 1);
      shard.compact();
      requestErasure();
      assertErasuresAfter(MINUTE, 2, 2);
      assertEquals(
          1, log.lines().stream().filter(line -> line.startsWith("WARN a shard keeps")).count());
    }
  }

  @Test
  void aRequestWaitsForTheCopiesOfMovedKeys() {
    KeyRange moved = KeyRange.of(Key.of("k"));
    shard.put();
    shard.write(
        new Command.ShardOp(new ShardCommand.Release(1, new RangeTransfer(1, false), moved)));
    requestErasure();
    assertErasuresAfter(MINUTE, 1, 0);
    assertEquals(Instant.EPOCH, file.lastComplete());
    shard.compact();
    shard.write(new Command.Put(Key.of("stays"), Value.EMPTY, 0, Precondition.NONE));
    shard.write(new Command.ShardOp(new ShardCommand.Discard(1, moved, 9)));
    assertErasuresAfter(MINUTE, 1, 1);
    VersionedValue tombstone = shard.group.stateMachine().keySpace().newest(Key.of("k"));
    assertNull(Objects.requireNonNull(tombstone).previous(), "discarded after the compaction");
  }

  @Test
  void aRequestWaitsForTheReaderOfAFile() {
    shard.damagedFiles = 1;
    requestErasure();
    try (LogLines log = new LogLines(ErasureSchedule.class)) {
      assertErasuresAfter(MINUTE, 1, 1);
      assertTrue(log.lines().getLast().contains("waits for files"));
    }
    Instant began = now;
    assertEquals(Instant.EPOCH, file.lastComplete());
    shard.damagedFiles = 0;
    assertErasuresAfter(MINUTE, 1, 1);
    assertEquals(began, file.lastComplete());
  }

  @Test
  void anErasureIsIncompleteWhileAFileIsSetAside() throws IOException {
    Path aside = Files.createDirectories(folder.resolve("wal.migrated-20300101T000000Z"));
    try (LogLines log = new LogLines(ErasureSchedule.class)) {
      requestErasure();
      assertErasuresAfter(MINUTE, 1, 1);
      assertTrue(log.lines().getLast().contains("set aside: " + aside), log.lines()::toString);
      assertEquals(Instant.EPOCH, file.lastComplete());

      Files.delete(aside);
      requestErasure();
      assertErasuresAfter(MINUTE, 2, 2);
      assertEquals(now, file.lastComplete());
    }
  }
}
