package io.raftkv.application.store;

import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.List;

/** Collects changes for one or more {@link RevisionReply.Part}s, within the limits of one. */
final class PartBuilder {
  private final List<KeyEntry> before = new ArrayList<>();
  private final List<KeyEntry> after = new ArrayList<>();
  private int keys;
  private long bytes;

  /** Returns false if there is no room for the change. */
  boolean add(KeyChange change) {
    VersionedValue old = change.before();
    boolean isRemoved = change.now().isTombstone();
    bytes += change.key().size();
    bytes += old == null ? 0 : old.value().size();
    bytes += isRemoved ? 0 : change.now().value().size();
    if (keys == RevisionReply.KEYS_MAX || (keys > 0 && bytes > RevisionReply.BYTES_MAX)) {
      return false;
    }
    keys++;
    if (old != null) {
      before.add(new KeyEntry(change.key(), old));
    }
    if (!isRemoved) {
      after.add(new KeyEntry(change.key(), change.now()));
    }
    return true;
  }

  /** Returns the changes since the last call. They still count against the limits. */
  RevisionReply.Part take(long next) {
    RevisionReply.Part part = new RevisionReply.Part(before, after, next);
    before.clear();
    after.clear();
    return part;
  }
}
