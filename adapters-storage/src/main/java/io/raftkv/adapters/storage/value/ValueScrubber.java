package io.raftkv.adapters.storage.value;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.LongAdder;

/**
 * Reads the values in the files of a node's groups at a bounded rate, to find damage before a
 * reader does. One thread at a time calls {@link #tick}; any thread may call the other methods.
 */
public final class ValueScrubber {
  private final Set<GroupScrub> groups = new CopyOnWriteArraySet<>();
  private final LongAdder checkedValues = new LongAdder();
  private int turns;
  private long creditBytes; // negative after a value that was larger than the rest of a tick

  ValueScrubber() {}

  void add(GroupScrub group) {
    groups.add(group);
  }

  void remove(GroupScrub group) {
    groups.remove(group);
  }

  /**
   * Reads about this many bytes, if a scrub is due. Waits for the disk.
   *
   * @param nowNanos the time of a monotonic clock
   */
  public void tick(long bytes, long nowNanos) {
    creditBytes = Math.min(creditBytes, 0) + bytes;
    // The groups take turns to be first, since damaged ones are due again and again.
    List<GroupScrub> inOrder = new ArrayList<>(groups);
    Collections.rotate(inOrder, creditBytes > 0 ? -turns++ : 0);
    for (GroupScrub group : inOrder) {
      if (creditBytes > 0) {
        GroupScrub.Progress progress = group.advance(creditBytes, nowNanos);
        creditBytes -= progress.bytes();
        checkedValues.add(progress.values());
      }
    }
  }

  /** Returns the number of values that were checked since the start. */
  public long checkedValues() {
    return checkedValues.sum();
  }

  /** Returns the number of values that the latest scrubs of the open groups could not read. */
  public long damagedValues() {
    return groups.stream().mapToLong(GroupScrub::damagedValues).sum();
  }
}
