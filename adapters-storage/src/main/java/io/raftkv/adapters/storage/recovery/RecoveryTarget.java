package io.raftkv.adapters.storage.recovery;

import io.raftkv.adapters.storage.cipher.DamagedFileException;
import io.raftkv.adapters.storage.segment.SegmentFile;
import io.raftkv.adapters.storage.segment.SegmentReader;
import io.raftkv.adapters.storage.snapshot.MalformedSnapshotException;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.SnapshotStore.Skipped;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.errno.SystemErrors;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Receives what a recovery reads: a snapshot, the entries after it, and the end of each segment.
 * For one thread.
 */
public interface RecoveryTarget {
  /** A target that checks a snapshot, and keeps no keys. */
  RecoveryTarget CHECK = (snapshots, stored) -> snapshots.load(stored, new StateCheck());

  /**
   * Loads the snapshot, whole or not at all.
   *
   * @throws UnreadableBytesException if a key is missing, or a later version wrote the snapshot; no
   *     other may be tried then
   * @throws MalformedSnapshotException if the snapshot is damaged; an older one may be tried then
   */
  SnapshotHeader load(SnapshotFolder snapshots, SnapshotFolder.Stored stored)
      throws IOException, MalformedSnapshotException, UnreadableBytesException;

  /**
   * Loads the newest sound snapshot, and returns its header; null if there is none.
   *
   * @param skipped gets the newer snapshots, which are damaged; the newest first
   */
  default @Nullable SnapshotHeader loadNewest(SnapshotFolder snapshots, List<Skipped> skipped)
      throws IOException, UnreadableBytesException {
    for (SnapshotFolder.Stored stored : snapshots.newestFirst()) {
      String damage;
      try {
        return load(snapshots, stored);
      } catch (MalformedSnapshotException | DamagedFileException e) {
        damage = " is corrupt " + e.getMessage();
      } catch (IOException e) {
        if (!isDamage(e)) {
          throw e; // a missing permission or a limit of the machine is no damage
        }
        damage = " cannot be read: " + e.getMessage();
      }
      skipped.add(new Skipped(stored.index(), snapshots.describe(stored) + damage));
    }
    return null;
  }

  /** Returns whether the system says that the disk or its file system has lost the bytes. */
  private static boolean isDamage(IOException error) {
    return Stream.of("Input/output error", "Bad message", "Structure needs cleaning")
        .anyMatch(SystemErrors.inEnglish(error.toString())::contains);
  }

  /** Applies the next entry. A target that only checks the files ignores it. */
  default void apply(LogEntry entry) {}

  /** Receives the end of a segment, after all of its entries. */
  default void segmentRead(SegmentFile segment, SegmentReader.End end) {}

  /**
   * Returns a target that fills a state.
   *
   * @param reached the header of the snapshot that the state is equal to; null if it is empty
   */
  static RecoveryTarget of(ReplicatedState state, @Nullable SnapshotHeader reached) {
    return new RecoveryTarget() {
      @Override
      public SnapshotHeader load(SnapshotFolder snapshots, SnapshotFolder.Stored stored)
          throws IOException, MalformedSnapshotException, UnreadableBytesException {
        if (reached != null && reached.view().appliedIndex() == stored.index()) {
          return reached;
        }
        return snapshots.install(stored, state);
      }

      @Override
      public void apply(LogEntry entry) {
        var _ = state.apply(entry);
      }
    };
  }
}
