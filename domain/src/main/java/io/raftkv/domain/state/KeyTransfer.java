package io.raftkv.domain.state;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.shard.Arrival;
import org.jspecify.annotations.Nullable;

/**
 * Takes and drops keys that another group serves. Nobody reads or watches them here, so this makes
 * no revision. Apply thread only.
 */
final class KeyTransfer {
  private final KeySpace keySpace;
  private final LivingKeys living;
  private final ChangeListener listener;

  KeyTransfer(KeySpace keySpace, LivingKeys living, ChangeListener listener) {
    this.keySpace = keySpace;
    this.living = living;
    this.listener = listener;
  }

  /** Takes a key as it is in the other group, or deletes it. */
  void adopt(Arrival arrival, long revision) {
    Key key = arrival.key();
    Arrival.Content content = arrival.content();
    discard(key, revision);
    // A key whose lease has ended meanwhile has left with it.
    if (content != null
        && (content.lease() == Command.NO_LEASE || living.leases().get(content.lease()) != null)) {
      VersionedValue next =
          VersionedValue.of(
              content.value(),
              content.version(),
              content.createRevision(),
              content.modRevision(),
              content.deadlineMillis(),
              content.lease(),
              null);
      living.add(key, next);
      replace(key, next);
    }
  }

  /** Deletes the key if it exists. */
  void discard(Key key, long revision) {
    @Nullable VersionedValue current = keySpace.newest(key);
    if (current != null && !current.isTombstone()) {
      living.remove(key, current);
      boolean isSeen = current.modRevision() < revision; // by those who read the past
      replace(key, VersionedValue.tombstone(revision, isSeen ? current : null));
    }
  }

  private void replace(Key key, VersionedValue next) {
    keySpace.spoilImages(key, next); // since no revision tells the two versions apart
    keySpace.add(key, next);
    listener.changed(key, next);
  }
}
