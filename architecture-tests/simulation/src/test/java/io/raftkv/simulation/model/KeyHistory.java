package io.raftkv.simulation.model;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All versions of one key in the model, and the changes by which groups have applied them. */
final class KeyHistory {
  final Key key;
  final List<Version> versions = new ArrayList<>();
  final List<Change> changes = new ArrayList<>();

  /** The records of those changes, with their times. A restored key has none. */
  final Map<Long, Changes> revisions = new TreeMap<>();

  /**
   * A change as watchers must get it.
   *
   * @param position the number of earlier changes of all keys; -1 for a restored key
   * @param revisionKeys all keys that the group has changed at this revision
   */
  record Change(int position, long nanos, long group, VersionedValue now, List<Key> revisionKeys) {
    long revision() {
      return now.modRevision();
    }
  }

  KeyHistory(Key key) {
    this.key = key;
    versions.add(Version.absent(key, -1));
  }

  /** Returns the position of the version that a state has. */
  int indexAt(int state) {
    int low = 0;
    int high = versions.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (versions.get(middle).step <= state) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  Version at(int state) {
    return versions.get(indexAt(state));
  }

  /** Returns the versions that the key had in some state from this one on. */
  List<Version> since(int state) {
    return versions.subList(indexAt(state), versions.size());
  }

  /**
   * Returns the versions that a list may show if it began in this state, at this time. A list may
   * miss a transaction over shards that the key's group had not applied when the list began.
   */
  List<Version> listableSince(int state, long nanos) {
    Version current = at(state);
    return since(current.resolvedNanos > nanos ? current.step - 1 : state);
  }

  /** Returns the position of the last change up to a revision; -1 if there is none. */
  int changeAt(long revision) {
    int index = changes.size() - 1;
    while (index >= 0 && changes.get(index).revision() > revision) {
      index--;
    }
    return index;
  }

  /** Returns whether a client has seen what a change left; -1 stands for the time before all. */
  boolean isLeftBy(int change, @Nullable VersionedValue seen) {
    if (change < 0) {
      return seen == null;
    }
    VersionedValue stored = changes.get(change).now();
    Version version = Version.of(key, 0, stored);
    version.applied(stored, 0);
    return version.matches(seen);
  }
}
