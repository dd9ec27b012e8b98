package io.raftkv.application.standby;

import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.port.changelog.ChangeSource;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.PositionTracker;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Changes the role of this cluster. The leader's {@link StandbyFollower} does the work of each
 * role.
 */
public final class StandbyService implements Standby {
  /** The longest wait for the primary's last writes. */
  private static final Duration SWITCH_TIMEOUT = Duration.ofSeconds(20);

  /**
   * A standby that is further behind does not stop its primary, because the outage would be long.
   */
  private static final Duration SWITCH_LAG_MAX = Duration.ofSeconds(15);

  /**
   * The greatest age of the news that the primary is demoted. An idle continuous backup renews it
   * every 10 s.
   */
  private static final Duration DEMOTION_AGE_MAX = Duration.ofSeconds(15);

  private static final Duration POLL = Duration.ofMillis(50);

  private final LocalReplicas groups;
  private final Group group;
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
      LocalReplicas groups,
      ChangeLog changes,
      StandbyFollower follower,
      ServerLog log,
      Executor threads) {
    this.groups = groups;
    this.group = groups.first();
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
    AppliedState view = group.stateMachine().view();
    StandbyState state = state();
    Duration lag =
        state != null && state.role() == StandbyState.Role.FOLLOWING
            ? Duration.ofMillis(
                Math.max(0, group.environment().clock().millis() - state.completeMillis()))
            : null;
    return new Status(
        view.storeId(), view.revision(), state, lag, state == null ? null : follower.problem());
  }

  private @Nullable StandbyState state() {
    return group.stateMachine().role().state();
  }

  private Reply run(String result, Change change) {
    return run(result, () -> null, change);
  }

  private Reply run(String result, Change preparation, Change change) {
    try {
      awaitCurrent();
      String rejection = preparation.make();
      StandbyState before = state();
      if (rejection == null) {
        rejection = change.make();
      }
      if (rejection != null) {
        return new Reply.Rejected(rejection);
      }
      awaitCurrent();
      log.info(StandbyService.class, result);
      return new Reply.Done(status(), before == null ? 0 : before.completeMillis());
    } catch (IOException e) {
      return new Reply.Failed(String.valueOf(e.getMessage()));
    }
  }

  private void awaitCurrent() throws IOException {
    StandbySteps.awaitReadable(group, ReadConsistency.LINEARIZABLE);
  }

  private boolean submit(long toGroup, StandbyCommand command) throws IOException {
    return StandbySteps.isApplied(
        ShardLocator.byId(toGroup, groups).submit(new Command.StandbyOp(command)).join());
  }

  @Override
  public Reply follow(boolean discard) {
    return run("This cluster is a standby", () -> beginToFollow(discard));
  }

  private @Nullable String beginToFollow(boolean discard) throws IOException {
    if (!follower.hasSource()) {
      return StandbyFollower.NO_SOURCE;
    }
    if (!groups.map().live().isEmpty()) {
      return "a standby has no shards; start this cluster with empty folders";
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
      if (!base.position().hasShards() && base.position().revision() < status().revision()) {
        return "this cluster is at revision "
            + status().revision()
            + ", ahead of the other site's backup at "
            + base.position().revision()
            + "; take a newer backup there (POST /admin/backups), or start this cluster with empty folders";
      }
      if (group.stateMachine().view().keys() > 0 && refusesWrites(base)) {
        return "the other site is a standby or demoted, so this cluster may have the newer keys; run this at the other site";
      }
      return submit(
              0,
              new StandbyCommand.Follow(
                  base.storeId(), group.environment().secureRandom().nextLong(), discard))
          ? null
          : "this cluster has keys, which those of the other site would replace; allow that with --discard";
    }
  }

  /**
   * Reads to the end of the other site's changes. A site with too many for that counts as a
   * primary.
   */
  private boolean refusesWrites(ChangeSource.Backup base) throws IOException {
    ChangePosition at = base.position();
    long endNanos = groups.nanoTime() + SWITCH_TIMEOUT.toNanos() / 4;
    while (groups.nanoTime() - endNanos < 0) {
      ChangeBatch batch = read(base.storeId(), at);
      if (batch.end() != ChangeBatch.End.PARTIAL) {
        return batch.end() != ChangeBatch.End.CURRENT;
      }
      if (batch.records().isEmpty()) {
        var _ = group.environment().scheduler().after(POLL).join();
      }
      at = batch.to();
    }
    return false;
  }

  @Override
  public Reply promote(boolean force) {
    return run(
        "This cluster is the primary",
        () -> force ? takeArchivedWrites() : null,
        () -> becomePrimary(force));
  }

  private @Nullable String becomePrimary(boolean force) throws IOException {
    StandbyState state = state();
    if (state != null && state.role() != StandbyState.Role.PROMOTED) {
      String rejection =
          switch (state.role()) {
            case COPYING -> "this standby is still copying its primary, so its keys are incomplete";
            case DEMOTED ->
                force
                    ? null
                    : "this cluster is demoted, and another may have taken over; let it follow that one, or use --force";
            default -> force ? null : takeLastWrites(state);
          };
      if (rejection != null) {
        return rejection;
      }
      if (!submit(0, new StandbyCommand.Promote(force))) {
        throw new IOException("the role of this cluster has changed meanwhile");
      }
    }
    for (Shard shard : groups.map().live()) {
      var _ = submit(shard.id(), new StandbyCommand.EndRole(StandbyState.Role.DEMOTED));
    }
    return null;
  }

  /**
   * Waits until the leader has applied the writes in the primary's continuous backup. Neither a
   * lost backup nor a stuck standby prevents the promotion.
   */
  private @Nullable String takeArchivedWrites() throws IOException {
    StandbyState state = state();
    if (state == null
        || state.role() != StandbyState.Role.FOLLOWING
        || !follower.hasSource()
        || !follower.source().isArchive()) {
      return null;
    }
    long endNanos = groups.nanoTime() + SWITCH_TIMEOUT.toNanos();
    while (groups.nanoTime() - endNanos < 0) {
      if (!hasChangesAfter(state.peer(), position(state.peer()))) {
        return null;
      }
      var _ = group.environment().scheduler().after(POLL).join();
    }
    return position(state.peer()).equals(state.position())
        ? null
        : "this standby is still applying writes from the primary's continuous backup; repeat this";
  }

  /** Returns false also if the other site fails, or is silent. */
  private boolean hasChangesAfter(long primary, ChangePosition position) {
    CompletableFuture<Boolean> found =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                ChangeBatch batch = read(primary, position);
                return batch.end() == ChangeBatch.End.PARTIAL || !position.covers(batch.to());
              } catch (IOException e) {
                log.warn(
                    StandbyService.class,
                    "The primary's last writes cannot be read: " + e.getMessage());
                return false;
              }
            },
            threads);
    return group
        .environment()
        .scheduler()
        .completeOnTimeout(found, false, SWITCH_TIMEOUT.dividedBy(2))
        .join();
  }

  /** Demotes the primary, and waits until the leader has applied its last writes. */
  private @Nullable String takeLastWrites(StandbyState state) throws IOException {
    if (!follower.hasSource()) {
      return StandbyFollower.NO_SOURCE;
    }
    ChangeBatch missing = missing(state.peer());
    if (!missing.records().isEmpty()
        && group.environment().clock().millis() - state.completeMillis()
            > SWITCH_LAG_MAX.toMillis()) {
      return "this standby is over "
          + SWITCH_LAG_MAX.toSeconds()
          + " seconds behind; wait until it has caught up";
    }
    if (!isAdvancing(missing)) {
      return "no news of the primary arrive, so its last writes would not either; check its continuous backup";
    }
    ChangeSource.Demotion demotion = follower.source().demote(state.peer(), status().storeId());
    if (demotion == ChangeSource.Demotion.REJECTED) {
      return "the other site is not the primary any more, or has handed over to another standby";
    }
    long endNanos = groups.nanoTime() + SWITCH_TIMEOUT.toNanos();
    String why = "its last writes have not arrived";
    long firstMillis = Long.MAX_VALUE;
    while (groups.nanoTime() - endNanos < 0) {
      try {
        ChangeBatch batch = missing(state.peer());
        if (hasLastWrites(batch)) {
          // A stalled backup may end with a demotion that was undone. Progress disproves that even
          // if the clocks differ.
          if (batch.completeMillis() > firstMillis
              || group.environment().clock().millis() - batch.completeMillis()
                  < DEMOTION_AGE_MAX.toMillis()) {
            return null;
          }
          firstMillis = batch.completeMillis();
          why = "its continuous backup has stopped";
        }
      } catch (IOException e) {
        why = String.valueOf(e.getMessage());
      }
      var _ = group.environment().scheduler().after(POLL).join();
    }
    throw new IOException(
        demotion == ChangeSource.Demotion.DONE
            ? "the primary is demoted, but "
                + why
                + "; repeat this, or run kvcli standby promote --force at one site"
            : "the backups do not show a demoted primary: "
                + why
                + "; run kvcli standby demote there first");
  }

  /**
   * Returns whether the batch is recent, or a newer one follows it. The latter holds even if the
   * clocks differ.
   */
  private boolean isAdvancing(ChangeBatch batch) throws IOException {
    long endNanos = groups.nanoTime() + SWITCH_LAG_MAX.toNanos();
    boolean isRecent =
        group.environment().clock().millis() - batch.completeMillis() <= SWITCH_LAG_MAX.toMillis();
    while (!isRecent && groups.nanoTime() - endNanos < 0) {
      var _ = group.environment().scheduler().after(POLL).join();
      isRecent = missing(batch.storeId()).completeMillis() > batch.completeMillis();
    }
    return isRecent;
  }

  private boolean hasLastWrites(ChangeBatch batch) throws IOException {
    PositionTracker tracker = new PositionTracker(position(batch.storeId()));
    return batch.end() == ChangeBatch.End.FINAL
        && batch.records().stream().noneMatch(tracker::advance);
  }

  private ChangeBatch missing(long primary) throws IOException {
    awaitCurrent();
    return read(primary, position(primary));
  }

  private ChangeBatch read(long primary, ChangePosition after) throws IOException {
    return switch (follower.source().read(primary, after)) {
      case ChangeLog.Reply.Read(ChangeBatch batch) -> batch;
      case ChangeLog.Reply.Gap(String why) -> throw new IOException(why);
      case ChangeLog.Reply.Unavailable(String why) -> throw new IOException(why);
    };
  }

  private ChangePosition position(long primary) throws IOException {
    StandbyState state = state();
    if (state == null || state.role() != StandbyState.Role.FOLLOWING || state.peer() != primary) {
      throw new IOException("this cluster has stopped following");
    }
    return Objects.requireNonNull(state.position());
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
    if (!submit(0, new StandbyCommand.Demote(successor))) {
      return "this cluster is a standby, or has handed over to another one";
    }
    awaitCurrent(); // no shard is added from now on
    for (Shard shard : groups.map().live()) {
      var _ = submit(shard.id(), new StandbyCommand.Demote(Command.NO_STORE_ID));
    }
    return null;
  }
}
