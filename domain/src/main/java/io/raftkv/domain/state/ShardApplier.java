package io.raftkv.domain.state;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.TransferredKey;
import java.util.ArrayList;
import java.util.List;

/** Applies a {@link ShardCommand} to one group's keys, leases and ownership. Apply thread only. */
final class ShardApplier {
  private static final Outcome REFUSED = new Outcome.ShardCommandRejected();

  /** The time without new intents, in which the open ones can end before a release. */
  private static final long PAUSE_MILLIS = 500;

  private final ShardOwnership territory;
  private final KeyApplier keys;
  private final LeaseApplier leases;
  private final long nowMillis;

  ShardApplier(ShardOwnership territory, KeyApplier keys, LeaseApplier leases, long nowMillis) {
    this.nowMillis = nowMillis;
    this.territory = territory;
    this.keys = keys;
    this.leases = leases;
  }

  /** Applies a step that does not concern the auth state. */
  Outcome apply(ShardCommand step) {
    return switch (step) {
      case ShardCommand.MapCommand change -> ShardMapApplier.apply(change, territory, nowMillis);
      case ShardCommand.Release release -> release(release);
      case ShardCommand.Ingest adopt -> adopt(adopt);
      case ShardCommand.Append append -> append(append);
      case ShardCommand.Acquire hold -> hold(hold);
      case ShardCommand.Discard discard -> discard(discard);
      case ShardCommand.CopyLease(TransferredKey.LeaseCopy lease) -> {
        if (leases.endOutdated(List.of(lease)) && keys.leases().get(lease.id()) != null) {
          yield new Outcome.WrongShard(); // keys of the earlier lease have intents
        }
        leases.adopt(lease);
        yield done(keys.revision());
      }
      case ShardCommand.RegisterLeases(long shard, List<Long> ids) -> {
        ids.stream()
            .filter(id -> keys.leases().get(id) != null)
            .forEach(id -> territory.loans().add(new ShardEntry.LeaseShard(id, shard)));
        yield done(shard);
      }
      case ShardCommand.EndCopies(List<TransferredKey.LeaseCopy> copies) ->
          leases.endCopies(copies);
      case ShardCommand.KeepExpired _ -> {
        territory.keepLapsed();
        yield done(keys.revision());
      }
      case ShardCommand.RequireFences _ -> {
        territory.requireFences();
        yield done(keys.revision());
      }
      case ShardCommand.InstallAuthState _, ShardCommand.AmendAuthState _ ->
          throw new IllegalArgumentException("a step about the directory");
    };
  }

  private static Outcome done(long number) {
    return new Outcome.ShardCommandApplied(number, false);
  }

  private Outcome release(ShardCommand.Release release) {
    if (release.attempt() < territory.attempt()) {
      return REFUSED;
    }
    KeyRange range = release.range();
    if (territory.claims().touch(range)) {
      territory.claims().pauseUntil(nowMillis + PAUSE_MILLIS);
      return new Outcome.ShardCommandApplied(0, true);
    }
    if (territory.held().covers(range)) {
      territory.claims().pauseUntil(0);
      territory.journal().released(release.move(), range, keys.revision());
      keys.leaveOut(); // so that keys can be discarded at a revision after their last one
    }
    territory.hold(territory.held().without(range), release.attempt());
    return done(keys.revision());
  }

  private Outcome hold(ShardCommand.Acquire hold) {
    if (!territory.isLatest(hold.attempt())) {
      return REFUSED;
    }
    KeyRange range = hold.range();
    if (!territory.held().covers(range)) {
      // Earlier revisions of the arrived keys are unknown here, so nobody may read them.
      keys.reach(Math.max(hold.revision(), keys.revision() + 1));
      territory.journal().took(hold.move(), range, keys.revision());
      territory.hold(territory.held().or(KeyRanges.of(List.of(range))), hold.attempt());
      removeLapsed();
    }
    return done(keys.revision());
  }

  /** Removes the keys whose lease has ended on their way here, before anybody can read them. */
  private void removeLapsed() {
    List<Command.ExpiredKey> lapsed =
        keys.deadlines().due(VersionedValue.LEASE_ENDED_MILLIS, Integer.MAX_VALUE);
    if (territory.keepsLapsed() && !lapsed.isEmpty()) {
      var _ = keys.expire(new Command.Expire(lapsed));
    }
  }

  private Outcome adopt(ShardCommand.Ingest adopt) {
    if (!territory.isLatest(adopt.attempt())
        || adopt.arrivals().stream().anyMatch(arrival -> territory.holds(arrival.key()))) {
      return REFUSED;
    }

    if (leases.endOutdated(adopt.leases())) {
      return new Outcome.WrongShard(); // that takes a revision, so the step must come again
    }
    adopt.leases().forEach(leases::adopt);
    keys.reach(adopt.revision());
    for (TransferredKey arrival : adopt.arrivals()) {
      keys.transfer().adopt(arrival, keys.revision());
    }
    return done(keys.revision());
  }

  private Outcome append(ShardCommand.Append append) {
    if (!territory.isLatest(append.attempt()) || territory.holds(append.key())) {
      return REFUSED;
    }
    keys.transfer().append(append.key(), append.offset(), append.part(), keys.revision());
    return done(keys.revision());
  }

  private Outcome discard(ShardCommand.Discard discard) {
    if (!territory.isLatest(discard.attempt())
        || !territory.held().intersect(discard.range()).isEmpty()) {
      return REFUSED;
    }
    List<KeyEntry> found = new ArrayList<>();
    keys.keySpace()
        .scan(
            discard.range(),
            Long.MAX_VALUE,
            false,
            entry -> {
              found.add(entry);
              return found.size() <= discard.keysAtMost();
            });
    boolean hasMore = found.size() > discard.keysAtMost();
    found.stream()
        .limit(discard.keysAtMost())
        .forEach(entry -> keys.transfer().discard(entry.key(), keys.revision()));
    return new Outcome.ShardCommandApplied(found.size(), hasMore);
  }
}
