package io.raftkv.application.shard;

import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.group.Group;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardStep;
import io.raftkv.domain.state.RequestLimits;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves the keys of shards that come or go. The node that leads the group which has the keys does
 * that. If it fails, the next leader begins anew.
 */
public final class ShardMover {
  /** The time after which a split is given up if the new group has still not formed. */
  private static final Duration FORMING = Duration.ofMinutes(1);

  private final ShardGroups groups;
  private final Duration settling;
  private final Consumer<String> log;
  private final Map<Long, Long> formingNanos = new HashMap<>(); // when this node began to wait

  /**
   * Creates a mover.
   *
   * @param settling the time for all nodes to open the group of a new shard, and for watches to
   *     begin that were asked for before keys have moved
   * @param log takes a line for the operator when something has ended or failed
   */
  public ShardMover(ShardGroups groups, Duration settling, Consumer<String> log) {
    this.settling = settling;
    this.groups = groups;
    this.log = log;
  }

  /** Moves what has to move now. Blocks, so it needs a thread of its own. */
  public void look() throws InterruptedException {
    if (shards().isEmpty()) {
      return;
    }
    formingNanos
        .keySet()
        .retainAll(
            shards().stream()
                .filter(shard -> shard.attempt() == 0 && led(shard.source()) != null)
                .map(Shard::id)
                .toList());
    for (Shard shard : shards()) {
      try {
        look(shard);
      } catch (Relocation.Stopped | CompletionException e) {
        log.accept("shard " + shard.id() + " waits for another attempt: " + e.getMessage());
      }
      tidy(shard.id());
    }
    tidy(0);
  }

  private void look(Shard shard) throws Relocation.Stopped, InterruptedException {
    if (!shard.isLive() && led(0) != null && age(shard) > RequestLimits.STANDARD.idleMillis()) {
      remove(shard); // nobody repeats a request to it any more
    }
    LocalPlace source = groups.map().hasTurn(shard) ? led(shard.source()) : null;
    if (source != null
        && (shard.attempt() > 0 || (age(shard) >= settling.toMillis() && hasFormed(shard)))) {
      move(shard, source);
    }
  }

  /** Returns the group if this node leads it, and null otherwise. */
  private @Nullable LocalPlace led(long id) {
    Group group = id == 0 ? groups.first() : groups.of(id);
    return group != null
            && group.store().isOpen()
            && group.replication().cluster().leadership().isLeader()
        ? new LocalPlace(groups, id, group)
        : null;
  }

  /** Returns the time since the shard's stage began, in milliseconds. */
  private long age(Shard shard) {
    return groups.first().replication().clock().millis() - shard.sinceMillis();
  }

  /**
   * Returns the group that takes the keys. A new one takes steps before it is ready for clients.
   */
  private Place target(Shard shard) {
    Group group = shard.stage() == Shard.Stage.FILLING ? groups.of(shard.id()) : null;
    return group != null && Part.takesPart(group)
        ? new LocalPlace(groups, shard.id(), group)
        : Part.place(shard.target(), groups);
  }

  /** Returns whether the group of a new shard has a leader. Gives the split up if none comes. */
  private boolean hasFormed(Shard shard) {
    if (target(shard).holds(shard.range()).join().refusal() == null) {
      return true;
    }
    long now = System.nanoTime();
    if (now - formingNanos.computeIfAbsent(shard.id(), _ -> now) > FORMING.toNanos()) {
      // Later splits of the same shard lie between this one and the rest, so they go first.
      for (Shard other : shards().reversed()) {
        if (other.id() == shard.id() || (shard.partner() != 0 && other.occupies(shard.partner()))) {
          remove(other);
          log.accept(
              "shard "
                  + other.id()
                  + " is given up, and its keys stay where they are: the nodes "
                  + String.join(", ", shard.replicas().keySet())
                  + " did not form a group");
        }
      }
    }
    return false;
  }

  private void remove(Shard shard) {
    var _ =
        groups
            .first()
            .commit()
            .submit(new Command.ForShards(new ShardStep.Remove(shard.id())))
            .join();
  }

  private void move(Shard shard, LocalPlace source)
      throws Relocation.Stopped, InterruptedException {
    Map<String, String> nodes = nodesOf(shard.target());
    BooleanSupplier mayGoOn =
        () -> led(source.id()) != null && nodesOf(shard.target()).equals(nodes);
    Place first = LocalPlace.first(groups);
    long attempt =
        Relocation.submit(first, new ShardStep.Advance(shard.id(), shard.stage(), true), mayGoOn)
            .number();
    Place target = target(shard);
    // Changes of the users reach the target from now on. Those from before have to come from here.
    if (groups.first().readGate().whenReadable(ReadConsistency.LINEARIZABLE).join().refusal()
            != null
        || !new DirectorySpread(groups).tell(target).join()) {
      throw new Relocation.Stopped("the group does not take the users");
    }
    new Relocation(source, target, shard, attempt, mayGoOn).run();
    boolean ends = shard.move().back();
    var _ =
        Relocation.submit(
            first,
            new ShardStep.Advance(
                shard.id(), ends ? Shard.Stage.ENDED : Shard.Stage.SERVING, false),
            mayGoOn);
    var _ = groups.first().readGate().whenReadable(ReadConsistency.LINEARIZABLE).join();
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

  /**
   * Deletes the copies that a group still has of keys that it gave away. The table names the moves
   * that had begun before, and the group refuses the deletion once a later move has reached it.
   */
  private void tidy(long id) throws InterruptedException {
    LocalPlace place = led(id);
    if (place == null) {
      return;
    }
    StateMachine state = place.group().stateMachine();
    long attempt = state.territory().attempt();
    if (state.territory().held().isAll()
        || strays(id, state).isEmpty()
        || groups.first().readGate().whenReadable(ReadConsistency.LINEARIZABLE).join().refusal()
            != null) {
      return;
    }
    try {
      for (KeyRange range : strays(id, state)) {
        Relocation.discard(place, attempt, range, () -> led(id) != null);
      }
    } catch (Relocation.Stopped e) {
      log.accept("shard " + id + " keeps copies of keys for now: " + e.getMessage());
    }
  }

  /** Returns the ranges in which the group has keys that it does not need. */
  private List<KeyRange> strays(long id, StateMachine state) {
    KeyRanges others = state.territory().held().complement();
    for (Shard shard : shards()) {
      if (shard.occupies(id) || (shard.source() == id && age(shard) < settling.toMillis())) {
        others = others.without(shard.range());
      }
    }
    long revision = state.view().revision();
    return others.parts().stream()
        .filter(range -> state.counter().count(range, revision) > 0)
        .toList();
  }

  /** Returns the shards of the table, by ascending id. */
  public List<Shard> shards() {
    return groups.map().all();
  }
}
