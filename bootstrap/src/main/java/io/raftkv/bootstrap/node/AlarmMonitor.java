package io.raftkv.bootstrap.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Backups;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.group.Group;
import io.raftkv.application.health.AlarmRules;
import io.raftkv.application.health.Alarms;
import io.raftkv.application.health.BackupRule;
import io.raftkv.application.health.HealthMonitor;
import io.raftkv.application.health.SettingsRule;
import io.raftkv.application.health.SlowNodeRule;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.routing.ShardedStatistics;
import io.raftkv.bootstrap.config.BackupSettings;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HeapBudget;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.SharedSettings;
import io.raftkv.bootstrap.config.StoreBudget;
import io.raftkv.bootstrap.health.DelayMeter;
import io.raftkv.bootstrap.health.DiskLatency;
import io.raftkv.bootstrap.limits.ConnectionMonitor;
import io.raftkv.bootstrap.logging.Log4jServerLog;
import io.raftkv.bootstrap.logging.LogSetup;
import io.raftkv.bootstrap.metrics.BackupMeters;
import io.raftkv.bootstrap.metrics.DiskMeters;
import io.raftkv.bootstrap.tls.NodeCertificates;
import io.raftkv.domain.standby.StandbyState;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the node's alarms at intervals. It keeps the node's condition up to date. One thread
 * calls {@link #tick}, which does not block.
 */
@Singleton
final class AlarmMonitor {
  private final ReportedSettings settings;
  private final LeaderPreference leaderPreference;
  private final StoreBudget budget;
  private final HeapBudget heap;
  private final Backups backupState;
  private final Standby standby;
  private final StoreClock time;
  private final NodeState state;
  private final LatestCondition condition;
  private final ReplicaHost groups;
  private final Cluster cluster;
  private final Replication replication;
  private final NodeCertificates tls;
  private final NodeEncryption encryption;
  private final ConnectionMonitor connections;
  private final Optional<BackupMeters> backups;
  private final InstantSource clock;
  private final HealthMonitor health;
  private final DelayMeter delays;
  private final SlowNodeRule slowness;
  private final boolean ownsLog;
  private final Alarms alarms;
  private final AlarmRules rules;
  private final SettingsRule settingsRule;
  private final BackupRule backupRule;
  private final long startedNanos = System.nanoTime();
  private volatile @Nullable DiskMeters room;

  @Inject
  AlarmMonitor(
      Configuration configuration,
      NodeValues values,
      HeapBudget heap,
      ReportedSettings settings,
      Backups backupState,
      Standby standby,
      StoreClock time,
      NodeState state,
      MeterRegistry registry,
      LatestCondition condition,
      ReplicaHost groups,
      Cluster cluster,
      Replication replication,
      NodeCertificates tls,
      NodeEncryption encryption,
      ConnectionMonitor connections,
      Optional<BackupMeters> backups,
      HealthMonitor health,
      DiskLatency disk,
      Environment environment,
      Node.Jvm jvm) {
    this.settings = settings;
    this.leaderPreference =
        LeaderPreference.ofCode(configuration.value(MemberSettings.LEADER_PREFERENCE));
    this.budget = values.budget();
    this.heap = heap;
    this.backupState = backupState;
    this.standby = standby;
    this.time = time;
    this.state = state;
    this.condition = condition;
    this.groups = groups;
    this.cluster = cluster;
    this.replication = replication;
    this.tls = tls;
    this.encryption = encryption;
    this.connections = connections;
    this.backups = backups;
    this.clock = environment.clock();
    this.health = health;
    this.delays = new DelayMeter(disk, System::nanoTime, environment.scheduler()::runAfter);
    this.slowness = new SlowNodeRule(configuration.value(Settings.NODE_ID));
    this.ownsLog = jvm == Node.Jvm.OWN;
    this.alarms = new Alarms(clock, new Log4jServerLog());
    this.rules = new AlarmRules(alarms, configuration.electionTimeout());
    this.settingsRule = new SettingsRule(alarms, SharedSettings::differences);
    this.backupRule =
        new BackupRule(
            alarms,
            configuration.value(BackupSettings.EVERY),
            ReportedSettings::lacksContinuousBackup);
    if (configuration.value(BackupSettings.CONTINUOUS)) {
      BackupMeters.bindContinuous(registry, backupState, backupRule::unattendedMillis);
    }
    replication.reportLostWrites(this::lostWrites);
  }

  /** Publishes the alarm at once, before the node serves without the writes. */
  private void lostWrites(List<String> folders) {
    rules.lostWrites(folders);
    publish(condition::latest);
  }

  private synchronized void publish(Supplier<@Nullable NodeCondition> source) {
    NodeCondition next = source.get();
    if (next != null) {
      condition.set(next.withAlarms(alarms.all()));
    }
  }

  /** Sets the source of the free disk space, which is unknown until then. */
  void setDiskMeters(DiskMeters disks) {
    room = disks;
  }

  /** Evaluates all alarms, and publishes the node's condition. */
  void tick() {
    CompletableFuture<Void> disarm = condition.takeDisarm();
    if (disarm != null) {
      rules.disarmStoreFull();
    }
    DiskMeters disk = room;
    StoreStatistics statistics = ShardedStatistics.of(groups);
    long freeBytes = disk == null ? -1 : disk.freeBytes();
    if (groups.cluster().isOpen()) { // while the log is replayed, the size is one of the past
      rules.store(
          statistics,
          ShardedStatistics.refusedForRoom(groups),
          budget.cure(heap, statistics.memoryBytes(), statistics.heap().bytes()));
    }
    rules.disk(freeBytes, disk == null || freeBytes < 0 ? -1 : disk.sizeBytes());
    rules.diskFull(groups.cluster().isDiskFull());
    rules.connections(connections.alarm());
    tls.expiry().ifPresent(end -> rules.certificate(end.what(), end.at(), clock.instant()));
    rules.masterKey(encryption.problem());
    rules.health(health.status());
    checkLogs();
    rules.standby(standby.status(), System.nanoTime());
    rules.logOutput(ownsLog ? LogSetup.blockedFor() : Duration.ZERO);
    boolean avoidsLeading = compare();
    rules.service(
        state.status().notReady(),
        replication.participation().trouble() != null,
        System.nanoTime());
    NodeCondition evaluated =
        new NodeCondition(
            cluster.leadership().term(),
            ManagementFactory.getRuntimeMXBean().getUptime(),
            statistics.memoryBytes(),
            statistics.quotaBytes(),
            freeBytes,
            backups.map(BackupMeters::newestMillis).orElse(0L),
            statistics.appliedIndex(),
            statistics.stateHash(),
            List.of(),
            settings.tokenFingerprints(),
            avoidsLeading ? LeaderPreference.AVOID : leaderPreference,
            statistics.limitBytes(),
            NodeVersion.commit(),
            slowness.delayMillis(),
            settings.settings());
    publish(() -> evaluated);
    if (disarm != null) {
      disarm.complete(null);
    }
  }

  private void checkLogs() {
    Replication stalled =
        groups.all().stream()
            .map(Group::replication)
            .filter(one -> one.log().unavailableReason() == Refusal.LOG_STALLED)
            .findFirst()
            .orElse(null);
    rules.stalledLog(
        stalled != null,
        stalled == null ? null : stalled.participation().trouble(),
        System.nanoTime());
  }

  /** Compares the node with the other members, and returns whether it should not lead. */
  private boolean compare() {
    Refusal unavailableReason = replication.log().unavailableReason();
    // A node that was removed, or is out of service, knows nothing about the others.
    boolean takesPart = unavailableReason == null || unavailableReason == Refusal.NO_LEADER;
    List<Member> members = takesPart ? cluster.lastReported() : List.of();
    rules.members(unavailableReason == null, members, System.nanoTime());
    settings.update(cluster.id(), Duration.ofNanos(System.nanoTime() - startedNanos));
    settingsRule.evaluate(settings.tokenFingerprints(), members, System.nanoTime());
    backupRule.evaluate(
        backupState.state(),
        cluster.leadership().isLeader(),
        members,
        knownMillis(),
        System.nanoTime());
    rules.clocks(time.disagreement(), System.nanoTime());
    rules.duplicates(cluster.duplicates());
    rules.voterList(replication.listDifference(), System.nanoTime());
    rules.vote(takesPart ? withheldVote() : null);
    Replication.Participation part = replication.participation();
    rules.comparison(part.mismatches(), part.clockAheadMillis());
    String slow =
        slowness.evaluate(members.size() > 1 ? delays.poll() : null, members, System.nanoTime());
    rules.slowness(slow);
    return slow != null || settings.omitsBackupOf(members);
  }

  private long knownMillis() {
    StandbyState role = groups.cluster().role().state();
    return role != null && role.isStandby() ? role.completeMillis() : Long.MAX_VALUE;
  }

  /**
   * Returns why the node gives no vote in some group, and confirms no read there; otherwise null.
   */
  private @Nullable String withheldVote() {
    return groups.all().stream()
        .map(Group::replication)
        .map(Replication::withheldVote)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }
}
