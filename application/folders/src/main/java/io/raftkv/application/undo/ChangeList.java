package io.raftkv.application.undo;

import io.raftkv.application.api.kv.ChangeSelection;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.ChangesReply.Position;
import io.raftkv.application.api.kv.ChangesReply.Row;
import io.raftkv.application.api.kv.ChangesReply.Rows;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.domain.label.ChangeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One page of the list of changes, in which the revisions with one id are one row. A row stands at
 * the place of its newest revision. For one request.
 */
public final class ChangeList {
  /** The most pages of revisions to read, so that the work for one request is bounded. */
  private static final int READS_MAX = 32;

  private static final int REVISIONS_IN_READ = 1_000;

  private final KeyValueStore store;
  private final KvRequest.ListChanges request;
  private final Set<ChangeId> listedBefore;
  private final List<Change> changes = new ArrayList<>();
  private final Map<ChangeId, Integer> places = new HashMap<>();
  private final Set<ChangeId> continued = new HashSet<>();
  private @Nullable Position end; // of the page, once it is full
  private long droppedMillis;
  private long bytes;
  private int reads;

  /** The result of a listing. */
  public sealed interface Reply {}

  /**
   * The changes, the newest first. There may be none although more pages follow.
   *
   * @param next where the next page begins; null on the last one
   * @param listed the changes so far that may have revisions on later pages
   */
  public record Page(List<Change> changes, @Nullable Position next, Set<ChangeId> listed)
      implements Reply {}

  /** The history could not be read. */
  public record Failed(ReadFailure why) implements Reply {}

  /**
   * The revisions of one change, as far as they have touched the requested keys.
   *
   * @param first the oldest revision
   * @param signed a revision that names the author and the message, if any does
   * @param isWhole false if there may be earlier revisions, which were dropped or not read
   */
  public record Change(
      Row first, Row signed, long written, long deleted, long expired, int steps, boolean isWhole) {
    public static Change of(Row row) {
      return new Change(row, row, row.written(), row.deleted(), row.expired(), 1, true);
    }

    public long keys() {
      return written + deleted + expired;
    }

    /** The first writer counts, since anybody who knows the id can add to a change. */
    private Change after(Row earlier) {
      boolean isSigned =
          earlier.author() != null
              || (earlier.label() != null && !earlier.label().message().isEmpty());
      return new Change(
          earlier,
          isSigned ? earlier : signed,
          written + earlier.written(),
          deleted + earlier.deleted(),
          expired + earlier.expired(),
          steps + 1,
          true);
    }

    private Change inDoubt() {
      return new Change(first, signed, written, deleted, expired, steps, false);
    }
  }

  /**
   * Creates a listing.
   *
   * @param listedBefore the {@link Page#listed} of the previous page
   */
  public ChangeList(
      KeyValueStore store, KvRequest.ListChanges request, Set<ChangeId> listedBefore) {
    this.store = store;
    this.request = request;
    this.listedBefore = listedBefore;
  }

  /** Reads the page. Call this once. */
  public CompletableFuture<Reply> read() {
    int limit = Math.min(REVISIONS_IN_READ, 2 * request.limit());
    return read(request(request.before(), request.sinceMillis(), request.keysMin(), limit))
        .thenCompose(
            reply ->
                switch (reply) {
                  case Rows rows -> complete(rows);
                  case ReadFailure why -> CompletableFuture.completedFuture(new Failed(why));
                });
  }

  private KvRequest.ListChanges request(Position before, long since, int keysMin, int limit) {
    return new KvRequest.ListChanges(
        request.ranges(), before, since, keysMin, limit, request.consistency(), request.only());
  }

  private CompletableFuture<ChangesReply> read(KvRequest.ListChanges part) {
    reads++;
    return store.execute(part);
  }

  /** Makes the rows from the first read, and then looks for their earlier revisions. */
  private CompletableFuture<Reply> complete(Rows rows) {
    droppedMillis = rows.droppedMillis();
    Position reached = request.before();
    for (Row row : rows.rows()) {
      ChangeId id = row.change();
      boolean isKnown = id != null && (places.containsKey(id) || listedBefore.contains(id));
      if (!isKnown && (changes.size() == request.limit() || bytes >= ChangesReply.KEY_BYTES_MAX)) {
        end = reached;
        break;
      }
      reached = row.position();
      if (isKnown) {
        join(row);
      } else {
        add(row);
      }
    }
    end = end == null ? rows.next() : end;
    boolean isRead = end == null && request.sinceMillis() == 0;
    return isRead || places.isEmpty() ? page(0) : readEarlier(end == null ? reached : end);
  }

  private void add(Row row) {
    if (row.change() != null) {
      places.put(row.change(), changes.size());
    }
    changes.add(Change.of(row));
    bytes += row.key().size();
  }

  private void join(Row row) {
    Integer place = places.get(row.change());
    if (place != null) {
      changes.set(place, changes.get(place).after(row));
    }
  }

  private CompletableFuture<Reply> readEarlier(Position before) {
    ChangeSelection open = new ChangeSelection(List.copyOf(places.keySet()), List.of());
    return read(request(before, open.earliestMillis(), 1, REVISIONS_IN_READ).withOnly(open))
        .thenCompose(
            reply -> {
              if (!(reply instanceof Rows rows)) {
                return page(before.millis()); // the next page reports why
              }
              for (Row row : rows.rows()) {
                if (places.containsKey(row.change())) {
                  join(row);
                  continued.add(row.change());
                }
              }
              Position next = rows.next();
              if (next == null) {
                return page(0);
              }
              return reads < READS_MAX ? readEarlier(next) : page(next.millis());
            });
  }

  /** Ends the listing, which has not read the revisions up to this time; 0 if it has read all. */
  private CompletableFuture<Reply> page(long unreadMillis) {
    places.forEach(
        (id, place) -> {
          boolean isUnread = unreadMillis > 0 && id.earliestMillis() <= unreadMillis;
          if (isUnread || id.millis() <= droppedMillis) {
            changes.set(place, changes.get(place).inDoubt());
          }
          if (isUnread) {
            continued.add(id);
          }
        });
    Position next = end;
    listedBefore.stream()
        .filter(id -> next != null && id.earliestMillis() <= next.millis())
        .forEach(continued::add);
    changes.removeIf(change -> change.isWhole() && change.keys() < request.keysMin());
    return CompletableFuture.completedFuture(
        new Page(changes, next, next == null ? Set.of() : continued));
  }
}
