package io.raftkv.application.standby;

import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.application.cluster.ClusterGroups;
import io.raftkv.application.port.ServerLog;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.PositionTracker;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the other site's last writes, before this cluster changes its role. For one change, and
 * one thread; blocks.
 */
final class LastWrites {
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

  private final ClusterGroups groups;
  private final StandbyFollower follower;
  private final ServerLog log;
  private final Executor threads;
  private long token;

  LastWrites(ClusterGroups groups, StandbyFollower follower, ServerLog log, Executor threads) {
    this.groups = groups;
    this.follower = follower;
    this.log = log;
    this.threads = threads;
  }

  /** Returns the standby's token from before {@link #takeAll} has last seen the primary demoted. */
  long token() {
    return token;
  }

  private @Nullable StandbyState state() {
    return groups.cluster().role().state();
  }

  /**
   * Reads to the end of the other site's changes. A site with too many for that counts as a
   * primary.
   */
  boolean refusesWrites(ChangeSource.Backup base) throws IOException {
    ChangePosition at = base.position();
    long endNanos = groups.nanoTime() + SWITCH_TIMEOUT.toNanos() / 4;
    while (groups.nanoTime() - endNanos < 0) {
      ChangeBatch batch = read(base.storeId(), at);
      if (batch.end() != ChangeBatch.End.PARTIAL) {
        return batch.end() != ChangeBatch.End.CURRENT;
      }
      if (batch.records().isEmpty()) {
        var _ = groups.environment().scheduler().after(POLL).join();
      }
      at = batch.to();
    }
    return false;
  }

  /**
   * Waits until the leader has applied the writes in the primary's continuous backup. Neither a
   * lost backup nor a stuck standby prevents the promotion. Returns why the promotion must wait, or
   * null.
   */
  @Nullable String takeArchived() throws IOException {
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
      var _ = groups.environment().scheduler().after(POLL).join();
    }
    if (position(state.peer()).equals(state.position())) {
      warn("the standby makes no progress");
      return null;
    }
    return "this standby is still applying writes from the primary's continuous backup; repeat this, or give them up with --now";
  }

  private void warn(String why) {
    log.warn(
        LastWrites.class,
        "The promotion goes on, although the primary's continuous backup may have further writes: "
            + why);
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
                warn(String.valueOf(e.getMessage()));
                return false;
              }
            },
            threads);
    if (!groups
        .environment()
        .scheduler()
        .completeOnTimeout(found.thenApply(_ -> true), false, SWITCH_TIMEOUT.dividedBy(2))
        .join()) {
      warn("it does not respond");
      return false;
    }
    return found.join();
  }

  /**
   * Demotes the primary, and waits until the leader has applied its last writes. Returns why that
   * is not tried, or null.
   */
  @Nullable String takeAll(StandbyState state) throws IOException {
    if (!follower.hasSource()) {
      return StandbyFollower.NO_SOURCE;
    }
    ChangeBatch missing = missingBeforePromotion(state.peer());
    if (!missing.records().isEmpty()
        && groups.environment().clock().millis() - state.completeMillis()
            > SWITCH_LAG_MAX.toMillis()) {
      return "this standby is over "
          + SWITCH_LAG_MAX.toSeconds()
          + " seconds behind; wait until it has caught up";
    }
    if (!isAdvancing(missing)) {
      return "no news of the primary arrive, so its last writes would not either; check its continuous backup";
    }
    // The primary must not stop unless this log takes the command. With that token, it does
    // nothing.
    var _ = new OwnSite(groups).submit(0, new StandbyCommand.TakeOver(~token));
    ChangeSource.Demotion demotion =
        follower.source().demote(state.peer(), groups.cluster().view().storeId());
    if (demotion == ChangeSource.Demotion.REJECTED) {
      return "the other site is not the primary any more, or has handed over to another standby";
    }
    long endNanos = groups.nanoTime() + SWITCH_TIMEOUT.toNanos();
    String why = "its last writes have not arrived";
    long firstMillis = Long.MAX_VALUE;
    while (groups.nanoTime() - endNanos < 0) {
      try {
        ChangeBatch batch = missing(state.peer());
        if (hasLastWrites(batch) && clusterAgrees(state.peer())) {
          // A backup may end with a demotion that was undone. The primary's own word disproves
          // that, or else news that it has written since this request.
          if (batch.completeMillis() > firstMillis || (asksPrimary() && isRecent(batch))) {
            return null;
          }
          firstMillis = batch.completeMillis();
          why = "its continuous backup has stopped";
        }
      } catch (IOException e) {
        why = String.valueOf(e.getMessage());
      }
      var _ = groups.environment().scheduler().after(POLL).join();
    }
    throw new IOException(
        demotion == ChangeSource.Demotion.DONE
            ? "the primary was demoted, but "
                + why
                + "; if it still is, repeat this, or run kvcli standby promote --force at one site"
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
        groups.environment().clock().millis() - batch.completeMillis() <= SWITCH_LAG_MAX.toMillis();
    while (!isRecent && groups.nanoTime() - endNanos < 0) {
      var _ = groups.environment().scheduler().after(POLL).join();
      isRecent = missing(batch.storeId()).completeMillis() > batch.completeMillis();
    }
    return isRecent;
  }

  private boolean asksPrimary() throws IOException {
    return !follower.source().isArchive() || follower.source().cluster() != null;
  }

  private boolean isRecent(ChangeBatch batch) {
    return groups.environment().clock().millis() - batch.completeMillis()
        < DEMOTION_AGE_MAX.toMillis();
  }

  /** Asks the primary itself, since its backup may end with a demotion that was just undone. */
  private boolean clusterAgrees(long primary) throws IOException {
    ChangeSource cluster = follower.source().cluster();
    return cluster == null || hasLastWrites(batch(cluster.read(primary, position(primary))));
  }

  private boolean hasLastWrites(ChangeBatch batch) throws IOException {
    PositionTracker tracker = new PositionTracker(position(batch.storeId()));
    return batch.end() == ChangeBatch.End.FINAL
        && batch.records().stream().noneMatch(tracker::advance)
        && following(batch.storeId()).token() == token;
  }

  private ChangeBatch missingBeforePromotion(long primary) throws IOException {
    try {
      return missing(primary);
    } catch (IOException e) {
      throw new IOException(
          "a planned promotion needs the primary's last writes, but cannot get them: "
              + e.getMessage()
              + ". Nothing was changed. Bring the primary back; only if its site is lost, add --force, which loses those writes",
          e);
    }
  }

  private ChangeBatch missing(long primary) throws IOException {
    StandbySteps.awaitReadable(groups.cluster().readGate(), ReadConsistency.LINEARIZABLE);
    token = following(primary).token();
    return read(primary, position(primary));
  }

  private ChangeBatch read(long primary, ChangePosition after) throws IOException {
    return batch(follower.source().read(primary, after));
  }

  private static ChangeBatch batch(ChangeLog.Reply reply) throws IOException {
    return switch (reply) {
      case ChangeLog.Reply.Read(ChangeBatch batch) -> batch;
      case ChangeLog.Reply.Gap(String why) -> throw new IOException(why);
      case ChangeLog.Reply.Unavailable(String why) -> throw new IOException(why);
    };
  }

  private ChangePosition position(long primary) throws IOException {
    return Objects.requireNonNull(following(primary).position());
  }

  private StandbyState following(long primary) throws IOException {
    StandbyState state = state();
    if (state == null || state.role() != StandbyState.Role.FOLLOWING || state.peer() != primary) {
      throw new IOException("this cluster has stopped following");
    }
    return state;
  }
}
