package io.raftkv.domain.state;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.Mutation;
import io.raftkv.domain.snapshot.StateLoader;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A command that was applied to a copy of its keys. A transaction over several shards learns in
 * this way what it has to write, by the same code as any other transaction.
 */
public final class DryRun {
  private static final Retention EVERYTHING = new Retention(2, 1L << 40);

  private final StateMachine machine = new StateMachine(EVERYTHING, ChangeListener.NONE);
  private final Command command;
  private final long before;
  private final Outcome outcome;

  /**
   * Applies the command to the keys.
   *
   * @param entries all keys that the command can read or change, in any order
   * @param leases those of the leases named by the command that exist
   */
  public DryRun(Command command, List<KeyEntry> entries, List<Long> leases) {
    this.command = command;
    this.before =
        entries.stream().mapToLong(entry -> entry.versioned().modRevision()).max().orElse(1);
    StateLoader loader = machine.loader();
    Stream.concat(leases.stream(), entries.stream().map(entry -> entry.versioned().lease()))
        .filter(id -> id != Command.NO_LEASE)
        .distinct()
        .forEach(id -> loader.add(new Lease(id, 1, 1)));
    for (KeyEntry entry : entries.stream().sorted(Comparator.comparing(KeyEntry::key)).toList()) {
      VersionedValue was = entry.versioned();
      loader.add(
          entry.key(),
          was.value(),
          was.version(),
          was.createRevision(),
          was.modRevision(),
          was.deadlineMillis(),
          was.lease());
    }
    machine.install(loader, new AppliedState(0, 0, before, loader.keys(), 0, loader.hash()));
    Command sparing = new Command.SparingLocks((Command.KeyCommand) command);
    outcome = machine.apply(new LogEntry(1, new CommandBatch(0, List.of(sparing)))).getFirst();
  }

  /** Returns the outcome. Its revision counts only in {@link #keySpace}. */
  public Outcome outcome() {
    return outcome;
  }

  /** Returns the keys before and after the command. */
  public KeySpace keySpace() {
    return machine.keySpace();
  }

  /** Returns whether the revision of a key is that of the command. */
  public boolean isOwn(long revision) {
    return revision > before;
  }

  /** Returns what the command has changed. */
  public List<KeyChange> changes() {
    Changes made = isOwn(machine.view().revision()) ? machine.history().at(before + 1) : null;
    return made == null ? List.of() : made.changes();
  }

  /** Returns how much more memory these keys take after the command, in bytes. */
  public long addedBytes(KeyRanges keys) {
    return changes().stream()
        .filter(change -> keys.contains(change.key()))
        .mapToLong(
            change -> bytes(change.key(), change.now()) - bytes(change.key(), change.before()))
        .sum();
  }

  private static long bytes(Key key, @Nullable VersionedValue versioned) {
    return versioned == null || versioned.isTombstone() ? 0 : MemoryEstimate.of(key, versioned);
  }

  /** Returns the mutations that have the command's effect on these keys. */
  public List<Mutation> mutations(KeyRanges keys) {
    return mutations()
        .<Mutation>mapMulti(
            (mutation, here) -> {
              for (KeyRange part : keys.intersect(mutation.range())) {
                here.accept(
                    mutation instanceof Mutation.Delete ? new Mutation.Delete(part) : mutation);
              }
            })
        .toList();
  }

  private Stream<Mutation> mutations() {
    if (!(outcome instanceof Outcome.KeysChanged)) {
      return Stream.of();
    }
    return switch ((Command.KeyCommand) command) {
      case Command.Batch batch -> batch.changes().stream().map(DryRun::ofChange);
      case Command.Txn txn ->
          (((Outcome.TxnApplied) outcome).succeeded() ? txn.then() : txn.otherwise())
              .stream().map(DryRun::ofChange);
      case Command.OrderedTxn txn ->
          txn.branches().chosen(((Outcome.OrderedTxnApplied) outcome).path()).stream()
              .map(this::ofWrite);
      case Command.DeleteRange delete -> delete.ranges().stream().map(Mutation.Delete::new);
      case Command.SingleKey _, Command.SparingLocks _ -> Stream.of(); // neither spans shards
    };
  }

  private static Mutation ofChange(Command.Change change) {
    return change instanceof Command.Put put
        ? new Mutation.Put(put.key(), put.value(), put.deadlineMillis(), put.lease())
        : new Mutation.Delete(KeyRange.of(change.key()));
  }

  private Mutation ofWrite(TxnTree.Write write) {
    return switch (write) {
      case TxnTree.Write.Put(Command.Put put) -> ofChange(put);
      case TxnTree.Write.Delete(KeyRange range) -> new Mutation.Delete(range);
      case TxnTree.Write.Rewrite(Key key, Value value, _) -> {
        VersionedValue now = Objects.requireNonNull(keySpace().newest(key));
        yield new Mutation.Put(key, value, now.deadlineMillis(), now.lease());
      }
    };
  }
}
