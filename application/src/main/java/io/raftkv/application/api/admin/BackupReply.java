package io.raftkv.application.api.admin;

import io.raftkv.application.api.Refusal;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangePosition;
import java.io.InputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The reply to a request for a backup. */
public sealed interface BackupReply {
  /**
   * A snapshot that holds everything applied before the call.
   *
   * @param contents all bytes of the snapshot. The caller closes the stream. The stream stays
   *     readable even if newer snapshots replace this one.
   * @param doubt why the snapshot may lack writes that the cluster has acknowledged: this node has
   *     no quorum. Null if the snapshot lacks none
   * @param position the place of the snapshot in the change log; null if there is a doubt
   */
  record Opened(
      Snapshot snapshot,
      InputStream contents,
      @Nullable Refusal doubt,
      @Nullable ChangePosition position)
      implements BackupReply {
    /** Creates the reply for a store without shards. */
    public Opened(Snapshot snapshot, InputStream contents, @Nullable Refusal doubt) {
      this(
          snapshot,
          contents,
          doubt,
          doubt == null
              ? ChangePosition.of(
                  Map.of(0L, ChangeCursor.afterEntry(snapshot.revision(), snapshot.index())))
              : null);
    }
  }

  /** The node takes no backup now. */
  record Refused(Refusal why) implements BackupReply {}

  /** The snapshot could not be written or opened. The log and earlier snapshots are unchanged. */
  record Failed(String reason) implements BackupReply {}
}
