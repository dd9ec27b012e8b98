package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.cipher.DamagedFileException;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.offline.SnapshotSummary;
import io.raftkv.adapters.storage.snapshot.HistoryCheck;
import io.raftkv.adapters.storage.snapshot.MalformedSnapshotException;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotValues;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.domain.access.Authors;
import io.raftkv.domain.access.User;
import io.raftkv.domain.history.HistoryPart;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.mvcc.Changes;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Shows the blocks in the history of a snapshot, with their records. It goes on after a damaged
 * block.
 */
final class HistoryDump extends HistoryCheck {
  private final DumpSink sink;
  private final Dump.Range range;
  private final Authors authors = authors();
  private long shown;
  private @Nullable String firstDamage;

  private HistoryDump(DumpSink sink, Dump.Range range) {
    this.sink = sink;
    this.range = range;
  }

  static Dump.Result of(Folder folder, String name, Dump.Range range, DumpSink sink)
      throws IOException, UnreadableBytesException {
    HistoryDump dump = new HistoryDump(sink, range);
    String path = folder.describe(name);
    try {
      if (!new SnapshotValues(new SnapshotFolder(folder))
          .readHistory(name, header -> sink.snapshot(path, SnapshotSummary.of(header)), dump)) {
        return new Dump.Result.Unusable(
            path
                + " has no blocks of history; only the snapshots of a node with values on disk have them");
      }
    } catch (UnreadableBytesException e) {
      throw e.in(path);
    } catch (DamagedFileException | MalformedSnapshotException e) {
      return new Dump.Result.Damaged(path + " is corrupt " + e.getMessage());
    }
    return dump.firstDamage == null
        ? new Dump.Result.Whole(dump.shown)
        : new Dump.Result.Damaged(dump.firstDamage);
  }

  @Override
  protected boolean isWanted(HistoryPart part) {
    return part instanceof HistoryPart.Block && shown < range.limit();
  }

  @Override
  protected void damaged(String what, String why) {
    if (firstDamage == null) {
      firstDamage = why + "; it is " + what;
    }
  }

  @Override
  protected void decoded(List<HistoryRecord> records, int bytes) {
    List<HistoryRecord> wanted =
        records.stream()
            .filter(record -> record.changes().index() >= range.fromIndex())
            .limit(range.limit() - shown)
            .map(this::withUser)
            .toList();
    if (!wanted.isEmpty()) {
      sink.block(
          records.getFirst().to().revision(), records.getLast().to().revision(), bytes, wanted);
      shown += wanted.size();
    }
  }

  /** Returns the record with its user as the author, also if an API key has written it. */
  private HistoryRecord withUser(HistoryRecord record) {
    Changes of = record.changes();
    User user = of.author() == null ? null : authors.user(of.author());
    return user == null
        ? record
        : new HistoryRecord(
            record.kind(),
            record.from(),
            record.to(),
            new Changes(
                of.revision(),
                of.index(),
                of.term(),
                of.atMillis(),
                of.changes(),
                user.id(),
                of.label()),
            record.events());
  }
}
