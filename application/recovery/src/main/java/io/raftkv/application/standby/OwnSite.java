package io.raftkv.application.standby;

import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.cluster.ClusterGroups;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.application.port.ServerLog;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import java.io.IOException;
import java.time.Duration;

/** Reads and changes the role of this cluster, in all its groups. Thread-safe; blocks. */
record OwnSite(ClusterGroups groups) {
  SiteReport report() throws IOException {
    awaitCurrent();
    ClusterState cluster = groups.cluster();
    boolean isHeld = cluster.hold() != null;
    StandbyState state = cluster.role().state();
    ChangePosition followed = state == null ? null : state.position();
    SiteReport.Writes allowed = isHeld ? SiteReport.Writes.UNDECIDED : SiteReport.Writes.TAKEN;
    return new SiteReport(
        cluster.view().storeId(),
        state == null || state.role() == StandbyState.Role.PROMOTED
            ? allowed
            : SiteReport.Writes.REFUSED,
        state == null ? Command.NO_STORE_ID : state.peer(),
        cluster.view().revision(),
        !cluster.ownership().isUndivided(),
        followed == null ? 0 : followed.first().revision(),
        state != null && state.role() == StandbyState.Role.FOLLOWING
            ? lag(state).toMillis()
            : SiteReport.NO_LAG,
        0);
  }

  /** Returns the age of a standby's data. */
  Duration lag(StandbyState state) {
    return Duration.ofMillis(
        Math.max(0, groups.environment().clock().millis() - state.completeMillis()));
  }

  /** Returns false if this cluster is a standby, or has another successor. */
  boolean demote(long successor) throws IOException {
    if (!submit(0, new StandbyCommand.Demote(successor))) {
      return false;
    }
    awaitCurrent(); // no shard is added from now on
    demoteShards();
    return true;
  }

  /** Demotes the first group last, since no caller repeats this once that group is demoted. */
  void stepDown(long successor, String why, ServerLog log) throws IOException {
    demoteShards();
    if (demote(successor)) {
      log.warn(
          OwnSite.class,
          "This cluster has demoted itself, because "
              + why
              + "; let it follow the other site (kvcli standby follow), or run kvcli standby promote --force at the site that shall be the primary");
    }
  }

  private void demoteShards() throws IOException {
    for (Shard shard : groups.map().live()) {
      var _ = submit(shard.id(), new StandbyCommand.Demote(Command.NO_STORE_ID));
    }
  }

  void awaitCurrent() throws IOException {
    StandbySteps.awaitReadable(groups.cluster().readGate(), ReadConsistency.LINEARIZABLE);
  }

  boolean submit(long toGroup, StandbyCommand command) throws IOException {
    return StandbySteps.isApplied(groups.submit(toGroup, new Command.StandbyOp(command)).join());
  }
}
