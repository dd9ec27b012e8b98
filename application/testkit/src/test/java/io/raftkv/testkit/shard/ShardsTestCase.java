package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.application.shard.transfer.RangeTransferWorker;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.state.StateMachine;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;

/**
 * The base of tests that use a store over several in-memory groups. The keys that begin with m/ can
 * get a shard of their own.
 */
public abstract class ShardsTestCase {
  public static final Caller ANYBODY = new Caller.Unchecked(Origin.of("127.0.0.1", true, "r1"));
  private static final KeyRange MOVED = KeyRange.prefix("m/".getBytes(StandardCharsets.UTF_8));

  public final InMemoryGroups groups = new InMemoryGroups();
  final InMemoryGroups clientNode; // the node that clients use
  private final ShardedStores stores;
  final Queue<String> logged = new ConcurrentLinkedQueue<>();
  RangeTransferWorker worker = new RangeTransferWorker(groups, Duration.ofMillis(100), logged::add);

  /** Creates a case in which clients use a node that has all shards. */
  protected ShardsTestCase() {
    this(false);
  }

  /**
   * Creates a case.
   *
   * @param isRemote whether clients use a node that must ask another one about shards
   */
  protected ShardsTestCase(boolean isRemote) {
    clientNode = isRemote ? new InMemoryGroups(groups) : groups;
    stores = new ShardedStores(clientNode);
  }

  @AfterEach
  void close() {
    clientNode.close();
    groups.close();
  }

  public KeyValueStore store() {
    return stores.forCaller(ANYBODY);
  }

  /** Returns a store that can only scan, and does so with the function. */
  static KeyValueStore scanning(Function<PageQuery, PageReply> scan) {
    return (KeyValueStore)
        Proxy.newProxyInstance(
            KeyValueStore.class.getClassLoader(),
            new Class<?>[] {KeyValueStore.class},
            (_, _, arguments) ->
                CompletableFuture.completedFuture(scan.apply((PageQuery) arguments[0])));
  }

  public static void await(String what, BooleanSupplier holds) {
    long deadline = System.nanoTime() + 30_000_000_000L;
    while (!holds.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "not in time: " + what);
      LockSupport.parkNanos(100_000);
    }
  }

  public static WriteReply put(KeyValueStore store, String key, String value) {
    return store
        .put(
            new Command.Put(Key.of(key), Value.of(value), Command.NO_DEADLINE, Precondition.NONE),
            null)
        .join();
  }

  /** Returns the state of a group, with all that was written through other nodes. */
  public StateMachine state(long shard) {
    Group group = Objects.requireNonNull(groups.of(shard));
    group.readGate().whenReadable(ReadConsistency.LINEARIZABLE).join();
    return group.stateMachine();
  }

  Outcome step(ShardCommand step) {
    return assertInstanceOf(
            WriteReply.Applied.class,
            groups.first().commit().submit(new Command.ShardOp(step)).join())
        .outcome();
  }

  public long split() throws InterruptedException {
    return split(MOVED);
  }

  long split(KeyRange range) throws InterruptedException {
    long id =
        assertInstanceOf(
                Outcome.ShardCommandApplied.class,
                step(new ShardCommand.Add(range, Map.of("n1", "host:1"), false)))
            .number();
    await("the group is open", () -> groups.of(id) != null);
    awaitTransfer(id);
    return id;
  }

  void merge(long id) throws InterruptedException {
    merge(id, 0);
  }

  void merge(long id, long into) throws InterruptedException {
    assertInstanceOf(Outcome.ShardCommandApplied.class, step(new ShardCommand.Merge(id, into)));
    awaitTransfer(id);
  }

  private void awaitTransfer(long id) throws InterruptedException {
    while (groups.map().isBusy(id)) {
      worker.start(Runnable::run);
      LockSupport.parkNanos(1_000_000);
    }
    await(
        "all nodes know of the move",
        () -> !clientNode.map().isBusy(id) && clientNode.map().all().equals(groups.map().all()));
  }

  public static KeyRange range(String from, String to) {
    return new KeyRange(Key.of(from), true, Key.of(to), false);
  }
}
