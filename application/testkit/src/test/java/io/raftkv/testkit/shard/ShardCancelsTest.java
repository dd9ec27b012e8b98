package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.Shards.Reply;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.shard.control.ShardAdminService;
import io.raftkv.application.shard.placement.BalancerOptions;
import io.raftkv.application.shard.transfer.RangeTransferWorker;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Transfers of keys are cancelled at every step, while their source or their target has no quorum.
 */
final class ShardCancelsTest extends ShardsTestCase {
  private static final KeyRange KEYS = range("m", "n");
  private static final List<Class<? extends ShardCommand>> STEPS =
      List.of(
          ShardCommand.SetStage.class,
          ShardCommand.Discard.class,
          ShardCommand.Ingest.class,
          ShardCommand.Release.class,
          ShardCommand.Acquire.class);

  private final long seed = Long.getLong("raftkv.seed", 1);
  private final Random random = new Random(seed);
  private final Map<Key, Value> written = new HashMap<>();
  private final Queue<String> results = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean wasServedTwice = new AtomicBoolean();
  private final AtomicInteger tasks = new AtomicInteger();
  private final RangeTransferWorker quick =
      new RangeTransferWorker(groups, Duration.ofMillis(1), logged::add);
  private final ShardAdminService admin =
      new ShardAdminService(
          groups,
          new BalancerOptions(1, 1, Duration.ZERO, Duration.ZERO, 0, 0, Duration.ZERO),
          results::add);

  private void transferUntil(String what, BooleanSupplier holds) {
    await(
        what + " with seed " + seed,
        () -> {
          if (holds.getAsBoolean()) {
            return true;
          }
          quick.start(
              task -> {
                tasks.incrementAndGet();
                Thread.startVirtualThread(
                    () -> {
                      task.run();
                      tasks.decrementAndGet();
                    });
              });
          return false;
        });
  }

  private boolean serves(long id) {
    Group group = groups.of(id);
    return group != null
        && !group.stateMachine().ownership().isUndivided()
        && group.stateMachine().ownership().owns(List.of(KEYS));
  }

  private void write() {
    String key = "m" + random.nextInt(10);
    String value = "v" + random.nextInt();
    assertInstanceOf(WriteReply.Applied.class, put(store(), key, value));
    written.put(Key.of(key), Value.of(value));
  }

  private Map<Key, Value> read() {
    PageReply page =
        store().scan(new PageQuery(KEYS, false, 99, 9_999, ReadConsistency.LINEARIZABLE)).join();
    return assertInstanceOf(PageReply.Page.class, page).entries().stream()
        .collect(Collectors.toMap(KeyEntry::key, entry -> entry.versioned().value()));
  }

  /** Begins to merge the shard of the keys, or to give them one. */
  private Shard begin(long neighbour) {
    Shard now = groups.map().shardOf(Key.of("m"));
    ShardCommand step =
        now == null || now.id() == neighbour
            ? new ShardCommand.Add(KEYS, Map.of("n1", "host:1"), false)
            : new ShardCommand.Merge(now.id(), random.nextBoolean() ? neighbour : 0);
    long id = assertInstanceOf(Outcome.ShardCommandApplied.class, step(step)).number();
    await("the group is open", () -> groups.of(id) != null);
    return Objects.requireNonNull(groups.map().find(id));
  }

  /** Runs the transfer until it takes a random step. The group loses its quorum with that step. */
  private void failDuring(Shard transfer, long failing) {
    Class<? extends ShardCommand> kind = STEPS.get(random.nextInt(STEPS.size()));
    boolean isLost = random.nextBoolean();
    AtomicBoolean hasFailed = new AtomicBoolean();
    for (long id : new HashSet<>(List.of(0L, transfer.source(), transfer.target()))) {
      groups.fail(
          id,
          batch -> {
            // The target is asked first, since the source never serves again after it.
            wasServedTwice.compareAndSet(
                false, serves(transfer.target()) && serves(transfer.source()));
            if (hasFailed.get()
                || !(batch.commands().getFirst() instanceof Command.ShardOp(ShardCommand step))
                || !kind.isInstance(step)) {
              return null;
            }
            groups.quorum(failing, false);
            hasFailed.set(true);
            return isLost ? new AppendReply.Unknown("the leader has failed") : null;
          });
    }
    transferUntil("the failure", hasFailed::get);
  }

  /** Cancels a transfer and restores the quorum, as the runbook says. Returns its outcome. */
  private String cancel(Shard transfer, long failing) {
    if (failing == transfer.source()) {
      await("the former leader stops", () -> tasks.get() == 0);
    }
    boolean isReleased = !serves(transfer.source());
    Reply reply = admin.change(new Shards.Cancel(transfer.id())).join();
    if (reply instanceof Reply.Begun && failing == transfer.target()) {
      write(); // the keys do not wait for the target
    }
    groups.quorum(failing, true);
    boolean isCancelled = reply instanceof Reply.Begun;
    if (reply instanceof Reply.Pending) {
      await("the pending cancellation ends", () -> !results.isEmpty());
      isCancelled = results.remove().endsWith(" is cancelled");
      assertEquals(!isReleased, isCancelled);
    }
    transferUntil("the end of the move", () -> !groups.map().isBusy(transfer.id()));
    await("all steps have ended", () -> tasks.get() == 0);
    assertEquals(
        List.of(isCancelled, !isCancelled),
        List.of(serves(transfer.source()), serves(transfer.target())),
        reply + " with seed " + seed);
    return reply.getClass().getSimpleName() + (isCancelled ? ", cancelled" : ", moved");
  }

  @Test
  void noKeyIsLostOrServedTwice() throws InterruptedException {
    long neighbour = split(range("a", "m"));
    Set<String> ends = new HashSet<>();
    for (int round = 0; round < Integer.getInteger("raftkv.runs", 60); round++) {
      write();
      Shard transfer = begin(neighbour);
      long failing =
          transfer.partner() == 0 || random.nextBoolean() ? transfer.id() : transfer.partner();
      failDuring(transfer, failing);
      ends.add(cancel(transfer, failing));
      assertFalse(wasServedTwice.get(), "seed " + seed);
      assertEquals(written, read(), "seed " + seed);
    }
    assertEquals(
        Set.of("Begun, cancelled", "Failed, moved", "Pending, cancelled", "Pending, moved"), ends);
  }

  @Test
  void aNewLeaderLeavesTimeForAPendingCancellation() throws InterruptedException {
    long id = split(KEYS);
    step(new ShardCommand.Merge(id, 0));
    RangeTransferWorker elected = new RangeTransferWorker(groups, Duration.ofDays(1), logged::add);
    List<Runnable> transfers = new ArrayList<>();
    groups.quorum(id, false);
    elected.start(transfers::add);
    groups.quorum(id, true);
    await(
        "a node that has led all the time would move the keys",
        () -> {
          new RangeTransferWorker(groups, Duration.ofDays(1), logged::add).start(transfers::add);
          return !transfers.isEmpty();
        });
    transfers.clear();
    elected.start(transfers::add);
    assertEquals(List.of(), transfers);
  }
}
