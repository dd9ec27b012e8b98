package io.raftkv.adapters.storage.snapshot;

import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.snapshot.StateSource;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The table of the format's versions; the package description says what each has brought. A higher
 * number does not imply all that a lower one has, so code asks for a column and compares no
 * numbers.
 */
enum SnapshotVersion {
  // The columns are number, storeBytes, allowsShards and hasContents.
  WITHOUT_AUTH(2, 0, false, false),
  WITHOUT_STORE(3, 0, false, false),
  WITH_STORE(4, 8, false, false),
  RESTORED(5, 0, false, false),
  LEASES(6, 9, false, false),
  ROLES(7, 9, false, false),
  SHARDS(8, 9, true, false),
  OWNERS(9, 9, true, false),
  FENCES(10, 9, true, false),
  FILES(11, 9, false, true),
  HISTORY(12, 9, false, true),
  STANDBY(13, 9, true, false),
  BLOCKS(14, 9, false, true),
  PIECES(15, 9, true, false),
  CHECKPOINTS(16, 9, true, false),
  NEGATIVE_LEASES(17, 9, true, false),
  LABELED_BLOCKS(18, 9, false, true),
  FINGERPRINTS(19, 9, true, false);

  static final SnapshotVersion NEWEST = FINGERPRINTS;

  final int number;

  /** The length of the first block, which names the store; 0 if there is no such block. */
  final int storeBytes;

  /** Whether there may be entries about shards. With contents, the whole version says that. */
  final boolean allowsShards;

  /** Whether the second block holds the {@link Contents}. */
  final boolean hasContents;

  SnapshotVersion(int number, int storeBytes, boolean allowsShards, boolean hasContents) {
    this.number = number;
    this.storeBytes = storeBytes;
    this.allowsShards = allowsShards;
    this.hasContents = hasContents;
  }

  /** Returns the version with this number; null if there is none. */
  static @Nullable SnapshotVersion of(int number) {
    return Stream.of(values()).filter(one -> one.number == number).findAny().orElse(null);
  }

  /** Returns whether the first block says if the state was restored. Otherwise the number does. */
  boolean hasRestoredFlag() {
    return storeBytes > Long.BYTES;
  }

  /** Returns the version for passing on a snapshot of this version that has this view. */
  SnapshotVersion with(AppliedState view) {
    if (hasRestoredFlag()) {
      return this;
    }
    if (view.restored()) {
      return RESTORED;
    }
    return view.storeId() == Command.NO_STORE_ID ? WITHOUT_STORE : WITH_STORE;
  }

  /** Returns the version of the oldest supported release, unless the state needs a newer one. */
  static SnapshotVersion toWrite(StateSource image) {
    return hasFingerprints(image)
            || hasHolders(image)
            || image.authEntries().stream().anyMatch(AuthEntry::hasTenancy)
        ? FINGERPRINTS
        : NEGATIVE_LEASES;
  }

  /** Returns the type of block for the clients of the state. */
  static byte clientBlockFor(StateSource image) {
    return hasFingerprints(image) ? SnapshotFormat.FINGERPRINTED_CLIENTS : SnapshotFormat.CLIENTS;
  }

  private static boolean hasFingerprints(StateSource image) {
    return image.clients().stream().anyMatch(ClientSession::hasFingerprints);
  }

  private static boolean hasHolders(StateSource image) {
    return image.leases().stream()
        .anyMatch(lease -> lease.owner() != null && lease.owner().holder() != null);
  }
}
