package io.raftkv.domain.state;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies one {@link Command.DeleteRange}: finds the keys of its ranges, and deletes them. */
final class DeleteRangeApplier {
  private final Command.DeleteRange command;
  private final List<KeyEntry> found = new ArrayList<>();
  private long bytes;
  private @Nullable Key next;

  private DeleteRangeApplier(Command.DeleteRange command) {
    this.command = command;
  }

  static Outcome apply(KeyApplier keyApplier, Command.DeleteRange command) {
    if (command.whole() && command.bytesAtMost() == Long.MAX_VALUE) {
      long keys = command.ranges().stream().mapToLong(keyApplier.keySpace()::countNewest).sum();
      if (keyApplier.isBulk(keys) && keys <= command.keysAtMost()) {
        keyApplier.beginRevision();
        command.ranges().forEach(keyApplier::deleteInBulk);
        return new Outcome.RangeDeleted(
            keyApplier.revision(), command.deletedBefore() + keys, null);
      }
    }
    DeleteRangeApplier applier = new DeleteRangeApplier(command);
    for (KeyRange range : command.ranges()) {
      if (applier.next == null) {
        keyApplier.keySpace().scan(range, keyApplier.revision(), false, applier::take);
      }
    }
    if (command.whole() && applier.next != null) {
      return new Outcome.TooManyKeys();
    }
    if (!applier.found.isEmpty()) {
      keyApplier.beginRevision();
      applier.found.forEach(keyApplier::delete);
    }
    return new Outcome.RangeDeleted(
        keyApplier.revision(), command.deletedBefore() + applier.found.size(), applier.next);
  }

  private boolean take(KeyEntry entry) {
    bytes += entry.versioned().value().size();
    if (found.size() == command.keysAtMost()
        || (!found.isEmpty() && bytes > command.bytesAtMost())) {
      next = entry.key();
      return false;
    }
    found.add(entry);
    return true;
  }
}
