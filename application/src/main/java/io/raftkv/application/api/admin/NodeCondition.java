package io.raftkv.application.api.admin;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The condition of a node's store, disk and backups, as the node itself reports it to operators and
 * to other nodes.
 *
 * @param uptimeMillis how long the node's process has run
 * @param sizeBytes the approximate memory that the keys use
 * @param quotaBytes the memory that the keys may use
 * @param diskFreeBytes the free space for the node's data; -1 while unknown
 * @param lastBackupMillis when the store's newest scheduled backup was taken, in milliseconds since
 *     the epoch; 0 if there is none
 * @param stateIndex the last entry that {@code stateHash} covers
 * @param stateHash the hash of the state. It would help to guess hidden values, so it is only for
 *     callers who may access all keys.
 * @param alarms the node's alarms, oldest first
 * @param secretFingerprints the fingerprints of secrets by which nodes find out whether they accept
 *     each other's tokens. They are not for clients. The list is empty if the node checks no
 *     credentials.
 * @param limitBytes the size at which the node refuses writes; below the quota if the heap fills
 *     first
 * @param commit the commit from which the node was built
 * @param delayMillis how long the node's disk or pauses have lately delayed a write; -1 if there
 *     were no recent writes
 * @param settings the settings that the members must agree on, as far as the node has them set, by
 *     name. A secret is replaced by its fingerprint. Null in the reports of shards
 */
public record NodeCondition(
    long term,
    long uptimeMillis,
    long sizeBytes,
    long quotaBytes,
    long diskFreeBytes,
    long lastBackupMillis,
    long stateIndex,
    String stateHash,
    List<Alarm> alarms,
    List<String> secretFingerprints,
    LeaderPreference leaderPreference,
    long limitBytes,
    String commit,
    long delayMillis,
    @Nullable Map<String, String> settings) {
  public NodeCondition {
    alarms = List.copyOf(alarms);
    secretFingerprints = List.copyOf(secretFingerprints);
    settings = settings == null ? null : Map.copyOf(settings);
  }

  /** Returns the same condition with this preference. */
  public NodeCondition with(LeaderPreference preference) {
    return changed(alarms, preference, limitBytes, commit, delayMillis, settings);
  }

  /** Returns the same condition with this limit and commit. */
  public NodeCondition withLimitAndCommit(long newLimitBytes, String newCommit) {
    return changed(alarms, leaderPreference, newLimitBytes, newCommit, delayMillis, settings);
  }

  /** Returns the same condition with this delay. */
  public NodeCondition withDelay(long millis) {
    return changed(alarms, leaderPreference, limitBytes, commit, millis, settings);
  }

  /** Returns the same condition with these alarms. */
  public NodeCondition withAlarms(List<Alarm> raised) {
    return changed(raised, leaderPreference, limitBytes, commit, delayMillis, settings);
  }

  /** Returns the same condition with these settings. */
  public NodeCondition withSettings(@Nullable Map<String, String> shared) {
    return changed(alarms, leaderPreference, limitBytes, commit, delayMillis, shared);
  }

  private NodeCondition changed(
      List<Alarm> raised,
      LeaderPreference preference,
      long limit,
      String build,
      long delay,
      @Nullable Map<String, String> shared) {
    return new NodeCondition(
        term,
        uptimeMillis,
        sizeBytes,
        quotaBytes,
        diskFreeBytes,
        lastBackupMillis,
        stateIndex,
        stateHash,
        raised,
        secretFingerprints,
        preference,
        limit,
        build,
        delay,
        shared);
  }
}
