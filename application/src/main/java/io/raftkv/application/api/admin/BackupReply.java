package io.raftkv.application.api.admin;

import io.raftkv.application.api.Refusal;
import java.io.InputStream;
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
   */
  record Opened(Snapshot snapshot, InputStream contents, @Nullable Refusal doubt)
      implements BackupReply {}

  /** The node takes no backup now. */
  record Refused(Refusal why) implements BackupReply {}

  /** The snapshot could not be written or opened. The log and earlier snapshots are unchanged. */
  record Failed(String reason) implements BackupReply {}
}
