package io.raftkv.application.budget;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.testkit.time.RealTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The events that clients have not read stay within one budget for the node. */
final class WatchBufferTest {
  private static final int LARGE = 100_000;

  private final List<Runnable> tasks = new ArrayList<>();
  private final List<Runnable> reads = new ArrayList<>();
  private long nanos;
  private final MemoryPool budget =
      new MemoryPool(MemoryPool.Use.EVENTS, 2 * LARGE, this, () -> nanos, tasks::add);

  private final ResponseBudget responses =
      new ResponseBudget(
          new ResponseLimits(1 << 20, 0, 1 << 20, 0, 1),
          Duration.ofMinutes(1),
          () -> nanos,
          tasks::add,
          RealTime.SCHEDULER);

  /** A stream with one watch, whose transport is full after each signal until the client reads. */
  private class Client implements Watcher, Watch {
    final List<WatchSignal> delivered = new ArrayList<>();
    final WatchBuffer buffer;
    boolean hasRead = true;
    boolean isDisconnected;
    boolean isCancelled;
    int resumptions;
    long previousRoom;
    Watcher source = this; // the watcher to which the store reports

    Client() {
      this(0);
    }

    Client(long previousBytes) {
      this(previousBytes, null);
    }

    Client(long previousBytes, @Nullable WatchBuffer shared) {
      previousRoom = previousBytes;
      buffer =
          shared != null
              ? shared
              : new WatchBuffer(
                  budget, reads::add, responses, () -> hasRead, () -> isDisconnected = true);
      var _ =
          buffer.open(
              (_, watcher) -> {
                source = watcher;
                return this;
              },
              new WatchQuery(KeyRange.ALL, Set.of(), 0, 0, false, Duration.ZERO),
              previousBytes,
              this);
    }

    Client deliver(WatchSignal signal) {
      source.next(signal);
      source.pause();
      return this;
    }

    @Override
    public boolean isReady() {
      return hasRead;
    }

    @Override
    public void next(WatchSignal signal) {
      delivered.add(signal);
      List<StoredValue> shown = ResponseValues.of(signal, previousRoom);
      shown.forEach(value -> assertNotNull(value.peek()));
      previousRoom -= ResponseValues.bytesOf(shown);
      hasRead = signal instanceof WatchSignal.Changed ? false : hasRead;
    }

    @Override
    public void ready() {
      resumptions++;
      tasks.add(source::pause);
    }

    @Override
    public void requestProgress() {}

    @Override
    public void cancel() {
      isCancelled = true;
    }
  }

  private static WatchSignal change(long revision, int bytes) {
    return change(revision, Value.of("x".repeat(bytes)));
  }

  private static WatchSignal change(long revision, Value value) {
    VersionedValue now = VersionedValue.copy(value, 1, 1, revision, 0, 0);
    List<KeyChange> all = List.of(new KeyChange(KeyChange.Kind.PUT, Key.of("a"), now, false, null));
    return new WatchSignal.Changed(new Changes(revision, 1, 1, 0, all), all);
  }

  private void run() {
    for (int round = 0; round < 3; round++) {
      List<Runnable> due = List.copyOf(tasks);
      tasks.clear();
      due.forEach(Runnable::run);
    }
  }

  private List<Client> clients(int count, WatchSignal signal) {
    return Stream.generate(() -> new Client().deliver(signal)).limit(count).toList();
  }

  @Test
  void largeEventsWaitForMemoryAndSmallOnesDoNot() {
    WatchSignal large = change(1, LARGE);
    List<Client> first = clients(2, large);
    Client third = new Client().deliver(large).deliver(new WatchSignal.Progress(1));
    run();
    assertEquals(List.of(), third.delivered);
    assertFalse(third.source.isReady());
    assertEquals(1, new Client().deliver(change(1, 10)).delivered.size());

    first.getFirst().hasRead = true;
    run();
    assertEquals(List.of(large), third.delivered);
    third.hasRead = true;
    third.source.pause();
    assertEquals(List.of(large, new WatchSignal.Progress(1)), third.delivered);
    assertFalse(first.getLast().isDisconnected);
  }

