package io.raftkv.application.standby;

import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.application.cluster.ClusterGroups;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.ServerLog;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.changelog.PositionTracker;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The leader's work for the other site: a standby follows its primary, a primary looks after its
 * standby, and a cluster that was promoted by force demotes the former primary. One thread calls
 * {@link #run} once in a {@link #PERIOD}.
 */
public final class StandbyFollower {
  public static final Duration PERIOD = Duration.ofMillis(100);

  /**
   * The interval at which an idle standby logs its progress, so that all its nodes know the lag.
   */
  private static final long PROGRESS_MILLIS = 1_000;

  private static final Duration RETRY = Duration.ofSeconds(1);

  /** The pause after a failed copy. Each attempt costs the primary a backup. */
  private static final Duration RETRY_COPY = Duration.ofSeconds(10);

  static final String NO_SOURCE =
      "the other site is not known; give all nodes of this cluster standby.peer or standby.from";

  private static final String FORKED =
      "the primary has lost writes that only this cluster has; keep them by kvcli standby promote --force, or take a backup here (kvcli backup --stale) and run kvcli standby follow --discard";

  private static final String PRIMARY_DEMOTED =
      "the primary is demoted; promote this standby, or point it at the new primary and run kvcli standby follow --discard";

  private static final String LOST_FOR_GOOD =
      "; if that site is lost for good, remove standby.peer and standby.from from all nodes, and run kvcli standby promote --force again";
  private static final String GIVE_UP =
      "this node knows no other site; if the former primary is gone for good, run kvcli standby promote --force again; otherwise set standby.peer";

  private final ClusterGroups groups;
  private final Group group;
  private final @Nullable ChangeSource source;
  private final ServerLog log;
  private final StandbyProgress progress;
  private volatile @Nullable String problem;
  private volatile boolean isPrimaryDemoted;
  private long retryNanos;
  private Duration pause = RETRY;

  /**
   * Creates the follower of a node.
   *
   * @param source null if the settings name no other site
   */
  public StandbyFollower(
      Group first, ClusterGroups groups, @Nullable ChangeSource source, ServerLog log) {
    this.groups = groups;
    this.group = first;
    this.source = source;
    this.log = log;
    this.progress = new StandbyProgress(groups, source);
  }

  /** Returns why this leader's last attempt has failed; null if it has not. Thread-safe. */
  @Nullable String problem() {
    StandbyState state = group.stateMachine().role().state();
    if (state == null) {
      return progress.problem();
    }
    if (state.isForked()) {
      return FORKED;
    }
    String failure = problem;
    if (failure != null && state.role() == StandbyState.Role.PROMOTED) {
      return source == null ? GIVE_UP : failure + LOST_FOR_GOOD;
    }
    return failure == null
            && isPrimaryDemoted
            && group.stateMachine().role().is(StandbyState.Role.FOLLOWING)
        ? PRIMARY_DEMOTED
        : failure;
  }

  boolean hasSource() {
    return source != null;
  }

  /** Returns the other site. Thread-safe. */
  ChangeSource source() throws IOException {
    if (source == null) {
      throw new IOException(NO_SOURCE);
    }
    return source;
  }

  /** Does what is due. Blocks, also for the whole of a copy. */
  public void run() {
    StandbyState state = group.stateMachine().role().state();
    boolean leads = group.store().isOpen() && group.replication().cluster().leads();
    progress.check(leads && state == null);
    if (state == null || !leads) {
      problem = null;
      isPrimaryDemoted = false;
    } else if (group.stateMachine().role().isPublished(state) // a step may outlast its timeout
        && (problem == null || groups.nanoTime() - retryNanos >= 0)) {
      pause = RETRY;
      try {
        switch (state.role()) {
          case COPYING ->
              copy(new StandbySteps(group, groups, state), "the standby has no complete copy");
          case FOLLOWING -> follow(new StandbySteps(group, groups, state));
          case PROMOTED -> demotePeer(state);
          case DEMOTED -> {}
        }
        problem = null;
      } catch (IOException | UnreadableValueException e) {
        failed(state, String.valueOf(e.getMessage()));
      }
    }
  }

  private void failed(StandbyState state, String why) {
    if (problem == null && group.stateMachine().role().state() != null) {
      log.warn(
          StandbyFollower.class,
          (state.isStandby()
                  ? "The standby cannot follow its primary: "
                  : "The former primary may still take writes: ")
              + why);
    }
    problem = why;
    retryNanos = groups.nanoTime() + pause.toNanos();
  }

  private void follow(StandbySteps steps) throws IOException {
    boolean hasBacklog = true;
    while (hasBacklog && group.replication().cluster().leads()) {
      hasBacklog = false;
      ChangePosition position = Objects.requireNonNull(steps.state().position());
      switch (source().read(steps.state().peer(), position)) {
        case ChangeLog.Reply.Unavailable(String why) -> throw new IOException(why);
        case ChangeLog.Reply.Gap(String why) -> copyUnlessForked(steps, why);
        case ChangeLog.Reply.Read(ChangeBatch batch) when batch.to().contradicts(position) ->
            stopAtFork(steps);
        case ChangeLog.Reply.Read(ChangeBatch batch) -> {
          isPrimaryDemoted = batch.end() == ChangeBatch.End.FINAL;
          try {
            hasBacklog = replay(batch, steps) && batch.end() == ChangeBatch.End.PARTIAL;
            problem = null;
          } catch (StandbySteps.TooLarge e) {
            copy(steps, String.valueOf(e.getMessage()));
          }
        }
      }
    }
  }

  /** Applies the new records of a batch, and returns whether the position has changed. */
  private static boolean replay(ChangeBatch batch, StandbySteps steps) throws IOException {
    StandbyState before = steps.state();
    ChangePosition from = Objects.requireNonNull(before.position());
    if (batch.storeId() != before.peer() || !from.covers(batch.from())) {
      throw new IOException(
          "the other site has sent changes that do not continue those of the standby");
    }
    PositionTracker tracker = new PositionTracker(from);
    List<ChangeRecord> records = new ArrayList<>();
    long bytes = 0;
    for (ChangeRecord record : batch.records()) {
      if (!records.isEmpty() && bytes + record.approximateBytes() > steps.bytesMax()) {
        steps.replay(records, tracker.position(), before.completeMillis());
        records.clear();
        bytes = 0;
      }
      if (tracker.advance(record)) {
        records.add(record);
        bytes += record.approximateBytes();
      }
    }
    tracker.finish(batch);
    // A demoted primary knows nothing of its successor's writes, so the lag must grow.
    boolean hasEnded = batch.end() == ChangeBatch.End.FINAL && batch.records().isEmpty();
    long complete =
        batch.completeMillis() == 0 || hasEnded ? before.completeMillis() : batch.completeMillis();
    boolean hasMoved = !tracker.position().equals(from);
    if (hasMoved || Math.abs(complete - before.completeMillis()) >= PROGRESS_MILLIS) {
      steps.replay(records, tracker.position(), complete);
    }
    return hasMoved;
  }

  private void copyUnlessForked(StandbySteps steps, String why) throws IOException {
    pause = RETRY_COPY;
    steps.requireRoom();
    StandbySteps.awaitReadable(
        group.readGate(), ReadConsistency.LINEARIZABLE); // the keys must be those of the role
    if (RollbackCheck.isForked(source(), steps.state(), group.stateMachine())) {
      stopAtFork(steps);
    } else {
      copy(steps, why);
    }
  }

  private void stopAtFork(StandbySteps steps) throws IOException {
    steps.take(
        StandbyCommand.Replay.NOTHING,
        StandbyState.Role.DEMOTED,
        steps.state().position(),
        steps.state().completeMillis());
    log.warn(StandbyFollower.class, "The standby has stopped: " + FORKED);
  }

  private void copy(StandbySteps steps, String why) throws IOException {
    pause = RETRY_COPY;
    StandbyState state = steps.state();
    if (state.role() == StandbyState.Role.FOLLOWING) {
      steps.requireRoom(); // an old state is worth more than half a new one
    }
    try (ChangeSource.Backup base = source().base(state.peer())) {
      ChangePosition own = state.position();
      if (base.storeId() != state.peer()) {
        throw new IOException(
            "the other site is another store now, so this cluster may have the only copy of the old one; keep it by kvcli standby promote --force, or save it (kvcli backup --stale) and replace it by kvcli standby follow --discard");
      }
      // A primary that has lost data must not take them from its standby, too.
      if (own != null
          && (!base.position().covers(own)
              || (state.role() == StandbyState.Role.FOLLOWING && own.covers(base.position())))) {
        throw new IOException(
            why + ", and the primary has no backup that is newer than this standby");
      }
      log.info(StandbyFollower.class, "The standby copies its primary, because " + why);
      problem = null;
      BaseCopy.run(base, group.stateMachine(), steps);
      log.info(
          StandbyFollower.class,
          "The standby follows its primary from revision " + base.position().revision());
    }
  }

  /** A forced promotion leaps past the former primary, which only shards let leap by itself. */
  private boolean isSuperseded(StandbyState state) {
    AppliedState own = group.stateMachine().view();
    try {
      SiteReport other = source().report(own.storeId());
      return other != null
          && other.storeId() == state.peer()
          && other.writes() == SiteReport.Writes.TAKEN
          && !other.hasShards()
          && other.revision() >= own.revision()
          && state.equals(group.stateMachine().role().state());
    } catch (IOException _) {
      return false; // the attempt to demote it reports the failure
    }
  }

  private void demotePeer(StandbyState state) throws IOException {
    StandbySteps.awaitReadable(group.readGate(), ReadConsistency.LINEARIZABLE);
    if (!state.equals(group.stateMachine().role().state())) {
      return; // the role was one of the past, and the other site may be the rightful primary again
    }
    if (isSuperseded(state)) {
      new OwnSite(groups).stepDown(state.peer(), "the other site was promoted later", log);
      return;
    }
    ChangeSource.Demotion demotion =
        source().demote(state.peer(), group.stateMachine().view().storeId());
    var _ =
        StandbySteps.isApplied(
            group
                .commit()
                .submit(new Command.StandbyOp(new StandbyCommand.EndRole(state.role())))
                .join());
    if (demotion != ChangeSource.Demotion.IMPOSSIBLE) {
      log.info(
          StandbyFollower.class,
          demotion == ChangeSource.Demotion.DONE
              ? "The former primary takes no more writes"
              : "The other site was not demoted: it is a standby or another store, or has another successor");
    } else {
      log.warn(
          StandbyFollower.class,
          "The former primary cannot be reached through its backups; run kvcli standby demote there");
    }
  }
}
