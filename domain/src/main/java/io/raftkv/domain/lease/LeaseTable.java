package io.raftkv.domain.lease;

import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.access.Principal;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leases, and the keys that are attached to them. The apply thread writes while any number of
 * threads read. A reader may see part of a command that is being applied.
 */
public final class LeaseTable {
  private static final Comparator<Attachment> BY_LEASE_AND_KEY =
      Comparator.comparingLong(Attachment::lease)
          .thenComparing(Attachment::key, Comparator.nullsFirst(Comparator.naturalOrder()));

  private final ConcurrentNavigableMap<Long, Lease> leases =
      new ConcurrentSkipListMap<>(Long::compareUnsigned);
  private final ConcurrentSkipListSet<Attachment> attachments =
      new ConcurrentSkipListSet<>(BY_LEASE_AND_KEY);
  private final List<Consumer<Lease>> endListeners = new CopyOnWriteArrayList<>();
  private final ConcurrentNavigableMap<Key, Owned> byRoot = new ConcurrentSkipListMap<>();
  private volatile @Nullable KeySpace authority;

  public LeaseTable() {}

  /** The number of leases of a root. They share one object for the root, which can be long. */
  private record Owned(Key root, long leases) {}

  /**
   * A key that is attached to a lease.
   *
   * @param key null only in a bound for a search; it comes before all keys
   */
  private record Attachment(long lease, @Nullable Key key) {}

  /** Returns the lease; null if there is none with this id. */
  public @Nullable Lease get(long id) {
    return leases.get(id);
  }

  public int size() {
    return leases.size();
  }

  /** Returns all leases as they are now, by ascending unsigned id. */
  public List<Lease> all() {
    return List.copyOf(leases.values());
  }

  /** Returns a live view of the leases behind this id, in the order of {@link #all}. */
  public Iterable<Lease> after(long id) {
    return leases.tailMap(id, false).values();
  }

  /** Returns a live view of the keys that are attached to the lease, in ascending order. */
  public Iterable<Key> keys(long id) {
    return () -> keysFrom(id, null).iterator();
  }

  private Stream<Key> keysFrom(long id, @Nullable Key from) {
    KeySpace keys = authority;
    return candidates(id, from).filter(key -> keys == null || hasLease(keys.newest(key), id));
  }

  private static boolean hasLease(@Nullable VersionedValue version, long id) {
    return version != null && version.lease() == id;
  }

  /** Returns the keys of the lease, and those that a bulk removal has left in this table. */
  private Stream<Key> candidates(long id, @Nullable Key from) {
    return attachments.tailSet(new Attachment(id, from)).stream()
        .takeWhile(attachment -> attachment.lease() == id)
        .map(attachment -> Objects.requireNonNull(attachment.key()));
  }

  /** Returns the next key that has or recently had the lease, or for null the first. */
  public @Nullable Key candidateAfter(long id, @Nullable Key key) {
    Attachment next = attachments.higher(new Attachment(id, key));
    return next == null || next.lease() != id ? null : next.key();
  }

  /** Counts the keys that have or recently had the lease, up to a limit. Replicas may differ. */
  public long estimateKeys(long id, long atMost) {
    return candidates(id, null).limit(atMost).count();
  }

  /** Returns the lease's first key outside the ranges, or null. It skips the keys inside. */
  public @Nullable Key firstKeyOutside(long id, KeyRanges ranges) {
    Key key = ranges.isAll() ? null : keysFrom(id, null).findFirst().orElse(null);
    for (KeyRange part : ranges.parts()) {
      if (key != null && part.contains(key)) {
        key = part.to() == null ? null : keysFrom(id, part.to()).findFirst().orElse(null);
      }
    }
    return key;
  }

  /** Hides the entries that the key space contradicts; null if no entry is outdated. */
  public void checkAgainst(@Nullable KeySpace keys) {
    authority = keys;
  }

  /**
   * Notifies the listener of each lease that ends in this table, on the apply thread. Returns the
   * action that removes the listener.
   */
  public Runnable onEnd(Consumer<Lease> listener) {
    endListeners.add(listener);
    return () -> endListeners.remove(listener);
  }

  /**
   * Returns the {@link MemoryEstimate} of the leases whose roots are in the range, without keys.
   */
  public long bytesOfRoots(KeyRange range) {
    long count = 0;
    for (Owned owned : range.within(byRoot).values()) {
      count += owned.leases();
    }
    return count * MemoryEstimate.LEASE_BYTES;
  }

  /** Returns whether the command revokes a lease that does not exist for the caller. */
  public boolean revokesForeign(Command command, Principal caller) {
    return command instanceof Command.RevokeLease(long id)
        && leases.get(id) instanceof Lease(_, _, _, LeaseOwner owner, _, _)
        && owner != null
        && !owner.admits(caller.scope().root(), caller.rights().writable());
  }

  /** Adds the lease, and returns the equal object that the table keeps. */
  public Lease add(Lease lease) {
    Lease kept = lease;
    LeaseOwner owner = lease.owner();
    if (owner != null && owner.root() != null) {
      Owned before = byRoot.getOrDefault(owner.root(), new Owned(owner.root(), 0));
      byRoot.put(owner.root(), new Owned(before.root(), before.leases() + 1));
      kept =
          new Lease(
              lease.id(),
              lease.timeToLiveMillis(),
              lease.grantIndex(),
              new LeaseOwner(before.root(), owner.holder()),
              lease.checkpoint(),
              lease.remainingMillis());
    }
    update(kept);
    return kept;
  }

  /** Replaces a lease by the same one with another checkpoint. */
  public void update(Lease lease) {
    leases.put(lease.id(), lease);
  }

  /** Removes a lease, whose keys are to be removed next. */
  public void remove(Lease lease) {
    leases.remove(lease.id());
    if (lease.owner() instanceof LeaseOwner(Key root, _) && root != null) {
      byRoot.computeIfPresent(
          root, (_, all) -> all.leases() == 1 ? null : new Owned(all.root(), all.leases() - 1));
    }
    endListeners.forEach(listener -> listener.accept(lease));
  }

  public void attach(Key key, VersionedValue versioned) {
    if (versioned.lease() != Command.NO_LEASE) {
      attachments.add(new Attachment(versioned.lease(), key));
    }
  }

  public void detach(Key key, VersionedValue versioned) {
    if (versioned.lease() != Command.NO_LEASE) {
      attachments.remove(new Attachment(versioned.lease(), key));
    }
  }
}
