package io.raftkv.application.budget;

import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Arranges the parts of one watch's revisions, so that each needs a bounded amount of memory and
 * none is empty. Only the thread of the signals uses it.
 */
public final class RevisionParts {
  /** The bytes of values at which a part ends. */
  private static final int PART_BYTES = 2 << 20;

  private WatchSignal.@Nullable Changed last; // one change, which may be the last of its revision

  RevisionParts() {}

  /** Takes a part, and returns those that can be passed on. */
  List<WatchSignal.Changed> add(WatchSignal.Changed next, long previousBytes) {
    WatchSignal.Changed all = last == null ? next : last.followedBy(next);
    int size = all.shown().size();
    if (!all.hasMore()) {
      last = null;
      return divide(all, previousBytes);
    }
    last = all.slice(size - 1, size);
    return size == 1 ? List.of() : divide(all.slice(0, size - 1), previousBytes);
  }

  /**
   * Divides changes whose values are too large for one part.
   *
   * @param previousBytes the room for the values that the changes have replaced
   */
  public static List<WatchSignal.Changed> divide(WatchSignal.Changed all, long previousBytes) {
    List<WatchSignal.Changed> parts = new ArrayList<>(1);
    List<KeyChange> shown = all.shown();
    long room = previousBytes;
    long bytes = 0;
    int from = 0;
    for (int i = 0; i < shown.size() - 1; i++) {
      long previous = previousBytes(shown.get(i), room);
      room -= previous;
      bytes += bytes(shown.get(i).now()) + previous;
      if (bytes >= PART_BYTES) {
        parts.add(all.slice(from, i + 1));
        from = i + 1;
        bytes = 0;
      }
    }
    parts.add(from == 0 ? all : all.slice(from, shown.size()));
    return parts;
  }

  /** Returns the room that a change takes for its previous value; 0 if that does not fit. */
  static long previousBytes(KeyChange change, long room) {
    long bytes = bytes(change.before());
    return bytes <= room ? bytes : 0;
  }

  static long bytes(@Nullable VersionedValue version) {
    return version == null || version.isTombstone() ? 0 : version.value().size();
  }
}
