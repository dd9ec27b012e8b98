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

  static Outcome apply(KeyApplier writer, Command.DeleteRange command) {
    DeleteRangeApplier removal = new DeleteRangeApplier(command);
    for (KeyRange range : command.ranges()) {
      if (removal.next == null) {
        writer.keySpace().scan(range, writer.revision(), false, removal::take);
      }
    }
    if (command.whole() && removal.next != null) {
      return new Outcome.TooManyKeys();
    }
    if (!removal.found.isEmpty()) {
      writer.beginRevision();
      removal.found.forEach(writer::delete);
    }
    return new Outcome.RangeDeleted(
        writer.revision(), command.deletedBefore() + removal.found.size(), removal.next);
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
