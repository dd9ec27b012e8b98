package io.raftkv.domain.state;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.TxnPath;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies one {@link Command.OrderedTxn}. It first chooses the path and finds all keys, and changes
 * something only if nothing can fail any more.
 */
final class OrderedTxnApplier {
  private final KeyApplier keyApplier;

  private OrderedTxnApplier(KeyApplier keyApplier) {
    this.keyApplier = keyApplier;
  }

  static Outcome apply(KeyApplier keyApplier, Command.OrderedTxn txn) {
    OrderedTxnApplier applier = new OrderedTxnApplier(keyApplier);
    TxnPath path =
        TxnPath.of(txn.branches(), keyApplier.keySpace(), keyApplier.revision(), txn.keysAtMost());
    List<List<KeyEntry>> found = new ArrayList<>();
    BitSet inBulk = new BitSet();
    boolean changes = false;
    boolean lacksKey = false;
    Outcome leaseFailure = null;
    for (TxnTree.Write write : path.writes()) {
      boolean isPut = write instanceof TxnTree.Write.Put; // needs no search for its key
      long bulkKeys = applier.bulkKeys(write, path);
      path.addVisited(bulkKeys);
      inBulk.set(found.size(), bulkKeys > 0);
      List<KeyEntry> keys = isPut || bulkKeys > 0 ? List.of() : path.find(write.range());
      changes |= isPut || bulkKeys > 0 || !keys.isEmpty();
      lacksKey |= write instanceof TxnTree.Write.Rewrite && keys.isEmpty();
      leaseFailure = leaseFailure == null ? applier.leaseFailure(write) : leaseFailure;
      found.add(keys);
    }
    if (path.hasTooManyKeys()) {
      return new Outcome.TooManyKeys();
    }
    if (lacksKey) {
      return new Outcome.KeyNotFound();
    }
    if (leaseFailure != null) {
      return leaseFailure;
    }
    if (changes) {
      keyApplier.beginRevision();
    }
    List<Long> effects = new ArrayList<>();
    for (int i = 0; i < found.size(); i++) {
      TxnTree.Write write = path.writes().get(i);
      effects.add(
          inBulk.get(i)
              ? keyApplier.deleteInBulk(write.range())
              : applier.apply(write, found.get(i)));
    }
    return new Outcome.OrderedTxnApplied(keyApplier.revision(), path.decisions(), effects);
  }

  /**
   * Returns the number of keys in the write's range if it deletes them in bulk, and otherwise 0.
   */
  private long bulkKeys(TxnTree.Write write, TxnPath path) {
    if (!(write instanceof TxnTree.Write.Delete(KeyRange range)) || range.soleKey() != null) {
      return 0;
    }
    long keys = keyApplier.keySpace().countNewest(range);
    boolean isBulk =
        keyApplier.isBulk(keys)
            && path.writes().stream()
                .allMatch(
                    other ->
                        other instanceof TxnTree.Write.Delete
                            || other.range().and(range).isEmpty());
    return isBulk ? keys : 0;
  }

  private @Nullable Outcome leaseFailure(TxnTree.Write write) {
    return switch (write) {
      case TxnTree.Write.Put(Command.Put put) -> keyApplier.leaseFailure(put.key(), put.lease());
      case TxnTree.Write.Rewrite(Key key, Value _, TxnTree.Lifetime lifetime)
          when lifetime != null ->
          keyApplier.leaseFailure(key, lifetime.lease());
      case TxnTree.Write _ -> null;
    };
  }

  /** Returns the put that has the same effect on a key with this current version. */
  private static Command.Put put(TxnTree.Write.Rewrite rewrite, VersionedValue current) {
    Value value = rewrite.value();
    TxnTree.Lifetime lifetime = rewrite.lifetime();
    return new Command.Put(
        rewrite.key(),
        value == null ? current.value() : value,
        lifetime == null ? current.deadlineMillis() : lifetime.deadlineMillis(),
        Precondition.NONE,
        lifetime == null ? current.lease() : lifetime.lease());
  }

  private @Nullable VersionedValue current(Key key) {
    VersionedValue newest = keyApplier.keySpace().newest(key);
    return newest == null || newest.isTombstone() ? null : newest;
  }

  private long apply(TxnTree.Write write, List<KeyEntry> found) {
    return switch (write) {
      case TxnTree.Write.Put(Command.Put put) -> keyApplier.write(put);
      case TxnTree.Write.Rewrite rewrite ->
          keyApplier.write(put(rewrite, found.getFirst().versioned()));
      case TxnTree.Write.Delete _ -> {
        long deleted = 0;
        for (KeyEntry entry : found) {
          VersionedValue current = current(entry.key());
          if (current != null) { // an earlier deletion of the same command may have taken it
            keyApplier.delete(new KeyEntry(entry.key(), current));
            deleted++;
          }
        }
        yield deleted;
      }
    };
  }
}
