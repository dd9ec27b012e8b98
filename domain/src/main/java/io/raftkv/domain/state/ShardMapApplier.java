package io.raftkv.domain.state;

import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Applies the steps that change the shard map. Apply thread only. */
final class ShardMapApplier {
  private static final Outcome REFUSED = new Outcome.ShardCommandRejected();

  private final ShardOwnership ownership;
  private final ShardMap before;
  private final List<Shard> shards;
  private List<ShardEntry.NoSplitRange> noSplitRanges;
  private final List<ShardEntry.CompletedTransfer> completedTransfers;
  private final long nowMillis;

  private ShardMapApplier(ShardOwnership ownership, long nowMillis) {
    this.ownership = ownership;
    this.nowMillis = nowMillis;
    this.before = ownership.map();
    this.shards = new ArrayList<>(before.all());
    this.noSplitRanges = before.noSplitRanges();
    this.completedTransfers = new ArrayList<>(before.completedTransfers());
  }

  /** Applies a step. Readers of the shard map see all of it or nothing. */
  static Outcome apply(ShardCommand.MapCommand step, ShardOwnership ownership, long nowMillis) {
    ShardMapApplier applier = new ShardMapApplier(ownership, nowMillis);
    Outcome outcome = applier.apply(step);
    if (outcome instanceof Outcome.ShardCommandApplied) {
      applier.completedTransfers.removeIf(
          old -> nowMillis - old.atMillis() > RequestLimits.STANDARD.idleMillis());
      ownership.replace(
          new ShardMap(applier.shards, applier.noSplitRanges, applier.completedTransfers));
    }
    return outcome;
  }

  private Outcome apply(ShardCommand.MapCommand step) {
    return switch (step) {
      case ShardCommand.Add add -> add(add);
      case ShardCommand.SetStage setStage -> setStage(setStage);
      case ShardCommand.Merge(long id, long into) -> merge(id, into);
      case ShardCommand.SetReplicas(long id, Map<String, String> replicas) -> {
        Shard shard = before.find(id);
        if (shard == null || shard.epoch() == 0 || replicas.isEmpty()) {
          yield REFUSED;
        }
        put(shard.withReplicas(replicas));
        yield done(id);
      }
      case ShardCommand.Remove(long id) -> remove(id);
      case ShardCommand.Renumber(long id, long epoch) -> {
        Shard shard = moving(id, epoch);
        yield shard == null
            ? REFUSED
            : setStage(new ShardCommand.SetStage(id, shard.stage(), true));
      }
      case ShardCommand.Cancel(long id, long epoch) -> {
        Shard shard = moving(id, epoch);
        yield shard == null ? REFUSED : cancel(shard);
      }
      case ShardCommand.KeepTogether(ShardEntry.NoSplitRange keys) -> {
        noSplitRanges = before.keepingTogether(keys).noSplitRanges();
        yield before.isInOneGroup(keys.range()) ? done(0) : REFUSED;
      }
      case ShardCommand.AllowSplit(KeyRange range) -> {
        noSplitRanges = before.allowingSplit(range).noSplitRanges();
        yield noSplitRanges.equals(before.noSplitRanges()) ? REFUSED : done(0);
      }
    };
  }

  private static Outcome done(long number) {
    return new Outcome.ShardCommandApplied(number, false);
  }

  private void put(Shard changed) {
    shards.replaceAll(shard -> shard.id() == changed.id() ? changed : shard);
  }

  private Outcome add(ShardCommand.Add add) {
    OptionalLong source = before.sourceOf(add.range());
    if (source.isEmpty()) {
      return REFUSED;
    }
    KeyRange range = KeyRanges.of(List.of(add.range())).parts().getFirst();
    Shard parent = before.find(source.getAsLong());
    if (parent != null) {
      put(
          parent.withRange(
              KeyRanges.of(List.of(parent.range())).without(range).parts().getFirst()));
    }
    long id = ownership.nextId();
    shards.add(
        new Shard(
            id,
            range,
            Shard.Stage.FILLING,
            0,
            nowMillis,
            add.replicas(),
            source.getAsLong(),
            add.automatic()));
    return done(id);
  }

  private Outcome merge(long id, long into) {
    Shard shard = before.find(id);
    if (shard != null && shard.stage() == Shard.Stage.RETURNING && shard.partner() == into) {
      return done(id);
    }
    if (shard == null || !before.canMerge(id, into)) {
      return REFUSED;
    }
    put(shard.mergingInto(into, nowMillis));
    return done(id);
  }

  private Outcome setStage(ShardCommand.SetStage setStage) {
    Shard shard = before.find(setStage.id());
    int ahead = shard == null ? -1 : setStage.stage().code() - shard.stage().code();
    if (shard == null || ahead < 0 || ahead > 1) {
      return REFUSED;
    }
    if (ahead == 1 && !shard.isMoving()) {
      return completedTransfers.stream().anyMatch(transfer -> isCancelOf(shard, transfer))
          ? REFUSED
          : merge(shard.id(), 0);
    }
    if (ahead == 1) {
      completedTransfers.add(
          new ShardEntry.CompletedTransfer(
              shard.range(), shard.source(), shard.epoch(), nowMillis));
      if (setStage.stage() == Shard.Stage.ENDED && !joinPartner(shard)) {
        return REFUSED;
      }
    }
    Shard now = shard.withStage(setStage.stage(), nowMillis);
    Shard next = setStage.nextEpoch() ? now.withEpoch(ownership.nextEpoch()) : now;
    put(next);
    return done(next.epoch());
  }

  /**
   * Adds the shard's range to that of its partner, and returns whether they are neighbours. The
   * partner's row keeps the epoch, so that no later transfer gets the same number.
   */
  private boolean joinPartner(Shard shard) {
    Shard partner = before.find(shard.partner());
    KeyRange both = partner == null ? null : partner.joined(shard);
    if (partner != null && both != null) {
      put(partner.withRange(both).withEpoch(Math.max(partner.epoch(), shard.epoch())));
    }
    return partner == null || both != null;
  }

  /** Returns the shard if its keys move in this epoch, and null otherwise. */
  private @Nullable Shard moving(long id, long epoch) {
    Shard shard = before.find(id);
    return shard != null && shard.isMoving() && shard.epoch() == epoch ? shard : null;
  }

  private Outcome cancel(Shard shard) {
    if (shard.stage() == Shard.Stage.RETURNING) {
      put(shard.withStage(Shard.Stage.SERVING, nowMillis));
      completedTransfers.add(
          new ShardEntry.CompletedTransfer(shard.range(), shard.id(), shard.epoch(), nowMillis));
    } else if (joinPartner(shard)) {
      shards.remove(shard);
    } else {
      return REFUSED;
    }
    return done(shard.id());
  }

  /**
   * Returns whether the transfer is that of a cancelled merge, from the shard to itself. A late
   * step of that merge would otherwise begin another one.
   */
  private static boolean isCancelOf(Shard shard, ShardEntry.CompletedTransfer transfer) {
    return shard.isLive() && transfer.source() == shard.id() && transfer.epoch() == shard.epoch();
  }

  private Outcome remove(long id) {
    Shard shard = before.find(id);
    if (shard != null
        && shard.isLive()
        && (shard.stage() != Shard.Stage.FILLING || shard.epoch() > 0 || !joinPartner(shard))) {
      return REFUSED;
    }
    shards.removeIf(other -> other.id() == id);
    return done(id);
  }
}
