package io.raftkv.application.shard.transfer;

import io.raftkv.application.group.Group;
import io.raftkv.application.log.RecentBarrier;
import io.raftkv.application.shard.routing.AuthStatePropagator;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.ShardHandle;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Transfers keys between groups for the splits and merges in the shard map. The node that leads the
 * group which has the keys does that. If it fails, the next leader begins anew. Each transfer has a
 * thread of its own, so one that stalls holds up no other.
 */
public final class RangeTransferWorker {
  /** The time after which a split is given up if the new group has still not formed. */
  private static final Duration FORMING = Duration.ofMinutes(1);

  private final LocalReplicas groups;
  private final Duration settling;
  private final Consumer<String> log;
  private final TransferQueue queue;
  private final Map<Long, Long> formingNanos = new ConcurrentHashMap<>(); // when the wait began
  private final Map<Long, Long> pausedNanos = new ConcurrentHashMap<>();
  private final Set<Long> transferring = ConcurrentHashMap.newKeySet();
  private final Set<Long> tidying = ConcurrentHashMap.newKeySet();

  /** Work that blocks. */
  private interface Task {
    void run() throws InterruptedException;
  }

  /**
   * Creates a worker.
   *
   * @param settling the time for all nodes to open the group of a new shard, and for watches to
   *     begin that were asked for before keys have moved. It is also the pause after a failure or
   *     an election, and the time for which a stalled transfer keeps its turn
   * @param log takes a line for the operator when something has ended or failed
   */
  public RangeTransferWorker(LocalReplicas groups, Duration settling, Consumer<String> log) {
    this.settling = settling;
    this.groups = groups;
    this.log = log;
    this.queue = new TransferQueue(settling, groups.environment().scheduler());
  }

  /**
   * Begins the transfers that are due. Blocks while the first group has no leader.
   *
   * @param threads runs each task at once; the tasks block
   */
  public void start(Executor threads) {
    if (shards().isEmpty()) {
      return;
    }
    formingNanos
        .keySet()
        .retainAll(
            shards().stream()
                .filter(shard -> shard.epoch() == 0 && led(shard.source()) != null)
                .map(Shard::id)
                .toList());
    pausedNanos.values().removeIf(at -> groups.nanoTime() - at >= settling.toNanos());
    for (Shard shard : shards()) {
      long id = shard.id();
      LocalShard source = groups.map().mayTransferNow(shard) ? led(shard.source()) : null;
      if (source == null && shard.isMoving() && shard.epoch() > 0) {
        // A new leader pauses, so that a cancellation which has waited for a quorum comes first.
        pausedNanos.put(id, groups.nanoTime());
      }
      if (source != null && isDue(shard, source)) {
        begin(threads, transferring, id, () -> runTransfers(shard, source));
      }
      beginToTidy(threads, id);
    }
    beginToTidy(threads, 0);
  }

  /** Runs the task unless one for the same id is running. */
  private static void begin(Executor threads, Set<Long> running, long id, Task task) {
    if (running.add(id)) {
      threads.execute(
          () -> {
            try {
              task.run();
            } catch (InterruptedException stopping) {
              Thread.currentThread().interrupt();
            } finally {
              running.remove(id);
            }
          });
    }
  }

  private boolean isDue(Shard shard, LocalShard source) {
    if (shard.epoch() == 0) {
      return age(shard) >= settling.toMillis() && !pausedNanos.containsKey(shard.id());
    }
    // A replica that lags must hear that keys have left its group before they can return.
    long waitMillis = Math.min(settling.toMillis(), RecentBarrier.LAG_MAX.toMillis());
    return !serves(source, shard)
        || (age(shard) >= waitMillis && !pausedNanos.containsKey(shard.id()));
  }

  /** Returns whether the source still serves the keys. Otherwise clients wait for the transfer. */
  private static boolean serves(LocalShard source, Shard shard) {
    return source.group().stateMachine().ownership().owns(List.of(shard.range()));
  }

  private void runTransfers(Shard shard, LocalShard source) throws InterruptedException {
    try {
      if (shard.epoch() > 0 || hasFormed(shard)) {
        if (serves(source, shard)) {
          queue.take(shard);
        }
        transfer(shard, source);
      }
    } catch (RangeTransferTask.Stopped | CompletionException | UnreadableValueException e) {
      // A value may be damaged until its repair, or may have left the history during the attempt.
      if (isUnderWay(shard)) {
        pausedNanos.put(shard.id(), groups.nanoTime());
        log.accept("shard " + shard.id() + " waits for another attempt: " + e.getMessage());
      }
    } finally {
      queue.end(shard);
    }
  }

  /** Returns whether the shard map still has the transfer that this entry describes. */
  private boolean isUnderWay(Shard shard) {
    Shard now = groups.map().find(shard.id());
    return now != null
        && now.stage() == shard.stage()
        && now.partner() == shard.partner()
        && now.sinceMillis() == shard.sinceMillis()
        && now.range().equals(shard.range());
  }

  /** Returns the group if this node leads it, and null otherwise. */
  private @Nullable LocalShard led(long id) {
    Group group = groups.of(id);
    return group != null && group.store().isOpen() && group.replication().cluster().leads()
        ? new LocalShard(groups, id, group)
        : null;
  }

  /** Returns the time since the shard's stage began, in milliseconds. */
  private long age(Shard shard) {
    return groups.cluster().reachedMillis() - shard.sinceMillis();
  }

