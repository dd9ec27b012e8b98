package io.raftkv.domain.access;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The time from when a root is given out until its last user leaves. Its users see neither the
 * history nor the leases that the root had before.
 *
 * <p>Each shard counts its own revisions, so the tenancy has one start for each shard that the root
 * was in. A key's revisions never go back when it moves, so a start stays true after splits and
 * merges.
 *
 * @param sinceMillis the time of the start. It is only for messages; revisions decide
 * @param starts ascending and disjoint; together they cover the root
 */
public record Tenancy(UUID id, long sinceMillis, List<Start> starts) {
  public Tenancy {
    starts = List.copyOf(starts);
  }

  /**
   * The start of a tenancy for some of its keys.
   *
   * @param revision the last revision before the tenancy. Its state is the first that users see
   * @param isEmpty whether the range had no keys then
   */
  public record Start(KeyRange range, long revision, boolean isEmpty) {}

  /** Returns the key's start if the change at this revision was made before it; otherwise null. */
  public @Nullable Start startAfter(Key key, long revision) {
    for (Start start : starts) {
      if (revision <= start.revision() && start.range().contains(key)) {
        return start;
      }
    }
    return null;
  }

  /** Returns the starts that have some of these keys. */
  public List<Start> startsOf(KeyRanges keys) {
    return starts.stream().filter(start -> !keys.intersect(start.range()).isEmpty()).toList();
  }

  /** Returns this tenancy in a store that has all keys in one group, with revisions of its own. */
  Tenancy renumbered(long revision) {
    return new Tenancy(
        id,
        sinceMillis,
        starts.stream().map(start -> new Start(start.range(), revision, start.isEmpty())).toList());
  }

  /** Returns the approximate size in the log, in bytes. */
  public int approximateBytes() {
    return 32 + starts.stream().mapToInt(start -> 24 + start.range().boundBytes()).sum();
  }
}
