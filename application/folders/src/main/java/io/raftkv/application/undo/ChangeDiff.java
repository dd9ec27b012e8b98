package io.raftkv.application.undo;

import io.raftkv.application.api.kv.ChangeSelection;
import io.raftkv.application.api.kv.ChangesReply.Position;
import io.raftkv.application.api.kv.ChangesReply.Row;
import io.raftkv.application.api.kv.ChangesReply.Rows;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.plan.Cursor;
import io.raftkv.application.plan.Difference;
import io.raftkv.application.plan.KeyRules;
import io.raftkv.application.plan.Reads;
import io.raftkv.application.plan.Target;
import io.raftkv.application.undo.NetChanges.Net;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The keys of some changes, each with its state before the first of them. A key that another write
 * has changed since is skipped, and one that has its old state again is not listed. The pages
 * follow the changes from the newest revision to the oldest.
 */
public final class ChangeDiff implements Target {
  private final KeyRange range;
  private final ChangeSelection selection;
  private final boolean isAsWritten;
  private @Nullable Place place; // of this page, and then of the next one
  private @Nullable Survey survey; // only on the first page
  private long firstRevision;
  private boolean hasRemovals;

  /**
   * A place in the selected revisions.
   *
   * @param offset as in {@link KvRequest.ReadRevision}; negative for the next revision before this
   *     one
   * @param key the first key to take there; null for all
   */
  record Place(Position revision, long offset, @Nullable Key key) {
    static final Place FIRST = before(Position.after(Long.MAX_VALUE));

    static Place before(Position revision) {
      return new Place(revision, -1, null);
    }

    Place at(@Nullable Key first) {
      return new Place(revision, offset, first);
    }
  }

  /**
   * Creates the target.
   *
   * @param isAsWritten whether to list all that the changes did, whatever has happened since
   */
  public ChangeDiff(Cursor from, KeyRange range, ChangeSelection selection, boolean isAsWritten) {
    this.range = range;
    this.selection = selection;
    this.isAsWritten = isAsWritten;
    if (!from.isFirst()) {
      place =
          new Place(
              new Position(from.number(), from.number(), from.number()), from.number(), from.key());
      firstRevision = from.number();
      hasRemovals = from.flag();
    }
  }

  /** Returns what the changes have done in the range; null on all pages but the first. */
  public @Nullable Survey survey() {
    return survey;
  }

  /** Makes the next page the first one again. */
  void rewind() {
    place = Place.FIRST;
  }

  static KvRequest.ListChanges list(List<KeyRange> ranges, Position before, ChangeSelection only) {
    return new KvRequest.ListChanges(
        ranges, before, 0, 1, Reads.KEYS_MAX, ReadConsistency.LINEARIZABLE, only, true);
  }

  @Override
  public CompletableFuture<List<List<Difference>>> compare(Reads reads, KeyRules rules) {
    NetChanges net = new NetChanges(reads, selection);
    return begin(reads)
        .thenCompose(from -> from.offset < 0 ? list(reads, from, net) : read(reads, from, net))
        .thenCompose(_ -> compare(reads, net))
        .thenCompose(
            found ->
                isAsWritten
                    ? CompletableFuture.completedFuture(found)
                    : rules.apply(found, KeyRules.Job.KEYS))
        .thenApply(all -> all.stream().map(List::of).toList());
  }

  private CompletableFuture<Place> begin(Reads reads) {
    if (place != null) {
      return CompletableFuture.completedFuture(place);
    }
    return Survey.of(reads, List.of(range), selection)
        .thenApply(
            found -> {
              survey = found;
              firstRevision = found.firstRevision();
              hasRemovals = found.mayHaveRemoved();
              return Place.FIRST;
            });
  }

  /** Takes the next small revisions, or the first part of a large one. */
  private CompletableFuture<Void> list(Reads reads, Place from, NetChanges net) {
    return reads
        .read(list(List.of(range), from.revision, selection), Rows.class)
        .thenCompose(
            rows -> {
              Place at = from;
              int keys = 0;
              for (Row row : rows.rows()) {
                RevisionReply.Part versions = row.versions();
                if (versions == null && keys == 0) {
                  return read(reads, new Place(row.position(), 0, null), net);
                }
                if (versions == null || (keys > 0 && keys + row.keys() > Reads.KEYS_MAX)) {
                  place = at;
                  return CompletableFuture.completedFuture(null);
                }
                net.addOwn(versions, row.position(), at);
                keys += (int) row.keys();
                at = Place.before(row.position());
              }
              place = rows.next() == null ? null : Place.before(rows.next()).at(at.key);
              return CompletableFuture.completedFuture(null);
            });
  }

  private CompletableFuture<Void> read(Reads reads, Place from, NetChanges net) {
    Position at = from.revision;
    return reads
        .read(
            new KvRequest.ReadRevision(List.of(range), at.group(), at.revision(), from.offset),
            RevisionReply.Part.class)
        .thenAccept(
            part -> {
              net.addOwn(part, at, from);
              place =
                  part.next() != 0
                      ? new Place(at, part.next(), null)
                      : selection.isSingle() ? null : Place.before(at);
            });
  }

  private CompletableFuture<List<Difference>> compare(Reads reads, NetChanges net) {
    NavigableSet<Key> open = new TreeSet<>();
    return reads
        .forEach(
            selection.isSingle() ? new TreeSet<>() : new TreeSet<>(net.keys().keySet()),
            (key, now) -> {
              if (!isOnlyWrite(Objects.requireNonNull(net.keys().get(key)), now)) {
                open.add(key);
              }
            })
        .thenCompose(_ -> net.follow(open, Place.FIRST.revision))
        .thenCompose(
            _ -> {
              place = net.cut() == null ? place : net.cut();
              return isAsWritten
                  ? CompletableFuture.completedFuture(asWritten(net))
                  : new PresentKeys(reads).compare(net.keys());
            });
  }

  /**
   * Returns whether a put is the key's only selected write, which saves a search of the history: it
   * is the key's last write, and has replaced a version from before all selected revisions.
   */
  private boolean isOnlyWrite(Net own, @Nullable VersionedValue now) {
    VersionedValue after = own.after();
    return now != null
        && after != null
        && now.modRevision() == after.modRevision()
        && (own.before() == null ? !hasRemovals : own.before().modRevision() < firstRevision);
  }

  private static List<Difference> asWritten(NetChanges net) {
    return net.keys().entrySet().stream()
        .map(
            each -> Difference.of(each.getKey(), each.getValue().before(), each.getValue().after()))
        .filter(each -> each.wanted() != null || each.now() != null)
        .toList();
  }

  @Override
  public Mode mode() {
    return Mode.EACH_KEY;
  }

  @Override
  public boolean hasMore() {
    return place != null;
  }

  @Override
  public void save(Cursor next) {
    Place at = Objects.requireNonNull(place);
    next.add(at.revision.millis(), at.revision.group(), at.revision.revision(), at.offset);
    next.add(at.key).add(firstRevision).add(hasRemovals);
  }
}
