package io.raftkv.operator.control;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Values that are kept between the reconciliations of one cluster, to avoid repeated work and
 * events. They may be lost at any time, which at most delays the deletion of a volume. One
 * reconciliation at a time uses an instance.
 */
final class ReconcileCache {
  final ObservedTimestamps timestamps = new ObservedTimestamps();

  /** The state for which Services and policies were last written. */
  String syncedVersion = "";

  Instant syncedAt = Instant.EPOCH;

  /** The time since which all steps have failed; null if the last one succeeded. */
  @Nullable Instant failingSince;

  /** The generation of the spec for which the withdrawn users have been deleted from the store. */
  long usersCheckedFor = -1;

  /** The last event about a step. */
  String lastEvent = "";

  /** The backup that was requested, until its response has been used. */
  BackupMonitor.@Nullable Attempt backup;

  BackupMonitor.@Nullable Result backupState;

  /** The reason why the last backup for a trigger failed. */
  @Nullable String backupFailure;
}
