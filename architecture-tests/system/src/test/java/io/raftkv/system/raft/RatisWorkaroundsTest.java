package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.MoreExecutors;
import io.raftkv.adapters.raft.RaftGroup;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.replica.AdminResult;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the problems of Ratis's defaults, each with the workaround that docs/adr/0001-ratis.md
 * names.
 */
@RunsConcurrently
final class RatisWorkaroundsTest {
  @TempDir private Path folder;
  private TestNodes nodes;

  @BeforeEach
  void begin() {
    nodes = new TestNodes(folder, 1_000_000).named("n1", "n2", "n3");
  }

  @AfterEach
  void end() throws IOException {
    nodes.close();
  }

  private void startAll() throws IOException {
    for (String name : List.of("n1", "n2", "n3")) {
      nodes.start(name, nodes.together());
    }
  }

  private static CommandBatch batch(Command command) {
    return new CommandBatch(1, List.of(command));
  }

  private static Command put(String key, int size) {
    return new Command.Put(
        Key.of(key), Value.wrap(new byte[size]), Command.NO_DEADLINE, Precondition.NONE);
  }

  private static AppendReply.Applied applied(ReplicatedLog log, Command command) {
    AppendReply reply = log.append(batch(command)).join();
    return assertInstanceOf(AppendReply.Applied.class, reply, reply::toString);
  }

  @Test
  void tooLargeEntryIsRefusedAndDeposesNoLeader() throws IOException {
    startAll();
    String leader = nodes.leader();
    long term = nodes.get(leader).node().cluster().leadership().term();
    for (String name : List.of("n1", "n2", "n3")) {
      ReplicatedLog log = nodes.get(name).node();
      assertEquals(
          new AppendReply.Refused(Refusal.TOO_LARGE),
          log.append(batch(put("large", 17 << 20))).join());
      applied(log, put("largest allowed", 15 << 20));
    }
    assertEquals(term, nodes.get(leader).node().cluster().leadership().term());
  }

  @Test
  void retryIsAppliedOnceDespiteElectionsAndRestarts() throws IOException {
    startAll();
    String leader = nodes.leader();
    Command once = new Command.Idempotent(new RequestId("client", 1), put("k", 3), null);
    Outcome first = applied(nodes.get(nodes.other(leader)).node(), once).outcomes().getFirst();
    assertEquals(first, applied(nodes.get(leader).node(), once).outcomes().getFirst());
    nodes.stop(leader);
    String next = nodes.leader();
    assertEquals(first, applied(nodes.get(next).node(), once).outcomes().getFirst());
    nodes.start(leader, nodes.together());
    assertEquals(first, applied(nodes.get(leader).node(), once).outcomes().getFirst());
    assertEquals(1, nodes.get(next).state().view().revision());
  }

  @Test
  void aTransferThatFailsAtOnceLeavesTheLeaderWorking() throws Exception {
    startAll();
    RaftGroup leader = nodes.get(nodes.leader()).node();
    String gone = nodes.other(nodes.leader());
    long index = applied(leader, put("k", 3)).index();
    Replica replica =
        Objects.requireNonNull(((CurrentReplica) field(leader, "current").get(leader)).get());
    TestNodes.await(
        "it has the entry", () -> replica.followerIndexes().getOrDefault(gone, 0L) >= index);
    nodes.stop(gone);

    // The call to the follower then fails before Ratis looks at it.
    Object division = field(replica, "division").get(replica);
    Field executor = field(division, "serverExecutor");
    Object pool = executor.get(division);
    executor.set(division, MoreExecutors.newDirectExecutorService());
    AdminResult result = replica.transfer(gone, Duration.ofHours(1)).join();
    executor.set(division, pool);

    assertInstanceOf(AdminResult.Failed.class, result);
    applied(leader, put("k", 3));
  }

