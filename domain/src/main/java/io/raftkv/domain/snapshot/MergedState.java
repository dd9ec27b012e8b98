package io.raftkv.domain.snapshot;

import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.OwnedKeys;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.ShardEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The keys of several groups as one state, for a backup or a restore. Each group is read at a
 * revision of its own.
 *
 * <p>The state has every key of every image, even if the metadata lacks the key's lease. The
 * metadata is from another moment, and the key may have changed to another lease before its old one
 * ended.
 */
public final class MergedState implements StateSource {
  /** The time to live of a key's lease if nobody knows the true one any more. */
  public static final long UNKNOWN_LEASE_MILLIS = 60_000;

  private static final Comparator<Key> FIRST_TO_LAST =
      Comparator.nullsFirst(Comparator.naturalOrder());

  private final StateMetadata metadata;
  private final List<Part> parts;
  private final Map<Long, Lease> leases = new TreeMap<>(Long::compareUnsigned);
  private final AppliedState view;

  /** The keys of a range, and the image that has them. */
  private record Part(KeyRange range, OwnedKeys image) {}

  /** Merges images that share no key, and must stay open meanwhile. Reads all keys once. */
  public MergedState(StateMetadata metadata, List<? extends OwnedKeys> images) {
    this(metadata, images, Map.of());
  }

  /**
   * Works as the other constructor.
   *
   * @param ended leases that ended before the metadata was taken, by id; those that keys name are
   *     kept
   */
  public MergedState(
      StateMetadata metadata, List<? extends OwnedKeys> images, Map<Long, Lease> ended) {
    this.metadata = metadata;
    this.parts =
        images.stream()
            .flatMap(
                image -> image.ownedRanges().parts().stream().map(range -> new Part(range, image)))
            .sorted(Comparator.comparing(part -> part.range().from(), FIRST_TO_LAST))
            .toList();
    metadata.leases().forEach(lease -> leases.put(lease.id(), lease));
    this.view = measure(ended);
  }

  /** Returns whether exactly one image holds each key. Otherwise keys moved between the images. */
  public static boolean isWhole(List<? extends OwnedKeys> images) {
    KeyRanges known = KeyRanges.NONE;
    for (OwnedKeys image : images) {
      if (!known.and(image.ownedRanges()).isEmpty()) {
        return false;
      }
      known = known.or(image.ownedRanges());
    }
    return known.isAll();
  }

  private AppliedState measure(Map<Long, Lease> ended) {
    StateCheck check = new StateCheck();
    shards().forEach(check::add);
    if (compacted() != Command.Compact.NEVER) {
      check.compactedTo(compacted());
    }
    leases().forEach(check::add);
    scan(
        entry -> {
          VersionedValue versioned = entry.versioned();
          long id = versioned.lease();
          if (id != Command.NO_LEASE && !leases.containsKey(id)) {
            Lease lease = ended.getOrDefault(id, unknownLease(id));
            leases.put(id, lease);
            check.addAtAnyTime(lease);
          }
          check.add(
              entry.key(),
              versioned.value(),
              versioned.version(),
              versioned.createRevision(),
              versioned.modRevision(),
              versioned.deadlineMillis(),
              versioned.lease());
          return true;
        });
    authEntries().forEach(check::add);
    clients().forEach(check::add);
    AppliedState from = metadata.view();
    long revision = from.revision();
    for (Part part : parts) {
      revision = Math.max(revision, part.image().revision());
    }
    return new AppliedState(
        from.appliedTerm(),
        from.appliedIndex(),
        revision,
        check.keys(),
        from.clockMillis(),
        check.hash(),
        from.storeId(),
        from.restored());
  }

  private Lease unknownLease(long id) {
    return new Lease(id, UNKNOWN_LEASE_MILLIS, Math.max(1, metadata.view().appliedIndex()));
  }

  @Override
  public AppliedState view() {
    return view;
  }

  @Override
  public long compacted() {
    return metadata.compacted();
  }

  @Override
  public int longestKeyBytes() {
    return parts.stream().mapToInt(part -> part.image().longestKeyBytes()).max().orElse(0);
  }

  @Override
  public boolean isVoid() {
    return parts.stream().anyMatch(part -> part.image().isVoid());
  }

  @Override
  public List<ShardEntry> shards() {
    return metadata.shards();
  }

  @Override
  public List<Lease> leases() {
    return List.copyOf(leases.values());
  }

  @Override
  public void scan(Predicate<KeyEntry> visitor) {
    boolean[] goesOn = {true};
    for (Part part : parts) {
      part.image()
          .scan(
              part.range(),
              entry -> {
                goesOn[0] = visitor.test(entry);
                return goesOn[0];
              });
      if (!goesOn[0]) {
        return;
      }
    }
  }

  @Override
  public List<AuthEntry> authEntries() {
    return metadata.authEntries();
  }

  @Override
  public List<ClientSession> clients() {
    return metadata.clients();
  }

  /** Returns a hash over only the keys, with their values and numbers. Reads all keys. */
  public StateDigest keysHash() {
    StateHash keys = new StateHash();
    scan(
        entry -> {
          keys.add(entry.key(), entry.versioned());
          return true;
        });
    return keys.current();
  }
}
