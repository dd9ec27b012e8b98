package io.raftkv.domain.mvcc;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the history in a snapshot without blocks. That history is an undo log: it begins with
 * the newest revision, and each change has only the version that it replaced. The version that it
 * created is the current one, or the one that the key's next change replaced.
 */
public sealed interface HistoryEntry {
  /**
   * The beginning of a revision. {@link Changes} describes the components.
   *
   * @param changes the number of changes that follow
   */
  record Revision(
      long revision, long index, long term, long atMillis, int changes, @Nullable UUID author)
      implements HistoryEntry {
    /** Rejects a revision without changes. */
    public Revision {
      if (revision < 1 || changes < 1) {
        throw new IllegalArgumentException("an impossible revision in the history");
      }
    }

    public static Revision of(Changes of) {
      return new Revision(
          of.revision(), of.index(), of.term(), of.atMillis(), of.changes().size(), of.author());
    }
  }

  /**
   * A change of the latest {@link Revision}. {@link KeyChange} describes the components.
   *
   * @param keepsValue whether both versions have the same value. {@code before} then has an empty
   *     one in its place
   */
  record Change(
      KeyChange.Kind kind,
      Key key,
      boolean conditional,
      @Nullable VersionedValue before,
      boolean keepsValue)
      implements HistoryEntry {

    public static Change of(KeyChange of) {
      VersionedValue before = of.before();
      return before != null && of.now().sharesValueWith(before)
          ? new Change(of.kind(), of.key(), of.conditional(), before.with(Value.EMPTY), true)
          : new Change(of.kind(), of.key(), of.conditional(), before, false);
    }

    boolean removes() {
      return kind == KeyChange.Kind.DELETE || kind == KeyChange.Kind.EXPIRE;
    }
  }
}
