package io.raftkv.application.api.kv;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.label.ChangeId;
import io.raftkv.domain.label.ChangeLabel;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The reply to a list of recent changes. */
public sealed interface ChangesReply extends KvReply permits ChangesReply.Rows, ReadFailure {
  /** The size of the sample keys at which a page ends, in bytes. */
  int KEY_BYTES_MAX = 256 << 10;

  /**
   * A page, the newest row first. It may be empty although more pages follow.
   *
   * @param next the last position that was examined; null if no older rows exist
   * @param droppedMillis the time of the newest revision that the history has dropped; 0 if none
   */
  record Rows(List<Row> rows, @Nullable Position next, long droppedMillis) implements ChangesReply {
    public Rows {
      rows = List.copyOf(rows);
    }

    /** Returns the same page with each row converted. */
    public Rows map(UnaryOperator<Row> convert) {
      return new Rows(rows.stream().map(convert).toList(), next, droppedMillis);
    }
  }

  /** The place of a revision among those of all groups, which are ordered by time. */
  record Position(long millis, long group, long revision) implements Comparable<Position> {
    private static final Comparator<Position> ORDER =
        Comparator.comparingLong(Position::millis)
            .thenComparingLong(Position::group)
            .thenComparingLong(Position::revision);

    /** Returns the position after all revisions up to this time. */
    public static Position after(long millis) {
      return new Position(millis, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    public Position inGroup(long id) {
      return new Position(millis, id, revision);
    }

    @Override
    public int compareTo(Position other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * The changes of the requested keys at one revision.
   *
   * @param written the number of keys that got a value or another time to live
   * @param key the first of the changed keys
   * @param author as in {@link HistoryReply.Event}
   * @param apiKey the same
   * @param label null if the writer gave none
   * @param versions all changes of the row; null unless they were asked for, and fit into the page
   */
  record Row(
      Position position,
      int written,
      int deleted,
      int expired,
      Key key,
      @Nullable UUID authorId,
      @Nullable String author,
      @Nullable String apiKey,
      @Nullable ChangeLabel label,
      RevisionReply.@Nullable Part versions) {

    /** Returns the change of which this is a step; null if it is a change of its own. */
    public @Nullable ChangeId change() {
      return label == null ? null : label.id();
    }

    public long keys() {
      return (long) written + deleted + expired;
    }

    /** Returns whether the revision has only deleted keys, and more than one. */
    public boolean isBulkDelete() {
      return written == 0 && deleted > 1;
    }

    public Row inGroup(long id) {
      return new Row(
          position.inGroup(id),
          written,
          deleted,
          expired,
          key,
          authorId,
          author,
          apiKey,
          label,
          versions);
    }

    public Row withVersions(RevisionReply.Part all) {
      return new Row(
          position, written, deleted, expired, key, authorId, author, apiKey, label, all);
    }

    /** Returns the row with another first key, and with its versions converted. */
    public Row with(Key other, UnaryOperator<RevisionReply.Part> convert) {
      RevisionReply.Part converted = versions == null ? null : convert.apply(versions);
      return new Row(
          position, written, deleted, expired, other, authorId, author, apiKey, label, converted);
    }

    /**
     * Returns the row with the name of its author in place of the id, and with that of the API key.
     */
    public Row named(
        Function<UUID, @Nullable String> names, Function<UUID, @Nullable String> apiKeys) {
      String name = authorId == null ? null : names.apply(authorId);
      String used = authorId == null || name == null ? null : apiKeys.apply(authorId);
      return new Row(position, written, deleted, expired, key, null, name, used, label, versions);
    }
  }
}
