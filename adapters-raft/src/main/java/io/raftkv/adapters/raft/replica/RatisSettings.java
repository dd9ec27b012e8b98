package io.raftkv.adapters.raft.replica;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * All settings of Ratis, each with its reason. Every other setting has Ratis's default. The numbers
 * of the holes are those of docs/adr/0001-ratis.md.
 */
final class RatisSettings {
  private static final int PREALLOCATED_BYTES = 16 << 10;

  /** An appender gets this fraction of the largest batch for the other fields of an entry. */
  private static final int OVERHEAD_FRACTION = 16;

  /** A time longer than any wait. Ratis keeps it in an int, so it cannot be much longer. */
  private static final Duration NEVER = Duration.ofDays(20);

  private RatisSettings() {}

  /**
   * Returns the settings of one replica.
   *
   * @param mayLead whether the replica may stand for election
   */
  static RaftProperties of(ReplicaOptions options, boolean mayLead) {
    RaftProperties properties = new RaftProperties();
    storage(properties, options);
    log(properties, options);
    elections(properties, options);
    if (!mayLead) {
      postponeElections(properties);
    }
    snapshots(properties);
    return properties;
  }

  private static void storage(RaftProperties properties, ReplicaOptions options) {
    // The defaults are below /tmp, also for removed groups.
    RaftServerConfigKeys.setStorageDir(properties, List.of(options.raftFolder().toFile()));
    RaftServerConfigKeys.setRemovedGroupsDir(
        properties, options.raftFolder().resolve("removed").toFile());
  }

  private static void log(RaftProperties properties, ReplicaOptions options) {
    // Ratis accepts an entry while its predecessor is only pending, even if that one then fails.
    // Replicas then diverge after a healed partition, or get stuck (ADR 1, hole 2).
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    // Either setting would acknowledge writes that are on no disk (hole 6). Both are off by
    // default, and are repeated here because they matter.
    RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
    // A damaged log is found before Ratis opens it (hole 3). Damage that only Ratis finds stops it.
    RaftServerConfigKeys.Log.setCorruptionPolicy(
        properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
    // An extra entry for each commit would double the log, only to remember the commit index. A
    // node learns that index again anyway.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    // An entry above the appender's limit deposes the leader (hole 4), so no such entry is
    // accepted.
    int overhead = options.entryBytesMax() / OVERHEAD_FRACTION;
    int appender = options.entryBytesMax() + overhead;
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(appender));
    RaftServerConfigKeys.Log.setWriteBufferSize(
        properties, SizeInBytes.valueOf(appender + overhead));
    RaftServerConfigKeys.Log.setSegmentSizeMax(
        properties, SizeInBytes.valueOf(options.segmentBytes()));
    // Ratis writes zeros ahead of the entries. Those that a sync finds unused reach the disk, so
    // the
    // default of 4 MiB would write the log twice. Small entries still seldom change the file's
    // size.
    RaftServerConfigKeys.Log.setPreallocatedSize(
        properties, SizeInBytes.valueOf(Math.min(options.segmentBytes(), PREALLOCATED_BYTES)));
    // Ratis keeps entries in memory for followers that lack them: six segments and up to 200 MB by
    // default, even if all nodes have applied them. The state holds their values as well. One
    // closed segment is enough. Followers that are further behind get entries read from the disk.
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 1);
    // Our own snapshots decide which entries are dropped: purge() is called for those that no
    // snapshot needs.
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    // purge() itself spares the entries that followers may lack, if there is room for them.
    RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, 1);
    // A single write would have to wait for a pause between appends.
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
  }

  private static void elections(RaftProperties properties, ReplicaOptions options) {
    long min = options.heartbeatTimeout().toMillis();
    long max = options.electionTimeout().toMillis();
    // A pause of a second, of the JVM or of the disk, is no reason for an election.
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, millis(min));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, millis(max));
    // A follower that overslept by more than this takes no part in elections. On a machine that is
    // always busy, it would never take part. The pre-vote covers the other cases.
    RaftServerConfigKeys.setSleepDeviationThreshold(properties, millis(min));
    // A cluster that has just started has no leader, so there is no need to wait until one fails.
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(min / 4));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(min / 2));
    RaftServerConfigKeys.Rpc.setRequestTimeout(properties, millis(Math.max(3 * min, 3_000)));
    // A node that comes back must not depose a leader that the other nodes still hear.
    RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
    // A leader that was paused for longer has been replaced by the others.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, millis(5 * min));
    // Ratis would close itself after a pause of a minute, and leave behind a process that does
    // nothing.
    RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(365, TimeUnit.DAYS));
    // The largest number of entries, that is batches, that a new member may lack when it is
    // admitted.
    RaftServerConfigKeys.setStagingCatchupGap(properties, 10);
    RaftServerConfigKeys.setStagingTimeout(properties, TimeDuration.valueOf(30, TimeUnit.SECONDS));
  }

  /**
   * Keeps a replica whose log has lost its end from leading before it has caught up. Elections are
   * paused as soon as the replica runs; this setting covers the time until then.
   */
  private static void postponeElections(RaftProperties properties) {
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(NEVER.toMillis()));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(NEVER.toMillis()));
  }

  private static void snapshots(RaftProperties properties) {
    // We take, send and load snapshots ourselves, in our own format. A snapshot is verified before
    // it gets its name.
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(properties, false);
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
  }

  private static TimeDuration millis(long millis) {
    return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
  }
}
