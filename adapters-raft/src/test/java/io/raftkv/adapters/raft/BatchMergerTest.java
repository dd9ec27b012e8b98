package io.raftkv.adapters.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;

import io.raftkv.adapters.raft.options.BatchLimits;
import io.raftkv.adapters.raft.replica.Submitted;
import io.raftkv.application.batching.WriteTurns;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Outcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BatchMergerTest {
  private static final BatchLimits LIMITS = new BatchLimits(10, 1_000, Duration.ofMillis(10));

  private final List<Entry> entries = new ArrayList<>();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private long nanos;
  private long commands;
  private boolean isBusy;
  private Runnable inLog = () -> {};
  private final BatchMerger merger =
      new BatchMerger(
          this::append,
          _ -> ByteBuffer.allocate(0),
          new BatchLimits(
              LIMITS.commands(),
              LIMITS.bytes(),
              LIMITS.delay(),
              new WriteTurns(1, () -> isBusy, mock(Scheduler.class))),
          () -> nanos,
          (_, task) -> timers.add(task));

  private record Entry(CommandBatch batch, CompletableFuture<Submitted> result) {
    /** Gives each command an outcome with the command's number. */
    void apply(long index) {
      result.complete(
          new Submitted.Applied(index, numbers().<Outcome>map(Outcome.Compacted::new).toList()));
    }

    Stream<Long> numbers() {
      return batch.commands().stream().map(command -> ((Command.Compact) command).revision());
    }
  }

  private CompletableFuture<Submitted> append(CommandBatch batch, ByteBuffer unused) {
    inLog.run();
    entries.add(new Entry(batch, new CompletableFuture<>()));
    return entries.getLast().result();
  }

  private CompletableFuture<Submitted> submit(int count, int bytes, long millis) {
    List<Command> numbered =
        Stream.<Command>generate(() -> new Command.Compact(++commands)).limit(count).toList();
    return merger.submit(new CommandBatch(millis, numbered), ByteBuffer.allocate(bytes));
  }

  private List<Integer> sizes() {
    return entries.stream().map(entry -> entry.batch().commands().size()).toList();
  }

  private void pass(Duration time) {
    nanos += time.toNanos();
    for (int due = timers.size(); due > 0; due--) {
      timers.remove().run();
    }
  }

  @Test
  void batchesBehindAnEntryShareTheNextOneWithTheirLatestTime() {
    var _ = submit(1, 1, 1);
    var _ = submit(2, 1, 9);
    var last = submit(1, 1, 5);
    assertEquals(List.of(1), sizes());

    entries.getFirst().apply(7);
    entries.getLast().apply(8);

    assertEquals(List.of(1, 3), sizes());
    assertEquals(9, entries.getLast().batch().proposedAtMillis());
    assertEquals(new Submitted.Applied(8, List.of(new Outcome.Compacted(4))), last.join());
  }

  @Test
  void anEntryWithoutAResultDelaysOnlyTheNextOne() {
    var _ = submit(1, 1, 1);
    var _ = submit(2, 1, 1);
    pass(LIMITS.delay().minusNanos(1));
    assertEquals(List.of(1), sizes());
    pass(Duration.ofNanos(1));
    entries.getLast().apply(2);
    var _ = submit(3, 1, 1);

    assertEquals(List.of(1, 2, 3), sizes());
  }

  @Test
  void aFullEntryDoesNotWaitAndALargerBatchStaysAlone() {
    var _ = submit(1, 1, 1);
    var _ = submit(1, 400, 1);
    var _ = submit(1, 400, 1);
    var _ = submit(3, 400, 1);
    var _ = submit(11, 1, 1);

    assertEquals(List.of(1, 2, 3, 11), sizes());
  }

  @Test
  void allBatchesOfAnEntryLearnThatItsOutcomeIsUnknown() {
    var _ = submit(1, 1, 1);
    var merged = List.of(submit(1, 1, 1), submit(1, 1, 1));
    entries.getFirst().result().complete(new Submitted.NotLeader());
    entries.getLast().result().complete(new Submitted.Unknown("deposed"));

    merged.forEach(result -> assertEquals(new Submitted.Unknown("deposed"), result.join()));
  }

  @Test
  void nothingWaitsOnceTheGroupStops() {
    var _ = submit(1, 1, 1);
    var _ = submit(2, 1, 1);
    merger.stopMerging();
    var _ = submit(3, 1, 1);

    assertEquals(List.of(1, 2, 3), sizes());
  }

  @Test
  void aFaultOfTheLogEndsOnlyItsEntry() {
    inLog =
        () -> {
          throw new IllegalStateException("a fault");
        };
    assertTrue(submit(1, 1, 1).isCompletedExceptionally());
    inLog = () -> {};
    var _ = submit(2, 1, 1);

    assertEquals(List.of(2), sizes());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void eachCommandIsAppendedOnceInOrderAndGetsItsOwnOutcome(long seed) {
    Random random = new Random(seed);
    List<CompletableFuture<Submitted>> results = new ArrayList<>();
    int applied = 0;
    while (commands < 5_000 || applied < entries.size()) {
      int step = random.nextInt(6);
      isBusy = commands < 4_000 && random.nextBoolean();
      merger.noteForwarded();
      if (step < 3 && commands < 5_000) {
        results.add(submit(1 + random.nextInt(5), random.nextInt(600), 1));
      } else if (step < 5 && applied < entries.size()) {
        entries.get(applied).apply(applied + 1L);
        applied++;
      } else {
        pass(Duration.ofMillis(random.nextInt(12)));
      }
    }

    List<Long> all = LongStream.rangeClosed(1, commands).boxed().toList();
    assertEquals(all, entries.stream().flatMap(Entry::numbers).toList());
    assertEquals(
        all.stream().<Outcome>map(Outcome.Compacted::new).toList(),
        results.stream()
            .flatMap(result -> ((Submitted.Applied) result.resultNow()).outcomes().stream())
            .toList());
    assertEquals(LIMITS.commands(), Collections.max(sizes()));
  }

  @Test
  void aBusyLeaderWaitsBrieflyForAsManyCommandsAsItHasServed() {
    isBusy = true;
    merger.noteForwarded();
    var _ = submit(2, 1, 1);
    var _ = submit(3, 1, 1);
    entries.getLast().apply(1);
    assertEquals(List.of(2), sizes());
    var _ = submit(4, 1, 1);
    assertEquals(List.of(2, 7), sizes());

    entries.getLast().apply(2);
    var _ = submit(1, 1, 1);
    assertEquals(List.of(2, 7), sizes());
    pass(BatchMerger.GATHER_MAX);
    assertEquals(List.of(2, 7, 1), sizes());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void twoWritersOfSingleCommandsShareEntriesOnlyAtABusyLeader(boolean busy) {
    isBusy = busy;
    merger.noteForwarded();
    var _ = submit(1, 1, 1);
    var _ = submit(1, 1, 1);
    entries.getLast().apply(1);
    var _ = submit(1, 1, 1);
    assertEquals(List.of(1, busy ? 2 : 1), sizes());
  }

  @Test
  void aLeaderThatWritesAloneNeverWaits() {
    isBusy = true;
    merger.noteForwarded();
    pass(BatchMerger.FORWARDING);
    var _ = submit(1, 1, 1);
    var _ = submit(1, 1, 1);
    entries.getLast().apply(1);
    assertEquals(List.of(1, 1), sizes());
  }

  @Test
  void aLoneWriterNeverWaits() {
    isBusy = true;
    merger.noteForwarded();
    var _ = submit(5, 1, 1);
    entries.getLast().apply(1);
    var _ = submit(5, 1, 1);
    assertEquals(List.of(5, 5), sizes());
  }
}