  @Test
  void aFollowerThatRefusesEntriesWhichItHasCanLeadWithoutAFurtherWrite() throws Exception {
    startAll();
    RaftGroup leader = nodes.get(nodes.leader()).node();
    String follower = nodes.other(nodes.leader());
    long index = applied(leader, put("k", 3)).index();
    Replica replica =
        Objects.requireNonNull(((CurrentReplica) field(leader, "current").get(leader)).get());
    TestNodes.await("it has applied", () -> nodes.get(follower).state().view().revision() == 1);
    TestNodes.await(
        "it has confirmed", () -> replica.followerIndexes().getOrDefault(follower, -1L) >= index);

    replica.forgetMatch(follower, index - 1); // as if a snapshot had brought it the entry

    assertEquals(new ChangeReply.Done(follower), leader.cluster().transfer(follower).join());
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** Writes on every node, the old leader included, have a known outcome and are applied once. */
  @Test
  void writesDuringALeadershipTransferHaveAnOutcome() throws Exception {
    startAll();
    AtomicBoolean writing = new AtomicBoolean(true);
    AtomicInteger made = new AtomicInteger();
    List<Future<?>> writers = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 12; i++) {
        ReplicatedLog log = nodes.get("n" + (1 + i % 3)).node();
        writers.add(
            threads.submit(
                () -> {
                  while (writing.get()) {
                    applied(log, put("k", 3));
                    made.incrementAndGet();
                  }
                }));
      }
      for (int i = 0; i < 5; i++) {
        int enough = made.get() + 100;
        TestNodes.await("more writes", () -> made.get() >= enough);
        String leader = nodes.leader();
        String next = nodes.other(leader);
        var _ = nodes.get(leader).node().cluster().transfer(next).join();
      }
      writing.set(false);
      for (Future<?> writer : writers) {
        writer.get(); // fails if the writer failed
      }
    }
    for (String name : List.of("n1", "n2", "n3")) {
      TestNodes.await(
          name + " has applied each write once",
          () -> nodes.get(name).state().view().revision() == made.get());
    }
  }

  @Test
  void entryThatCannotBeAppliedStopsTheNode() throws IOException {
    startTamperedFollower(Tampered::fail);
    ReplicatedLog log = nodes.get("n1").node();
    applied(log, put("good", 1));
    applied(log, put("poison", 1));
    TestNodes.await(
        "n3 stops serving", () -> nodes.get("n3").node().unavailableReason() == Refusal.LOG_FAILED);
    assertTrue(
        String.valueOf(nodes.get("n3").node().participation().trouble())
            .contains("cannot be applied"));
    applied(log, put("after", 1));
    assertEquals(1, nodes.get("n3").state().view().revision());
    assertNull(nodes.get("n1").node().unavailableReason());
  }

  @Test
  void entryThatWaitsForAValueFileOnlyPausesTheNode() throws IOException {
    AtomicBoolean isFull = new AtomicBoolean(true);
    StoredValue value = StoredValue.at(new DamagedPlace(), 1, 1);
    startTamperedFollower(
        entry -> {
          if (isFull.getAndSet(false)) {
            throw new UncheckedIOException(new IOException("no space"));
          }
          return entry;
        },
        value);
    applied(nodes.get("n1").node(), put("poison", 1));
    TestNodes.Running paused = nodes.get("n3");
    TestNodes.await("n3 pauses", () -> paused.node().unavailableReason() == Refusal.LOG_STALLED);
    assertTrue(isFull.get(), "the entry was not begun");

    value.hold(new byte[1]);
    TestNodes.await(
        "n3 applies the entry",
        () -> paused.state().view().revision() == 1 && paused.node().unavailableReason() == null);
  }

  private static final class DamagedPlace implements StoredValue.Location {
    @Override
    public byte[] read() {
      throw new UnreadableValueException("it is damaged", new IOException());
    }

    @Override
    public byte @Nullable [] cached() {
      return null;
    }

    @Override
    public void cache(byte[] bytes) {}
  }

  @Test
  void nodeWithADivergedStateStopsServing() throws IOException {
    startTamperedFollower(Tampered::falsify);
    ReplicatedLog log = nodes.get("n1").node();
    applied(log, put("good", 1));
    applied(log, put("poison", 1));
    TestNodes.await(
        "n3 stops serving", () -> nodes.get("n3").node().unavailableReason() == Refusal.DIVERGED);
    for (String name : nodes.names()) {
      TestNodes.await(
          name + " has the alarm",
          () -> nodes.alarms(name).matches("state_differs: .*StateDiverged.*"));
    }
    assertEquals(Refusal.DIVERGED, nodes.get("n3").node().barrier().reach().join().refusal());
    assertEquals(Refusal.DIVERGED, nodes.get("n3").node().barrier().unavailableReason());
    applied(log, put("after", 1));
    assertNull(nodes.get("n1").node().barrier().reach().join().refusal());

    assertEquals(new ChangeReply.Done("n3"), nodes.get("n1").node().cluster().remove("n3").join());
    for (String name : List.of("n1", "n2")) {
      TestNodes.await("the alarm is over", () -> nodes.alarms(name).isEmpty());
    }
    nodes.joinAgain("n3", "n1");
    nodes.names().forEach(name -> assertEquals("", nodes.alarms(name)));
  }

  /**
   * Starts n3 with a tampered state while another node leads. As the leader, n3 would step down at
   * the wrong entry, and writes would rightly be refused meanwhile.
   */
  private void startTamperedFollower(UnaryOperator<LogEntry> wrong, StoredValue... needed)
      throws IOException {
    nodes.start("n1", nodes.together());
    nodes.start("n2", nodes.together());
    assertNotNull(nodes.leader());
    nodes.start("n3", nodes.together(), state -> new Tampered(state, wrong, List.of(needed)));
    TestNodes.await(
        "all know the leader",
        () ->
            List.of("n1", "n2", "n3").stream()
                .allMatch(name -> nodes.get(name).node().unavailableReason() == null));
  }

  /** A state that treats the entry with the key {@code poison} wrongly. */
  private record Tampered(
      ReplicatedState state, UnaryOperator<LogEntry> wrong, List<StoredValue> needed)
      implements ReplicatedState {
    static LogEntry fail(LogEntry entry) {
      throw new IllegalStateException("this version cannot do that");
    }

    static LogEntry falsify(LogEntry entry) {
      return new LogEntry(entry.term(), entry.index(), batch(put("poison", 2)));
    }

    @Override
    public List<Outcome> apply(LogEntry entry) {
      boolean poison =
          entry.batch().commands().getFirst() instanceof Command.Put put
              && put.key().equals(Key.of("poison"));
      return state.apply(poison ? wrong.apply(entry) : entry);
    }

    @Override
    public List<StoredValue> neededValues(CommandBatch batch) {
      return needed;
    }

    @Override
    public AppliedState view() {
      return state.view();
    }

    @Override
    public StateImage image() {
      return state.image();
    }

    @Override
    public boolean forEachStored(Consumer<StoredValue> visitor) {
      return state.forEachStored(visitor);
    }

    @Override
    public void trimHistory() {
      state.trimHistory();
    }

    @Override
    public boolean dropCompacted() {
      return state.dropCompacted();
    }

    @Override
    public StateLoader loader() {
      return state.loader();
    }

    @Override
    public void install(StateLoader loaded, AppliedState view) {
      state.install(loaded, view);
    }
  }
}
