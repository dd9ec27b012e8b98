package io.raftkv.application.undo;

import io.raftkv.application.api.kv.ChangeSelection;
import io.raftkv.application.api.kv.ChangesReply.Position;
import io.raftkv.application.api.kv.ChangesReply.Row;
import io.raftkv.application.api.kv.ChangesReply.Rows;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.undo.Diff.Difference;
import io.raftkv.application.undo.NetChanges.Net;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.label.ChangeId;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One page of the differences that some changes have made, as a plan for a {@link Revert}. Each key
 * is on one page, with its state before the first of the changes. A key that another write has
 * changed since then is a conflict. One that has its old state again is left out. For one request.
 */
public final class ChangeDiff {
  /** The most parts of revisions, and pages of the list, to read for one page. */
  private static final int READS_MAX = 100;

  private final KeyValueStore store;
  private final Executor worker;
  private final KeyRange range;
  private final ChangeSelection selection;
  private final List<Difference> found = new ArrayList<>();
  private final Set<ChangeId> partly = new HashSet<>();
  private boolean isAsWritten;
  private boolean isIncomplete;
  private long bytes;
  private int reads;

  /** The result of a comparison. */
  public sealed interface Reply {}

  /**
   * The differences in some of the revisions. There may be none although more pages follow.
   *
   * @param next where the next page begins; null on the last one
   * @param isIncomplete whether the history may have dropped the first writes of a change
   * @param partly the changes of which a revision is selected, but not the id
   */
  public record Page(
      List<Difference> differences,
      @Nullable Cursor next,
      boolean isIncomplete,
      Set<ChangeId> partly)
      implements Reply {}

  /** The history or the present keys could not be read. */
  public record Failed(ReadFailure why) implements Reply {}

  /**
   * A place in the selected revisions, which are read from the newest to the oldest.
   *
   * @param offset as in {@link KvRequest.ReadRevision}; negative after the whole revision
   * @param done the number of keys of that part that earlier pages have had
   */
  public record Cursor(Position revision, long offset, int done) {
    public static final Cursor FIRST = after(Position.after(Long.MAX_VALUE));

    private static Cursor after(Position revision) {
      return new Cursor(revision, -1, 0);
    }
  }

  /** Creates a comparison of the keys in a range. The worker may have to wait for the disk. */
  public ChangeDiff(
      KeyValueStore store, Executor worker, KeyRange range, ChangeSelection selection) {
    this.store = store;
    this.worker = worker;
    this.range = range;
    this.selection = selection;
  }

  /**
   * Sets whether the page has all that the changes did, whatever has happened to the keys since.
   */
  public ChangeDiff asWritten(boolean wanted) {
    isAsWritten = wanted;
    return this;
  }

  /** Returns the page that begins at the cursor. Call this once. */
  public CompletableFuture<Reply> page(Cursor from) {
    if (reads++ >= READS_MAX || found.size() > Diff.KEYS_MAX / 2) {
      return end(from);
    }
    return from.offset() < 0 ? find(from.revision()) : read(from);
  }

  private CompletableFuture<Reply> end(@Nullable Cursor next) {
    return new Diff(store, worker)
        .withObstacles(found)
        .thenApply(all -> new Page(all, next, isIncomplete, partly));
  }

  private static CompletableFuture<Reply> failed(ReadFailure why) {
    return CompletableFuture.completedFuture(new Failed(why));
  }

  /** Goes on with the next selected revision that has changed keys of the range. */
  private CompletableFuture<Reply> find(Position before) {
    return store
        .execute(
            new KvRequest.ListChanges(
                List.of(range), before, 0, 1, 1, ReadConsistency.LINEARIZABLE, selection))
        .thenComposeAsync(
            reply ->
                switch (reply) {
                  case Rows rows -> take(rows);
                  case ReadFailure why -> failed(why);
                },
            worker);
  }

  private CompletableFuture<Reply> take(Rows rows) {
    isIncomplete |= selection.ids().stream().anyMatch(id -> id.millis() <= rows.droppedMillis());
    for (Row row : rows.rows()) {
      Position at = row.position();
      if (selection.contains(at.group(), at.revision(), row.label())) {
        if (row.change() != null && !selection.ids().contains(row.change())) {
          partly.add(row.change());
        }
        return read(new Cursor(at, 0, 0));
      }
    }
    return rows.next() == null ? end(null) : page(Cursor.after(rows.next()));
  }

  private CompletableFuture<Reply> read(Cursor at) {
    Position revision = at.revision();
    return store
        .execute(
            new KvRequest.ReadRevision(
                List.of(range), revision.group(), revision.revision(), at.offset()))
        .thenComposeAsync(
            reply ->
                switch (reply) {
                  case RevisionReply.Part part -> follow(at, part);
                  case ReadFailure why -> failed(why);
                },
            worker);
  }

  /** Follows the keys of a part through the other selected revisions, up to the present. */
  private CompletableFuture<Reply> follow(Cursor at, RevisionReply.Part part) {
    NavigableMap<Key, Net> own = NetChanges.of(part);
    List<Key> all = List.copyOf(own.keySet());
    all.stream().limit(at.done()).forEach(own::remove);
    NetChanges net = new NetChanges(store, worker, selection, at.revision(), own);
    List<Difference> differences = new ArrayList<>();
    return net.read()
        .thenCompose(
            why ->
                why == null
                    ? compare(net.keys(), differences)
                    : CompletableFuture.<@Nullable ReadFailure>completedFuture(why))
        .thenCompose(
            why -> {
              if (why != null) {
                return failed(why);
              }
              if (!add(differences)) {
                return end(at);
              }
              Key cut = net.cut();
              if (cut != null) {
                return end(new Cursor(at.revision(), at.offset(), all.indexOf(cut)));
              }
              if (part.next() != 0) {
                return end(new Cursor(at.revision(), part.next(), 0));
              }
              return selection.isSingle() ? end(null) : page(Cursor.after(at.revision()));
            });
  }

  private CompletableFuture<@Nullable ReadFailure> compare(
      NavigableMap<Key, Net> keys, List<Difference> differences) {
    if (!isAsWritten) {
      return new PresentKeys(store, worker).compare(keys, differences);
    }
    keys.forEach(
        (key, net) -> {
          if (net.before() != null || net.after() != null) {
            differences.add(new Difference(key, net.before(), net.after(), null));
          }
        });
    return CompletableFuture.completedFuture(null);
  }

  /** Returns false if the page has no room for the differences. */
  private boolean add(List<Difference> more) {
    for (Difference each : more) {
      bytes += each.key().size() + sizeOf(each.old()) + sizeOf(each.now());
    }
    if (!found.isEmpty()
        && (bytes > Diff.BYTES_MAX || found.size() + more.size() > Diff.KEYS_MAX)) {
      return false;
    }
    found.addAll(more);
    return true;
  }

  private static long sizeOf(@Nullable VersionedValue version) {
    return version == null ? 0 : version.value().size();
  }
}
