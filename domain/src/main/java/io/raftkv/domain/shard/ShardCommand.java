package io.raftkv.domain.shard;

import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A step that adds, merges or removes shards, or transfers keys between groups. Every step can be
 * repeated: a second time it changes nothing, or does the rest.
 *
 * <p>Keys move in this order. The target takes a copy, part by part, while the source still serves
 * them. Then the source releases them, the target takes what has changed meanwhile, and acquires
 * them. In the end the source discards its copy.
 *
 * <p>The node that moves keys may fail at any time, and another one begins anew. So the steps name
 * their epoch, and a group refuses those of an epoch before the latest that it knows.
 */
public sealed interface ShardCommand {
  /** A step that changes the shard map in the first group. */
  sealed interface MapCommand extends ShardCommand {}

  /**
   * Adds a shard. It is refused unless {@link ShardMap#sourceOf} finds a group that can give the
   * keys away.
   *
   * @param replicas as in {@link Shard#replicas}
   * @param automatic as in {@link Shard#automatic}
   */
  record Add(KeyRange range, Map<String, String> replicas, boolean automatic)
      implements MapCommand {
    public Add {
      replicas = Map.copyOf(replicas);
    }
  }

  /** Begins another epoch of the transfer of a shard's keys, or continues in another stage. */
  record SetStage(long id, Shard.Stage stage, boolean nextEpoch) implements MapCommand {}

  /**
   * Gives a shard to other nodes. It is refused until the first ones have created the group.
   *
   * @param replicas as in {@link Shard#replicas}
   */
  record SetReplicas(long id, Map<String, String> replicas) implements MapCommand {
    public SetReplicas {
      replicas = Map.copyOf(replicas);
    }
  }

  /**
   * Begins to give all keys of a shard away. It is refused unless {@link ShardMap#canMerge}.
   *
   * @param into a neighbour of the shard, or 0 for the first group
   */
  record Merge(long id, long into) implements MapCommand {}

  /**
   * Keeps keys in one group from now on, or changes their quota. It is refused if they are in
   * several already.
   */
  record KeepTogether(ShardEntry.NoSplitRange keys) implements MapCommand {}

  /** Ends a {@link KeepTogether} of exactly this range. It is refused if there was none. */
  record AllowSplit(KeyRange range) implements MapCommand {}

  /** Removes a shard that has ended, or one whose keys have not begun to move to it. */
  record Remove(long id) implements MapCommand {}

  /**
   * Gives the present epoch of a transfer a higher number, which is the outcome. It is refused if
   * another epoch has begun since.
   */
  record Renumber(long id, long epoch) implements MapCommand {}

  /**
   * Ends a transfer whose source still serves the keys, and refuses to release them in this epoch.
   * A new shard is removed, and a merging one serves again. It is refused if another epoch has
   * begun since.
   */
  record Cancel(long id, long epoch) implements MapCommand {}

  /**
   * The group no longer serves the keys of the range. While some of them have intents, the step
   * only pauses further intents, and must be repeated.
   */
  record Release(long epoch, RangeTransfer transfer, KeyRange range) implements ShardCommand {}

  /**
   * Takes keys that the group does not serve yet.
   *
   * @param leases the leases of these keys; those that the group has already are left as they are
   * @param revision a revision of the source that is not before any of the keys
   */
  record Ingest(
      long epoch,
      List<TransferredKey.LeaseCopy> leases,
      List<TransferredKey> transferredKeys,
      long revision)
      implements ShardCommand {
    public Ingest {
      leases = List.copyOf(leases);
      transferredKeys = List.copyOf(transferredKeys);
    }
  }

  /**
   * Appends to the value of an ingested key that is too large for one entry of the log.
   *
   * @param offset the size of the value before this part
   */
  record Append(long epoch, Key key, int offset, Value part) implements ShardCommand {}

  /**
   * The group serves the keys of the range from now on.
   *
   * @param revision a revision of the source that is not before any of the keys. That of the group
   *     is not lower afterwards
   */
  record Acquire(long epoch, RangeTransfer transfer, KeyRange range, long revision)
      implements ShardCommand {}

  /**
   * Deletes keys that the group does not serve, without emitting events.
   *
   * @param keysAtMost the greatest number of keys to delete at once, at least 1
   */
  record Discard(long epoch, KeyRange range, int keysAtMost) implements ShardCommand {}

