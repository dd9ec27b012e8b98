package io.raftkv.application.undo;

import io.raftkv.application.api.kv.ChangeSelection;
import io.raftkv.application.api.kv.ChangesReply.Position;
import io.raftkv.application.api.kv.ChangesReply.Row;
import io.raftkv.application.api.kv.ChangesReply.Rows;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.plan.Reads;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.label.ChangeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The effects of some changes on some keys, from the rows of the history. It reads no values. */
public final class Survey {
  /** The most pages of rows to read, so that the work for one request is bounded. */
  private static final int READS_MAX = 250;

  private static final int ROWS_IN_READ = 1_000;

  private final ChangeSelection selection;
  private final Predicate<Row> isCounted;
  private final Set<ChangeId> seen = new HashSet<>();
  private final Set<Position> unnamedWrites = new HashSet<>();
  private long written;
  private long deleted;
  private long expired;
  private long firstRevision = Long.MAX_VALUE;
  private long droppedMillis;
  private boolean hasUnnamedStep;
  private boolean isWhole;

  private Survey(ChangeSelection selection, Predicate<Row> isCounted) {
    this.selection = selection;
    this.isCounted = isCounted;
  }

  static CompletableFuture<Survey> of(
      Reads reads, List<KeyRange> ranges, ChangeSelection selection) {
    return new Survey(selection, _ -> true).read(reads, ranges);
  }

  /** Surveys all keys of another store, but only in the changes that this survey has seen. */
  CompletableFuture<Survey> ofSameChanges(Reads other) {
    Predicate<Row> isSame =
        row -> seen.contains(row.change()) || unnamedWrites.contains(row.position());
    return new Survey(selection, isSame).read(other, List.of(KeyRange.ALL));
  }

  private CompletableFuture<Survey> read(Reads reads, List<KeyRange> ranges) {
    var first =
        new KvRequest.ListChanges(
            ranges,
            Position.after(Long.MAX_VALUE),
            0,
            1,
            ROWS_IN_READ,
            ReadConsistency.LINEARIZABLE,
            selection);
    return read(reads, first, READS_MAX);
  }

  private CompletableFuture<Survey> read(
      Reads reads, KvRequest.ListChanges request, int readsLeft) {
    return reads
        .read(request, Rows.class)
        .thenCompose(
            rows -> {
              rows.rows().stream().filter(isCounted).forEach(this::add);
              droppedMillis = rows.droppedMillis();
              Position next = rows.next();
              isWhole = next == null;
              return next == null || readsLeft == 1
                  ? CompletableFuture.completedFuture(this)
                  : read(reads, request.withBefore(next), readsLeft - 1);
            });
  }

  private void add(Row row) {
    written += row.written();
    deleted += row.deleted();
    expired += row.expired();
    firstRevision = Math.min(firstRevision, row.position().revision());
    hasUnnamedStep |=
        row.change() == null && (row.written() + row.deleted() > 1 || row.position().group() != 0);
    if (row.change() != null) {
      seen.add(row.change());
    } else if (row.written() > 0) {
      unnamedWrites.add(row.position());
    }
  }

  /** Returns the number of writes and deletions; a lower bound if the changes are very long. */
  public long keys() {
    return written + deleted;
  }

  boolean mayHaveWritten() {
    return written > 0 || !isWhole;
  }

  boolean mayHaveDeleted() {
    return deleted > 0 || !isWhole;
  }

  boolean mayHaveRemoved() {
    return mayHaveDeleted() || expired > 0;
  }

  /** Returns a revision that is at most the lowest of the changes. */
  long firstRevision() {
    return isWhole ? firstRevision : 0;
  }

  /** Returns the selected ids of which the history has nothing. */
  List<ChangeId> unknown() {
    return selection.ids().stream().filter(id -> isWhole && !seen.contains(id)).toList();
  }

  /** Returns whether the history may have dropped the first writes of a change. */
  public boolean isIncomplete() {
    return selection.ids().stream().anyMatch(id -> id.millis() <= droppedMillis);
  }

  /** Returns the changes of which a revision is selected, but not the id. */
  public List<String> partly() {
    return seen.stream()
        .filter(id -> !selection.ids().contains(id))
        .map(ChangeId::toString)
        .sorted()
        .toList();
  }

  /**
   * Returns whether the only selected revision has no id, and may be a step of a larger command.
   */
  public boolean mayBeStep() {
    return hasUnnamedStep && selection.isSingle();
  }
}
