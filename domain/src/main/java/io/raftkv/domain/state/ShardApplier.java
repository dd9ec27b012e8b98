package io.raftkv.domain.state;

import io.raftkv.domain.changelog.ChangeEvent;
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

  private final ShardOwnership ownership;
  private final KeyApplier keys;
  private final LeaseApplier leases;
  private final long nowMillis;

  ShardApplier(ShardOwnership ownership, KeyApplier keys, LeaseApplier leases, long nowMillis) {
    this.nowMillis = nowMillis;
    this.ownership = ownership;
    this.keys = keys;
    this.leases = leases;
  }

  /** Applies a step that does not concern the auth state. */
  Outcome apply(ShardCommand step) {
    return switch (step) {
      case ShardCommand.MapCommand change -> changeMap(change);
      case ShardCommand.Release release -> release(release);
      case ShardCommand.Ingest ingest -> ingest(ingest);
      case ShardCommand.Append append -> append(append);
      case ShardCommand.Acquire acquire -> acquire(acquire);
      case ShardCommand.Discard discard -> discard(discard);
      case ShardCommand.CopyLease(TransferredKey.LeaseCopy lease) -> {
        if (leases.endOutdated(List.of(lease)) && keys.leases().get(lease.id()) != null) {
          yield new Outcome.WrongShard(); // keys of the earlier lease have intents
        }
        leases.grantCopy(lease);
        yield done(keys.revision());
      }
      case ShardCommand.RegisterLeases(long shard, List<Long> ids) -> {
        ids.stream()
            .filter(id -> keys.leases().get(id) != null)
            .forEach(id -> ownership.leaseShards().add(new ShardEntry.LeaseShard(id, shard)));
        yield done(shard);
      }
      case ShardCommand.EndCopies(List<TransferredKey.LeaseCopy> copies) ->
          leases.endCopies(copies);
      case ShardCommand.KeepExpired _ -> {
        ownership.keepExpired();
        yield done(keys.revision());
      }
      case ShardCommand.RequireFences _ -> {
        ownership.requireFences();
        yield done(keys.revision());
      }
      case ShardCommand.InstallAuthState _, ShardCommand.AmendAuthState _ ->
          throw new IllegalArgumentException("a step about the directory");
    };
  }

  private Outcome changeMap(ShardCommand.MapCommand change) {
    Outcome outcome = ShardMapApplier.apply(change, ownership, nowMillis);
    if (outcome instanceof Outcome.ShardCommandApplied) {
      if (change instanceof ShardCommand.KeepTogether keep) {
        keys.journal().add(new ChangeEvent.KeptTogether(keep.keys()));
      } else if (change instanceof ShardCommand.AllowSplit allow) {
        keys.journal().add(new ChangeEvent.SplitAllowed(allow.range()));
      }
    }
    return outcome;
  }

  private static Outcome done(long number) {
    return new Outcome.ShardCommandApplied(number, false);
  }

  private Outcome release(ShardCommand.Release release) {
    if (release.epoch() < ownership.epoch()) {
      return REFUSED;
    }
    KeyRange range = release.range();
    if (ownership.intents().touches(range)) {
      ownership.intents().pauseUntil(nowMillis + PAUSE_MILLIS);
      return new Outcome.ShardCommandApplied(0, true);
    }
    if (ownership.ownedRanges().covers(range)) {
      ownership.intents().pauseUntil(0);
      ownership.journal().released(release.transfer(), range, keys.revision());
      keys.journal().add(new ChangeEvent.Released(release.transfer()));
      keys.leaveOut(); // so that keys can be discarded at a revision after their last one
    }
    ownership.setOwnedRanges(ownership.ownedRanges().without(range), release.epoch());
    return done(keys.revision());
  }

  private Outcome acquire(ShardCommand.Acquire acquire) {
    if (!ownership.isLatest(acquire.epoch())) {
      return REFUSED;
    }
    KeyRange range = acquire.range();
    if (!ownership.ownedRanges().covers(range)) {
      // Earlier revisions of the arrived keys are unknown here, so nobody may read them.
      keys.reach(Math.max(acquire.revision(), keys.revision() + 1));
      ownership.journal().acquired(acquire.transfer(), range, keys.revision());
      ownership.setOwnedRanges(
          ownership.ownedRanges().or(KeyRanges.of(List.of(range))), acquire.epoch());
      keys.journal().add(new ChangeEvent.Acquired(acquire.transfer()));
      removeExpired();
    }
    return done(keys.revision());
  }

  /** Removes the keys whose lease has ended on their way here, before anybody can read them. */
  private void removeExpired() {
    List<Command.ExpiredKey> expired =
        keys.deadlines().due(VersionedValue.LEASE_ENDED_MILLIS, Integer.MAX_VALUE);
    if (ownership.keepsExpired() && !expired.isEmpty()) {
      var _ = keys.expire(new Command.Expire(expired));
    }
  }

  private Outcome ingest(ShardCommand.Ingest ingest) {
    if (!ownership.isLatest(ingest.epoch())
        || ingest.transferredKeys().stream()
            .anyMatch(transferredKey -> ownership.owns(transferredKey.key()))) {
      return REFUSED;
    }

    if (leases.endOutdated(ingest.leases())) {
      return new Outcome.WrongShard(); // that takes a revision, so the step must come again
    }
    ingest.leases().forEach(leases::grantCopy);
    keys.reach(ingest.revision());
    ownership.journal().ingested(keys.revision());
    for (TransferredKey transferredKey : ingest.transferredKeys()) {
      keys.transfer().ingest(transferredKey, keys.revision());
    }
    return done(keys.revision());
  }

  private Outcome append(ShardCommand.Append append) {
    if (!ownership.isLatest(append.epoch()) || ownership.owns(append.key())) {
      return REFUSED;
    }
    keys.transfer().append(append.key(), append.offset(), append.part(), keys.revision());
    return done(keys.revision());
  }

  private Outcome discard(ShardCommand.Discard discard) {
    if (!ownership.isLatest(discard.epoch())
        || !ownership.ownedRanges().intersect(discard.range()).isEmpty()) {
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