  /**
   * Grants a copy of a lease, if the group has none. A copy of an earlier lease with the same id
   * ends first.
   */
  record CopyLease(TransferredKey.LeaseCopy lease) implements ShardCommand {}

  /** Notes in the first group that a shard gets copies of these leases. */
  record RegisterLeases(long shard, List<Long> leases) implements ShardCommand {
    public RegisterLeases {
      leases = List.copyOf(leases);
    }
  }

  /** Ends copies of leases that have ended in the first group, and removes their keys. */
  record EndCopies(List<TransferredKey.LeaseCopy> leases) implements ShardCommand {
    public EndCopies {
      leases = List.copyOf(leases);
    }
  }

  /**
   * Makes the group keep a key that it does not serve when the lease of the key ends. The key
   * counts as expired, and the group that serves it next removes it with {@link Acquire}. So
   * watches hear of the removal. Before this step, a group drops such a key without an event.
   */
  record KeepExpired() implements ShardCommand {}

  /**
   * Makes the group refuse every write that has an id and no fence. Such a write may have been held
   * up since before the transfer that follows.
   */
  record RequireFences() implements ShardCommand {}

  /** Replaces the users, API keys and roles by those of the first group. */
  record InstallAuthState(List<AuthEntry> entries) implements ShardCommand {
    public InstallAuthState {
      entries = List.copyOf(entries);
    }
  }

  /**
   * Changes some entries of an auth state that is too large for {@link InstallAuthState}.
   *
   * @param base the hash of the auth state from which the step was computed. Any other auth state
   *     refuses the step
   * @param removed the entries that go, and those that an added one replaces
   */
  record AmendAuthState(long base, List<AuthEntry> removed, List<AuthEntry> added)
      implements ShardCommand {
    public AmendAuthState {
      removed = List.copyOf(removed);
      added = List.copyOf(added);
    }
  }

  /** Returns whether the step does harm if it arrives after later steps of its epoch. */
  default boolean canUndoLaterSteps() {
    return this instanceof Ingest || this instanceof Append || this instanceof Discard;
  }

  /** Returns the number of keys that the step writes; an estimate for a range, and at least 1. */
  default int writes() {
    return switch (this) {
      case Ingest ingest -> Math.max(1, ingest.transferredKeys().size());
      case Discard discard -> Math.min(discard.keysAtMost(), KeyRange.ESTIMATED_KEYS);
      default -> 1;
    };
  }

  /** Returns the {@link BatchFormat} that the step needs. */
  default int format() {
    Stream<AuthEntry> entries =
        switch (this) {
          case InstallAuthState(var all) -> all.stream();
          case AmendAuthState(_, var removed, var added) ->
              Stream.concat(removed.stream(), added.stream());
          default -> Stream.empty();
        };
    return BatchFormat.thirteenthIf(entries.anyMatch(AuthEntry::hasTenancy));
  }

  /** Returns the approximate size in memory and in the log, in bytes. */
  default int approximateBytes() {
    return switch (this) {
      case KeepTogether keep -> 64 + keep.keys().range().boundBytes();
      case AllowSplit allow -> 64 + allow.range().boundBytes();
      case Add(KeyRange range, var replicas, _) -> 64 + range.boundBytes() + 128 * replicas.size();
      case SetReplicas setReplicas -> 64 + 128 * setReplicas.replicas().size();
      case Release release -> 64 + release.range().boundBytes();
      case Acquire acquire -> 64 + acquire.range().boundBytes();
      case Discard discard -> 64 + discard.range().boundBytes();
      case Ingest ingest -> {
        int sum = 64 + 16 * ingest.leases().size();
        for (TransferredKey transferredKey : ingest.transferredKeys()) {
          sum += transferredKey.approximateBytes();
        }
        yield sum;
      }
      case KeepExpired _, RequireFences _ -> 64;
      case Append append -> 64 + append.key().size() + append.part().size();
      case InstallAuthState install -> 64 + bytes(install.entries());
      case AmendAuthState amend -> 64 + bytes(amend.removed()) + bytes(amend.added());
      case RegisterLeases register -> 64 + 8 * register.leases().size();
      case EndCopies end -> 64 + 16 * end.leases().size();
      case SetStage _, Merge _, Remove _, CopyLease _, Renumber _, Cancel _ -> 64;
    };
  }

  private static int bytes(List<AuthEntry> entries) {
    long sum = entries.stream().mapToLong(AuthEntry::approximateBytes).sum();
    return (int) Math.min(sum, Integer.MAX_VALUE / 4);
  }
}