  /**
   * Returns the group that takes the keys. A new one takes commands before it is ready for clients.
   */
  private ShardHandle target(Shard shard) {
    Group group = shard.stage() == Shard.Stage.FILLING ? groups.of(shard.id()) : null;
    return group != null && ShardLocator.takesPart(group)
        ? new LocalShard(groups, shard.id(), group)
        : ShardLocator.byId(shard.target(), groups);
  }

  /** Returns whether the group of a new shard has a leader. Gives the split up if none comes. */
  private boolean hasFormed(Shard shard) {
    if (target(shard).ownership(shard.range()).join().refusal() == null) {
      return true;
    }
    long now = groups.nanoTime();
    if (now - formingNanos.computeIfAbsent(shard.id(), _ -> now) > FORMING.toNanos()) {
      List<Shard> splits = new ArrayList<>(groups.map().dependents(shard));
      splits.add(shard);
      for (Shard split : splits) {
        remove(split);
        log.accept(
            "shard "
                + split.id()
                + " is given up, and its keys stay where they are: the nodes "
                + String.join(", ", shard.replicas().keySet())
                + " did not form a group");
      }
    }
    return false;
  }

  private void remove(Shard shard) {
    var _ =
        LocalShard.first(groups)
            .submit(new Command.ShardOp(new ShardCommand.Remove(shard.id())))
            .join();
  }

  private void transfer(Shard shard, LocalShard source)
      throws RangeTransferTask.Stopped, InterruptedException {
    Map<String, String> nodes = nodesOf(shard.target());
    BooleanSupplier mayGoOn =
        () ->
            led(source.id()) != null && isUnderWay(shard) && nodesOf(shard.target()).equals(nodes);
    ShardHandle first = LocalShard.first(groups);
    TransferEpoch shardMapEpoch = TransferEpoch.fixed(0, mayGoOn, groups.environment().scheduler());
    // The next command could begin a merge again that was cancelled during the wait.
    shardMapEpoch.check();
    long number =
        shardMapEpoch
            .submit(first, _ -> new ShardCommand.SetStage(shard.id(), shard.stage(), true))
            .number();
    ShardHandle target = target(shard);
    // Changes of the users reach the target from now on. Those from before have to come from here.
    // The shard map is fresh afterwards, so a transfer that was cancelled before sends no command.
    if (groups.cluster().whenCurrent().join().refusal() != null
        || !new AuthStatePropagator(groups).propagate(target).join()) {
      throw new RangeTransferTask.Stopped("the group does not take the users");
    }
    TransferEpoch epoch =
        new TransferEpoch(
            first,
            shard.id(),
            number,
            mayGoOn,
            () -> queue.extend(shard),
            groups.environment().scheduler());
    epoch.check();
    new RangeTransferTask(source, target, shard, epoch).run();
    boolean ends = shard.transfer().back();
    Shard.Stage next = ends ? Shard.Stage.ENDED : Shard.Stage.SERVING;
    var _ = shardMapEpoch.submit(first, _ -> new ShardCommand.SetStage(shard.id(), next, false));
    var _ = groups.cluster().whenCurrent().join();
    log.accept(
        "shard "
            + shard.id()
            + (ends
                ? " has ended, and its keys are in shard " + shard.partner()
                : " serves its keys"));
  }

  private Map<String, String> nodesOf(long id) {
    Shard shard = groups.map().find(id);
    return shard != null ? shard.replicas() : Map.of();
  }

  private void beginToTidy(Executor threads, long id) {
    LocalShard replica = led(id);
    if (replica != null && !strays(id, replica.group().stateMachine()).isEmpty()) {
      begin(threads, tidying, id, () -> tidy(replica));
    }
  }

  /**
   * Deletes the copies that a group has of keys that it gave away, or did not get in the end. The
   * shard map names the transfers that had begun before, and the group refuses the deletion once a
   * later transfer has reached it.
   */
  private void tidy(LocalShard replica) throws InterruptedException {
    long id = replica.id();
    StateMachine state = replica.group().stateMachine();
    TransferEpoch epoch =
        TransferEpoch.fixed(
            state.ownership().epoch(), () -> led(id) != null, groups.environment().scheduler());
    if (groups.cluster().whenCurrent().join().refusal() != null) {
      return;
    }
    try {
      for (KeyRange range : strays(id, state)) {
        RangeTransferTask.discard(replica, range, epoch);
      }
    } catch (RangeTransferTask.Stopped e) {
      log.accept("shard " + id + " keeps copies of keys for now: " + e.getMessage());
    }
  }

  /** Returns the ranges in which the group has keys that it does not need. */
  private List<KeyRange> strays(long id, StateMachine state) {
    if (state.ownership().ownedRanges().isAll()) {
      return List.of();
    }
    KeyRanges others = state.ownership().ownedRanges().complement();
    if (withKeys(others, state).isEmpty()) {
      return List.of(); // the usual case, in which no group needs to go through all shards
    }
    for (Shard shard : shards()) {
      if (shard.occupies(id) || (shard.source() == id && age(shard) < settling.toMillis())) {
        others = others.without(shard.range());
      }
    }
    return withKeys(others, state);
  }

  private static List<KeyRange> withKeys(KeyRanges ranges, StateMachine state) {
    long revision = state.view().revision();
    return ranges.parts().stream()
        .filter(range -> state.counter().count(range, revision) > 0)
        .toList();
  }

  private List<Shard> shards() {
    return groups.map().all();
  }
}
