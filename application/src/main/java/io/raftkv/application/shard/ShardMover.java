package io.raftkv.application.shard;

import static io.raftkv.domain.shard.Shard.Stage.ENDED;
import static io.raftkv.domain.shard.Shard.Stage.FILLING;
import static io.raftkv.domain.shard.Shard.Stage.RETURNING;
import static io.raftkv.domain.shard.Shard.Stage.SERVING;

import io.raftkv.application.group.Group;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardStep;
import io.raftkv.domain.state.RequestLimits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Moves the keys of shards that come or go. The node that leads a shard's group does that, because
 * it has both groups. If it fails, the next leader begins anew.
 */
public final class ShardMover {
  private final ShardGroups groups;
  private final Duration settling;
  private final Consumer<String> log;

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

  /**
   * Returns whether this node is to move the shard's keys now. Two moves at once would stop each
   * other again and again, so a shard waits for those before it.
   */
  private boolean isTurn(Shard shard) {
    Group group = groups.of(shard.id());
    return group != null
        && group.store().isOpen()
        && group.replication().cluster().leadership().isLeader()
        && shards().stream().noneMatch(other -> isBefore(other, shard));
  }

  private BooleanSupplier turn(Shard shard) {
    return () -> isTurn(shard);
  }

  private static boolean isBefore(Shard other, Shard shard) {
    boolean isMoving = other.stage() == FILLING || other.stage() == RETURNING;
    boolean waits = shard.stage() == SERVING || shard.stage() == ENDED || other.id() < shard.id();
    return isMoving && waits && other.attempt() > 0 && other.id() != shard.id();
  }

  /** Moves what has to move now. Blocks, so it needs a thread of its own. */
  public void look() throws InterruptedException {
    forgetEnded();
    for (Shard shard : shards()) {
      Group group = groups.of(shard.id());
      if (group == null || !isTurn(shard)) {
        continue;
      }
      boolean isSettled = age(shard) >= settling.toMillis();
      try {
        switch (shard.stage()) {
          case FILLING -> {
            if (isSettled) {
              fill(shard, group);
            }
          }
          case SERVING -> {
            if (isSettled) {
              tidy(shard, groups.first());
            }
          }
          case RETURNING -> takeBack(shard, group);
          case ENDED -> {
            if (isSettled) {
              tidy(shard, group);
            }
          }
        }
      } catch (Relocation.Stopped e) {
        log.accept("shard " + shard.id() + " waits for another attempt: " + e.getMessage());
      } catch (CompletionException e) {
        log.accept("shard " + shard.id() + " waits for another attempt: " + e.getCause());
      }
    }
  }

  /** Returns the time since the shard's stage began, in milliseconds. */
  private long age(Shard shard) {
    return groups.first().replication().clock().millis() - shard.sinceMillis();
  }

  private long begin(Shard shard) throws Relocation.Stopped, InterruptedException {
    return Relocation.submit(
            groups.first(), new ShardStep.Advance(shard.id(), shard.stage(), true), turn(shard))
        .number();
  }

  private void fill(Shard shard, Group group) throws Relocation.Stopped, InterruptedException {
    long attempt = begin(shard);
    if (!new DirectorySpread(groups).tell(group).join()) {
      throw new Relocation.Stopped("the group does not take the users");
    }
    new Relocation(groups.first(), group, shard, attempt, turn(shard)).run();
    var _ =
        Relocation.submit(
            groups.first(), new ShardStep.Advance(shard.id(), SERVING, false), turn(shard));
    log.accept("shard " + shard.id() + " serves its keys");
  }

  /** Deletes the copy that the group still has of the keys that it gave away. */
  private void tidy(Shard shard, Group group) throws Relocation.Stopped, InterruptedException {
    boolean[] has = new boolean[1];
    group
        .stateMachine()
        .keySpace()
        .scan(
            shard.range(),
            Long.MAX_VALUE,
            false,
            _ -> {
              has[0] = true;
              return false;
            });
    if (has[0]) {
      Relocation.discard(group, begin(shard), shard.range(), turn(shard));
    }
  }

  private void takeBack(Shard shard, Group group) throws Relocation.Stopped, InterruptedException {
    long attempt = begin(shard);
    new Relocation(group, groups.first(), shard, attempt, turn(shard)).run();
    var _ =
        Relocation.submit(
            groups.first(), new ShardStep.Advance(shard.id(), ENDED, false), turn(shard));
    log.accept("shard " + shard.id() + " has ended, and its keys are in the first group again");
  }

  /** Removes the shards that ended so long ago that nobody repeats a request to them. */
  private void forgetEnded() {
    if (groups.first().replication().cluster().leadership().isLeader()) {
      for (Shard shard : shards()) {
        if (shard.stage() == ENDED && age(shard) > RequestLimits.STANDARD.idleMillis()) {
          var _ =
              groups
                  .first()
                  .commit()
                  .submit(new Command.ForShards(new ShardStep.Remove(shard.id())));
        }
      }
    }
  }

  /** Returns the shards of the table, by ascending id. */
  public List<Shard> shards() {
    return groups.first().stateMachine().territory().shards();
  }
}
