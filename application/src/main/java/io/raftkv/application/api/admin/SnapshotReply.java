package io.raftkv.application.api.admin;

import io.raftkv.application.api.Refusal;

/** The reply to a request for a snapshot. */
public sealed interface SnapshotReply {
  /** The snapshot holds everything that was applied before the call, and is durable on disk. */
  record Taken(Snapshot snapshot) implements SnapshotReply {}

  /** The node takes no snapshot now. */
  record Refused(Refusal why) implements SnapshotReply {}

  /** The snapshot could not be written. The log and earlier snapshots are unchanged. */
  record Failed(String reason) implements SnapshotReply {}
}
