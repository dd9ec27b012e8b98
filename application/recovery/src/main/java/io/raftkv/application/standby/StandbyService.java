package io.raftkv.application.standby;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.application.cluster.ClusterGroups;
import io.raftkv.application.cluster.WriteHold;
import io.raftkv.application.port.ServerLog;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Changes the role of this cluster. The leader's {@link StandbyFollower} does the work of each
 * role.
 */
public final class StandbyService implements Standby {
  private static final String START_ANEW =
      "if the other site is the one that counts, save this cluster's keys (kvcli backup --stale), stop its nodes, move their folders away, and start them again";

  private final ClusterGroups groups;
  private final OwnSite site;
  private final ChangeLog changes;
  private final StandbyFollower follower;
  private final ServerLog log;
  private final Executor threads;

  /**
   * Creates the service of a node.
   *
   * @param threads runs tasks that may wait long for the other site
   */
  public StandbyService(
      ClusterGroups groups,
      ChangeLog changes,
      StandbyFollower follower,
      ServerLog log,
      Executor threads) {
    this.groups = groups;
    this.site = new OwnSite(groups);
    this.changes = changes;
    this.follower = follower;
    this.log = log;
    this.threads = threads;
  }

  /** A change of the role, which returns why it is rejected, or null. */
  private interface Change {
    @Nullable String make() throws IOException;
  }

  @Override
  public Status status() {
    AppliedState view = groups.cluster().view();
    StandbyState state = state();
    WriteHold hold = groups.cluster().hold();
    if (hold != null) {
      return new Status(view.storeId(), view.revision(), null, null, hold.why(), true);
    }
    Duration lag =
        state != null && (state.role() == StandbyState.Role.FOLLOWING || state.isForked())
            ? site.lag(state)
            : null;
    return new Status(view.storeId(), view.revision(), state, lag, follower.problem(), false);
  }

  @Override
  public @Nullable SiteReport report() {
    try {
      return site.report();
    } catch (IOException _) {
      return null;
    }
  }

  private @Nullable StandbyState state() {
    return groups.cluster().role().state();
  }

  private Reply run(String result, Change change) {
    return run(result, () -> null, change);
  }

  private Reply run(String result, Change preparation, Change change) {
    try {
      site.awaitCurrent();
      String rejection = preparation.make();
      StandbyState before = state();
      if (rejection == null) {
        rejection = change.make();
      }
      if (rejection != null) {
        return new Reply.Rejected(rejection);
      }
      site.awaitCurrent();
      log.info(StandbyService.class, result);
      return new Reply.Done(status(), before == null ? 0 : before.completeMillis());
    } catch (IOException e) {
      return new Reply.Failed(String.valueOf(e.getMessage()));
    }
  }

  private LastWrites lastWrites() {
    return new LastWrites(groups, follower, log, threads);
  }

  @Override
  public Reply follow(boolean discard) {
    return run("This cluster is a standby", () -> beginToFollow(discard));
  }

  private @Nullable String beginToFollow(boolean discard) throws IOException {
    if (!follower.hasSource()) {
      return StandbyFollower.NO_SOURCE;
    }

    long own = changes.storeId();
    if (own == Command.NO_STORE_ID) {
      throw new IOException("this cluster cannot write to its log");
    }
    StandbyState state = state();
    try (ChangeSource.Backup base = follower.source().base(Command.NO_STORE_ID)) {
      if (base.storeId() == own) {
        return "the other site is this store itself, or a copy of its folders";
      }
      if (!discard && state != null && state.isStandby() && state.peer() == base.storeId()) {
        return null;
      }
      String obstacle = obstacleToFollowing(base);
      if (obstacle != null) {
        return obstacle;
      }
      if (discard || groups.cluster().view().keys() == 0) {
        removeEndedShards();
      }
      return site.submit(
              0,
              new StandbyCommand.Follow(
                  base.storeId(), groups.environment().secureRandom().nextLong(), discard))
          ? null
          : "this cluster has keys, which those of the other site would replace; if the other site is the one that counts, save them (kvcli backup --stale), and add --discard";
    }
  }

