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

  private final ShardOwnership territory;
  private final ShardMap before;
  private final List<Shard> shards;
  private final List<ShardEntry.NoSplitRange> together;
  private final List<ShardEntry.CompletedTransfer> handovers;
  private final long nowMillis;

  private ShardMapApplier(ShardOwnership territory, long nowMillis) {
    this.territory = territory;
    this.nowMillis = nowMillis;
    this.before = territory.map();
    this.shards = new ArrayList<>(before.all());
    this.together = new ArrayList<>(before.together());
    this.handovers = new ArrayList<>(before.handovers());
  }

  /** Applies a step. Readers of the shard map see all of it or nothing. */
  static Outcome apply(ShardCommand.MapCommand step, ShardOwnership territory, long nowMillis) {
    ShardMapApplier writer = new ShardMapApplier(territory, nowMillis);
    Outcome outcome = writer.apply(step);
    if (outcome instanceof Outcome.ShardCommandApplied) {
      writer.handovers.removeIf(
          old -> nowMillis - old.atMillis() > RequestLimits.STANDARD.idleMillis());
      territory.replace(new ShardMap(writer.shards, writer.together, writer.handovers));
    }
    return outcome;
  }

  private Outcome apply(ShardCommand.MapCommand step) {
    return switch (step) {
      case ShardCommand.Add add -> add(add);
      case ShardCommand.SetStage advance -> advance(advance);
      case ShardCommand.Merge(long id, long into) -> merge(id, into);
      case ShardCommand.SetReplicas(long id, Map<String, String> replicas) -> {
        Shard shard = before.find(id);
        if (shard == null || shard.attempt() == 0 || replicas.isEmpty()) {
          yield REFUSED;
        }
        put(shard.on(replicas));
        yield done(id);
      }
      case ShardCommand.Remove(long id) -> remove(id);
      case ShardCommand.Renumber(long id, long attempt) -> {
        Shard shard = moving(id, attempt);
        yield shard == null ? REFUSED : advance(new ShardCommand.SetStage(id, shard.stage(), true));
      }
      case ShardCommand.Cancel(long id, long attempt) -> {
        Shard shard = moving(id, attempt);
        yield shard == null ? REFUSED : cancel(shard);
      }
      case ShardCommand.KeepTogether(ShardEntry.NoSplitRange keys) -> {
        together.removeIf(other -> other.range().equals(keys.range()));
        together.add(keys);
        yield before.isInOneGroup(keys.range()) ? done(0) : REFUSED;
      }
      case ShardCommand.AllowSplit(KeyRange range) -> {
        List<KeyRange> usual = KeyRanges.of(List.of(range)).parts();
        yield together.removeIf(kept -> usual.contains(kept.range())) ? done(0) : REFUSED;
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
    Shard host = before.find(source.getAsLong());
    if (host != null) {
      put(host.over(KeyRanges.of(List.of(host.range())).without(range).parts().getFirst()));
    }
    long id = territory.nextId();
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

  private Outcome advance(ShardCommand.SetStage advance) {
    Shard shard = before.find(advance.id());
    int ahead = shard == null ? -1 : advance.stage().code() - shard.stage().code();
    if (shard == null || ahead < 0 || ahead > 1) {
      return REFUSED;
    }
    if (ahead == 1 && !shard.isMoving()) {
      return handovers.stream().anyMatch(move -> isCancelOf(shard, move))
          ? REFUSED
          : merge(shard.id(), 0);
    }
    if (ahead == 1) {
      handovers.add(
          new ShardEntry.CompletedTransfer(
              shard.range(), shard.source(), shard.attempt(), nowMillis));
      if (advance.stage() == Shard.Stage.ENDED && !joinPartner(shard)) {
        return REFUSED;
      }
    }
    Shard now = shard.in(advance.stage(), nowMillis);
    Shard next = advance.nextAttempt() ? now.withAttempt(territory.nextAttempt()) : now;
    put(next);
    return done(next.attempt());
  }

  /**
   * Adds the shard's range to that of its partner, and returns whether they are neighbours. The
   * partner's row keeps the epoch, so that no later transfer gets the same number.
   */
  private boolean joinPartner(Shard shard) {
    Shard partner = before.find(shard.partner());
    KeyRange both = partner == null ? null : partner.joined(shard);
    if (partner != null && both != null) {
      put(partner.over(both).withAttempt(Math.max(partner.attempt(), shard.attempt())));
    }
    return partner == null || both != null;
  }

  /** Returns the shard if its keys move in this epoch, and null otherwise. */
  private @Nullable Shard moving(long id, long attempt) {
    Shard shard = before.find(id);
    return shard != null && shard.isMoving() && shard.attempt() == attempt ? shard : null;
  }

  private Outcome cancel(Shard shard) {
    if (shard.stage() == Shard.Stage.RETURNING) {
      put(shard.in(Shard.Stage.SERVING, nowMillis));
      handovers.add(
          new ShardEntry.CompletedTransfer(shard.range(), shard.id(), shard.attempt(), nowMillis));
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
  private static boolean isCancelOf(Shard shard, ShardEntry.CompletedTransfer move) {
    return shard.isLive() && move.source() == shard.id() && move.attempt() == shard.attempt();
  }

  private Outcome remove(long id) {
    Shard shard = before.find(id);
    if (shard != null
        && shard.isLive()
        && (shard.stage() != Shard.Stage.FILLING || shard.attempt() > 0 || !joinPartner(shard))) {
      return REFUSED;
    }
    shards.removeIf(other -> other.id() == id);
    return done(id);
  }
}