  @Test
  void clientsTakeTurnsAtTheMemory() {
    WatchSignal large = change(1, LARGE);
    List<Client> flood = clients(100, large);
    Client quiet = new Client();
    var _ = quiet.buffer.usedBy(new Caller.Unchecked(Origin.of("quiet", false, "r")));
    var _ = quiet.deliver(large);
    flood.forEach(one -> one.hasRead = true);
    run();
    assertEquals(List.of(large), quiet.delivered);
    assertEquals(List.of(), flood.getLast().delivered);
  }

  @Test
  void anEventWaitsForItsValueAndIsNotOvertaken() {
    StoredValue value = ColdValues.of(LARGE);
    WatchSignal cold = change(1, value);
    Client client = new Client().deliver(cold).deliver(new WatchSignal.Progress(1));
    run();
    assertEquals(List.of(), client.delivered);
    assertFalse(client.source.isReady());

    reads.removeFirst().run();
    run();
    client.hasRead = true;
    client.source.pause();
    assertEquals(List.of(cold, new WatchSignal.Progress(1)), client.delivered);
    assertNull(value.peek());
  }

  @Test
  void valuesThatAreDamagedEndTheWatchAsCompacted() {
    StoredValue damaged =
        ColdValues.of(
            10,
            () -> {
              throw new UnreadableValueException("damaged", new IllegalStateException());
            });
    Client client = new Client().deliver(change(7, damaged)).deliver(change(8, 10));
    List.copyOf(reads).forEach(Runnable::run);
    reads.clear();
    run();
    assertEquals(List.of(new WatchSignal.Compacted(7, 8)), client.delivered);
    assertTrue(client.isCancelled);
  }