  /** Checks the other site's role first, since the further advice gives this cluster's keys up. */
  private @Nullable String obstacleToFollowing(ChangeSource.Backup base) throws IOException {
    boolean hasShards = !groups.map().live().isEmpty();
    long revision = status().revision();
    boolean isAhead = !base.position().hasShards() && base.position().revision() < revision;
    if ((hasShards || isAhead || groups.cluster().view().keys() > 0)
        && lastWrites().refusesWrites(base)) {
      return "the other site is a standby or demoted, so this cluster may have the newer keys; run this at the other site";
    }
    if (hasShards) {
      return "a standby has no shards; " + START_ANEW;
    }
    if (!isAhead) {
      return null;
    }
    return "this cluster is at revision %s, ahead of the other site's backup at %s, so it may have the newer keys; %s%s"
        .formatted(
            revision,
            base.position().revision(),
            follower.source().isArchive()
                ? "take a newer backup there (POST /admin/backups), or, "
                : "",
            START_ANEW);
  }

  /** A standby's log refuses changes of the shard map, so these shards would stay for good. */
  private void removeEndedShards() throws IOException {
    for (Shard shard : groups.map().all()) {
      if (!(groups.submit(0, new Command.ShardOp(new ShardCommand.Remove(shard.id()))).join()
          instanceof WriteReply.Applied)) {
        throw new IOException("this cluster cannot write to its log");
      }
    }
  }

  @Override
  public Reply promote(Promotion kind) {
    return run(
        "This cluster is the primary",
        () -> kind == Promotion.FORCED ? lastWrites().takeArchived() : null,
        () -> becomePrimary(kind != Promotion.PLANNED));
  }

  private @Nullable String becomePrimary(boolean force) throws IOException {
    WriteHold hold = groups.cluster().hold();
    if (hold != null) {
      if (!force) {
        return hold.why();
      }
      var _ = site.demote(Command.NO_STORE_ID); // the promotion then ends the wait of all nodes
    }
    StandbyState state = state();
    if (state != null
        && state.role() == StandbyState.Role.PROMOTED
        && force
        && !follower.hasSource()) {
      // Without the settings, nobody could demote the former primary: the operator has given it up.
      var _ = site.submit(0, new StandbyCommand.EndRole(StandbyState.Role.PROMOTED));
    } else if (state != null && state.role() != StandbyState.Role.PROMOTED) {
      LastWrites last = lastWrites();
      String rejection =
          switch (state.role()) {
            case COPYING -> "this standby is still copying its primary, so its keys are incomplete";
            case DEMOTED ->
                force
                    ? null
                    : "this cluster is demoted, and another may have taken over; let it follow that one. Use --force only if kvcli standby status shows no primary at the other site";
            default -> force ? null : last.takeAll(state);
          };
      if (rejection != null) {
        return rejection;
      }
      if (!site.submit(
          0,
          force ? new StandbyCommand.Promote(true) : new StandbyCommand.TakeOver(last.token()))) {
        throw new IOException(
            "the role of one site has changed meanwhile; see kvcli standby status at both");
      }
    }
    for (Shard shard : groups.map().live()) {
      var _ = site.submit(shard.id(), new StandbyCommand.EndRole(StandbyState.Role.DEMOTED));
    }
    return null;
  }

  @Override
  public Reply demote(long storeId, long successor) {
    return run(
        "This cluster is demoted, and takes no more writes", () -> stopWrites(storeId, successor));
  }

  private @Nullable String stopWrites(long storeId, long successor) throws IOException {
    if (storeId != Command.NO_STORE_ID && storeId != status().storeId()) {
      return "this is another store";
    }
    cancelTakeOver(successor);
    return site.demote(successor)
        ? null
        : "this cluster is a standby, or has handed over to another one, so it takes no writes anyway; see kvcli standby status";
  }

  /**
   * Replaces the token of a standby whose primary has been promoted again. That primary takes the
   * rejected demotion as final, so a planned promotion that is under way here must fail.
   */
  private void cancelTakeOver(long primary) throws IOException {
    StandbyState state = state();
    if (state != null && state.role() == StandbyState.Role.FOLLOWING && state.peer() == primary) {
      StandbyState next =
          new StandbyState(
              state.role(),
              primary,
              groups.environment().secureRandom().nextLong(),
              state.position(),
              state.completeMillis());
      // If this is rejected, another step has replaced the token.
      var _ =
          site.submit(
              0, new StandbyCommand.Advance(state.token(), next, StandbyCommand.Replay.NOTHING));
    }
  }
}
