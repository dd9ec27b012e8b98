package io.raftkv.domain.state;

import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.lease.LeaseTable;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.shard.TransferredKey;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies the commands that grant, checkpoint and end leases. Apply thread only. */
final class LeaseApplier {
  private final KeyApplier keys;
  private final LeaseTable leases;
  private final StateHash hash;
  private final ChangeListener listener;
  private long count;
  private long term; // of the current entry
  private long index; // of the current entry

  /** Creates an applier for the leases to which the keys of the given applier are attached. */
  LeaseApplier(KeyApplier keys, StateHash hash, ChangeListener listener) {
    this.keys = keys;
    this.leases = keys.leases();
    this.hash = hash;
    this.listener = listener;
    this.count = leases.size();
  }

  /** Notes the entry whose commands follow. */
  void beginEntry(LogEntry entry) {
    term = entry.term();
    index = entry.index();
  }

  /** Returns the {@link MemoryEstimate} of the leases without their keys. */
  long bytes() {
    return MemoryEstimate.LEASE_BYTES * count;
  }

  Outcome grant(Command.GrantLease grant) {
    if (leases.get(grant.id()) != null) {
      return new Outcome.LeaseExists();
    }
    add(new Lease(grant.id(), grant.timeToLiveMillis(), index, grant.owner()));
    return new Outcome.LeaseGranted();
  }

  private void add(Lease granted) {
    Lease lease = leases.add(granted);
    hash.add(lease);
    count++;
    if (!lease.isCopy()) {
      keys.journal()
          .add(new ChangeEvent.LeaseGranted(lease.id(), lease.timeToLiveMillis(), lease.owner()));
    }
    listener.leaseGranted(lease);
  }

  /** Adds a lease of a standby. It takes over the keys of the lease that had its id. */
  void replace(Lease lease) {
    drop(lease.id());
    add(lease);
  }

  /** Removes a lease of a standby if it exists, but none of its keys. */
  void drop(long id) {
    Lease lease = leases.get(id);
    if (lease != null) {
      leases.remove(lease);
      removed(lease);
    }
  }

  private void removed(Lease lease) {
    hash.remove(lease);
    keys.ownership().leaseShards().end(lease.id());
    count--;
    if (!lease.isCopy()) {
      keys.journal().add(new ChangeEvent.LeaseEnded(lease.id()));
    }
    listener.leaseEnded(lease);
  }

  /** Takes over a lease of another group, unless a lease has its id already. */
  void grantCopy(TransferredKey.LeaseCopy copy) {
    var _ = grant(new Command.GrantLease(copy.id(), copy.timeToLiveMillis()));
  }

  /** Ends copies of earlier leases with the same ids, and returns whether there were any. */
  boolean endOutdated(List<TransferredKey.LeaseCopy> copies) {
    Set<Lease> outdated = new LinkedHashSet<>();
    for (TransferredKey.LeaseCopy copy : copies) {
      Lease known = leases.get(copy.id());
      if (known != null && known.timeToLiveMillis() < copy.timeToLiveMillis()) {
        outdated.add(known);
      }
    }
    var _ = end(outdated, KeyChange.Kind.EXPIRE);
    return !outdated.isEmpty();
  }

  /** Ends these copies, except for those that have been replaced. */
  Outcome endCopies(List<TransferredKey.LeaseCopy> copies) {
    List<Lease> ended = copies.stream().map(this::sameLease).filter(Objects::nonNull).toList();
    return end(ended, KeyChange.Kind.EXPIRE);
  }

  private @Nullable Lease sameLease(TransferredKey.LeaseCopy copy) {
    Lease known = leases.get(copy.id());
    return known != null && known.timeToLiveMillis() == copy.timeToLiveMillis() ? known : null;
  }

  Outcome revoke(Command.RevokeLease revoke) {
    Lease lease = leases.get(revoke.id());
    if (lease != null && hasIntent(lease)) {
      return new Outcome.WrongShard();
    }
    return lease == null ? new Outcome.LeaseNotFound() : end(List.of(lease), KeyChange.Kind.DELETE);
  }

  /** Ends the overdue leases, except for those that were granted anew. */
  Outcome end(Command.EndLeases end) {
    Set<Lease> overdue = new LinkedHashSet<>();
    if (end.term() == term) {
      for (Command.OverdueLease named : end.leases()) {
        Lease lease = leases.get(named.id());
        if (lease != null && lease.grantIndex() == named.grantIndex()) {
          overdue.add(lease);
        }
      }
    }
    return end(overdue, KeyChange.Kind.EXPIRE);
  }

  /** Keeps the times. They are no part of the change log, so no standby gets them. */
  Outcome checkpoint(Command.CheckpointLeases checkpoint) {
    if (checkpoint.term() != term) {
      return new Outcome.ShardCommandRejected();
    }
    for (Command.LeaseTime time : checkpoint.leases()) {
      Lease lease = leases.get(time.id());
      if (lease != null
          && lease.grantIndex() == time.grantIndex()
          && lease.checkpoint() < checkpoint.number()) {
        setCheckpoint(lease, checkpoint.number(), time.remainingMillis());
      }
    }
    return new Outcome.ShardCommandApplied(keys.revision(), false);
  }

  /** Gives all leases their full time, since this state may miss renewals by another store. */
  void clearCheckpoints() {
    for (Lease lease : leases.all()) {
      if (lease.checkpoint() > 0) {
        setCheckpoint(lease, lease.checkpoint(), lease.timeToLiveMillis());
      }
    }
  }

  private void setCheckpoint(Lease lease, long number, long remainingMillis) {
    Lease next = lease.withCheckpoint(number, remainingMillis);
    hash.remove(lease);
    hash.add(next);
    leases.update(next);
  }

  private boolean hasIntent(Lease lease) {
    return keys.ownership().intents().blocksAny(leases.keys(lease.id()));
  }

  /** Ends the leases. A lease stays while a transaction relies on one of its keys. */
  private Outcome end(Collection<Lease> due, KeyChange.Kind kind) {
    List<Lease> ended = due.stream().filter(lease -> !hasIntent(lease)).toList();
    ended.forEach(leases::remove); // first, so that nobody finds a lease that has lost its keys
    int removed = keys.removeKeysOf(ended, kind);
    ended.forEach(this::removed);
    return new Outcome.LeasesEnded(keys.revision(), ended.size(), removed);
  }
}