  @Test
  void previousValuesThatAreLeftOutAreNotReadAndEndNoWatch() {
    List<KeyChange> all = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      Value value = i < 3 ? ColdValues.of(1 << 20) : ColdValues.of(1 << 20, () -> fail("was read"));
      all.add(
          new KeyChange(
              KeyChange.Kind.DELETE,
              Key.of("k" + i),
              VersionedValue.copy(null, 0, 0, 2, 0, 0),
              false,
              VersionedValue.copy(value, 1, 1, 1, 0, 0)));
    }
    Client client =
        new Client(3 << 20).deliver(new WatchSignal.Changed(new Changes(2, 1, 1, 0, all), all));
    reads.removeFirst().run();
    run();
    client.hasRead = true;
    client.source.pause();
    finishReadsInReverse();
    assertEquals(39, ((WatchSignal.Changed) client.delivered.getLast()).positions().getLast());
    assertFalse(client.isCancelled);
  }

  /** Returns the deletion of so many values of 1 MiB on disk. */
  private static WatchSignal.Changed deletion(int keys) {
    List<KeyChange> all = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      all.add(
          new KeyChange(
              KeyChange.Kind.DELETE,
              Key.of("k" + i),
              VersionedValue.copy(null, 0, 0, 2, 0, 0),
              false,
              VersionedValue.copy(ColdValues.of(1 << 20), 1, 1, 1, 0, 0)));
    }
    return new WatchSignal.Changed(new Changes(2, 1, 1, 0, all), all);
  }

  /** A client that needs each revision in one message. */
  private final class JoiningClient extends Client {
    private long joined;

    JoiningClient() {
      super(Long.MAX_VALUE);
    }

    @Override
    public void next(WatchSignal signal) {
      if (signal instanceof WatchSignal.Changed part && part.hasMore()) {
        joined += ResponseValues.bytesOf(ResponseValues.of(part, Long.MAX_VALUE));
      } else {
        joined = 0;
        super.next(signal);
      }
    }

    @Override
    public boolean joinsParts() {
      return true;
    }

    @Override
    public long joinedBytes() {
      return joined;
    }
  }

  private void readUntilDelivered(Client client) {
    for (int i = 0; i < 200 && client.delivered.isEmpty(); i++) {
      finishReadsInReverse();
    }
  }

  @Test
  void aLargeDeletionArrivesWholeIfTheUnusedQuotaHoldsIt() {
    responses.borrowFrom(() -> 40 << 20);
    Client client = new JoiningClient().deliver(deletion(40));
    readUntilDelivered(client);
    assertInstanceOf(WatchSignal.Changed.class, client.delivered.getFirst());
    assertTrue(budget.taken() >= 38 << 20, "the message counts until it is read");

    client.hasRead = true;
    Client refused = new JoiningClient().deliver(deletion(43));
    readUntilDelivered(refused);
    assertEquals(List.of(new WatchSignal.Compacted(2, 3)), refused.delivered);
    assertEquals(0, responses.joins.taken());
  }

  @Test
  void oneWatchAtATimeJoinsALargeRevision() {
    Client first = new JoiningClient().deliver(deletion(10));
    Client second = new JoiningClient().deliver(deletion(10));
    readUntilDelivered(first);
    assertEquals(0, second.joinedBytes());
    first.hasRead = true;
    readUntilDelivered(second);
    assertInstanceOf(WatchSignal.Changed.class, second.delivered.getFirst());
  }

  @Test
  void aWatchThatStallsWhileItJoinsLosesItsTurnAndCountsAsDisconnected() {
    Client stalled = new JoiningClient().deliver(deletion(10));
    Client waiting = new JoiningClient().deliver(deletion(10));
    nanos += Duration.ofMinutes(1).toNanos();
    run();
    assertTrue(stalled.isDisconnected);
    assertFalse(waiting.isDisconnected);
    assertEquals(1, responses.disconnected());
  }

  @Test
  void theLastPartIsNeverEmpty() {
    WatchSignal.Changed all = deletion(4);
    Client client = new Client().deliver(all.slice(0, 3)).deliver(all.slice(4, 4));
    WatchSignal.Changed last = (WatchSignal.Changed) client.delivered.getLast();
    assertEquals(all.slice(0, 2), client.delivered.getFirst());
    assertEquals(List.of(2), last.positions());
    assertFalse(last.hasMore());
  }

  @Test
  void aDeletionOfAnySizeArrivesInPartsAsItsClientReads() {
    List<KeyChange> seen = new ArrayList<>();
    WatchSignal.Changed deletion = deletion(99);
    Client client = new Client(Long.MAX_VALUE).deliver(deletion);
    while (seen.size() < 99) {
      reads.removeFirst().run();
      run();
      assertEquals(List.of(), List.copyOf(reads), "values were read before the client had room");
      seen.addAll(((WatchSignal.Changed) client.delivered.removeFirst()).shown());
      client.hasRead = true;
      client.source.pause();
    }
    assertEquals(deletion.shown(), seen);
    assertFalse(client.isCancelled);
  }

  @Test
  void valuesAreReadOnlyWithMemoryWhichEndedWatchesGiveBack() {
    List<Client> all = clients(3, change(1, ColdValues.of(LARGE)));
    run();
    assertEquals(2, reads.size());

    all.forEach(client -> client.source = client); // as after a cancellation
    List.copyOf(reads).forEach(Runnable::run);

    run();
    WatchSignal next = change(2, LARGE);
    assertEquals(List.of(next), new Client().deliver(next).delivered);
  }

  @Test
  void aClientThatDoesNotReadIsDisconnectedOnlyWhileTheMemoryIsTaken() {
    Client stalled = new Client().deliver(change(1, LARGE));
    nanos += Duration.ofMinutes(1).toNanos();
    run();
    assertFalse(stalled.isDisconnected);
    List<Client> later = clients(2, change(2, LARGE));
    run();
    assertTrue(stalled.isDisconnected);
    assertTrue(later.stream().allMatch(one -> one.delivered.size() == 1 && !one.isDisconnected));
  }

  @Test
  void fullTransportsCountEvenIfTheirEventsAreSmall() {
    List<Client> all = clients(10, change(1, 10));
    all.forEach(client -> assertFalse(client.source.isReady()));
    nanos += Duration.ofMinutes(1).toNanos();
    run();
    assertEquals(2, all.stream().filter(client -> !client.isDisconnected).count()); // of 96 KiB
  }

  @Test
  void aCompactedWatchNamesTheFirstRevisionThatWasHeldBack() {
    var _ = clients(2, change(1, LARGE));
    Client waiting = new Client().deliver(change(5, LARGE));
    waiting.source.next(new WatchSignal.Compacted(6, 9));
    assertEquals(List.of(new WatchSignal.Compacted(5, 9)), waiting.delivered);
  }

  /**
   * Offers changes in one turn, as a watch that is behind does, and returns those that were taken.
   */
  private static List<WatchSignal> catchUp(Client client, IntFunction<Value> valueAt) {
    List<WatchSignal> taken = new ArrayList<>();
    while (client.source.isReady()) {
      taken.add(change(taken.size() + 1, valueAt.apply(taken.size() + 1)));
      client.source.next(taken.getLast());
    }
    client.source.pause();
    return taken;
  }

  private void finishReadsInReverse() {
    List.copyOf(reads).reversed().forEach(Runnable::run);
    reads.clear();
    run();
  }

  @Test
  void aWatchThatIsBehindWaitsOnceForManyRevisionsAndLeavesTheCacheAlone() {
    StoredValue.Location place = mock(StoredValue.Location.class);
    when(place.read()).thenReturn(new byte[100]);
    Client client = new Client();
    List<WatchSignal> taken = catchUp(client, _ -> StoredValue.at(place, 100, 100));
    finishReadsInReverse();

    assertEquals(128, taken.size());
    assertEquals(taken, client.delivered);
    assertEquals(2, client.resumptions, "one for the values, and one for further revisions");
    verify(place, never()).cache(any());
  }

  @Test
  void aBatchLeavesHalfOfTheMemoryToOtherWatches() {
    Client client = new Client();
    List<WatchSignal> taken = catchUp(client, _ -> ColdValues.of(LARGE / 5));
    finishReadsInReverse();
    assertEquals(taken.subList(0, 4), client.delivered);
    assertEquals(1, new Client().deliver(change(1, LARGE / 5)).delivered.size());

    for (int i = 0; i < taken.size(); i++) {
      client.hasRead = true;
      client.source.pause();
      finishReadsInReverse();
    }
    assertEquals(taken, client.delivered);
  }

  @Test
  void aBatchArrivesUpToItsDamagedValue() {
    Supplier<byte[]> damaged =
        () -> {
          throw new UnreadableValueException("damaged", new IllegalStateException());
        };
    Client client = new Client();
    List<WatchSignal> taken =
        catchUp(client, revision -> revision == 3 ? ColdValues.of(10, damaged) : ColdValues.of(10));
    finishReadsInReverse();

    assertEquals(
        List.of(taken.get(0), taken.get(1), new WatchSignal.Compacted(3, 4)), client.delivered);
  }

  @Test
  void anIdleStreamKeepsNoMemoryFromBatches() {
    new Client().deliver(change(1, LARGE)).hasRead = true;
    Client client = new Client();
    List<WatchSignal> taken = catchUp(client, _ -> ColdValues.of(100));
    finishReadsInReverse();
    client.hasRead = true;
    client.source.pause();
    finishReadsInReverse();

    assertEquals(taken, client.delivered);
  }

  @Test
  void valuesThatAreLoadingCountAlthoughAnotherWatchOfTheStreamHasSentAll() {
    Client slow = new Client().deliver(change(1, ColdValues.of(LARGE)));
    assertEquals(1, new Client(0, slow.buffer).deliver(change(1, LARGE / 2)).delivered.size());
    slow.buffer.releaseIfRead();

    assertEquals(LARGE / 1_000, slow.buffer.bytes / 1_000);
  }

  @Test
  void aLargeValueInTheHeapEndsABatch() {
    Value large = Value.wrap(new byte[LARGE]);

    assertEquals(
        2, catchUp(new Client(), revision -> revision == 1 ? ColdValues.of(10) : large).size());
  }

  @Test
  void eventsAheadOfAClientTakeOnlySpareMemoryUntilTheyAreRead() {
    Client client = new Client().deliver(change(1, 10));
    assertTrue(client.buffer.sentAhead(1_000));
    assertFalse(client.buffer.sentAhead(1_000));
    client.hasRead = true;
    run();
    assertTrue(new Client().deliver(change(1, 10)).buffer.sentAhead(1_000));
  }
}
