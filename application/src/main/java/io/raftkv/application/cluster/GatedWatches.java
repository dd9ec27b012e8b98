package io.raftkv.application.cluster;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.application.watch.PermittedWatches;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.standby.StandbyState;
import org.jspecify.annotations.Nullable;

/**
 * The watches that the cluster's role allows. A demoted or waiting cluster refuses and ends all
 * watches, which would stay silent for ever. A standby reports changes, but not the present keys.
 */
public record GatedWatches(PermittedWatches watches, ClusterState cluster)
    implements PermittedWatches {
  @Override
  public Watch open(WatchQuery query, WatchPermit permit, Watcher watcher) {
    return watches.open(query, new Permit(permit, cluster, query.initial()), watcher);
  }

  @Override
  public boolean isInOneShard(KeyRange range) {
    return watches.isInOneShard(range);
  }

  private record Permit(WatchPermit permit, ClusterState cluster, boolean listsKeys)
      implements WatchPermit {
    private @Nullable Refusal refusal() {
      return !listsKeys && cluster.role().is(StandbyState.Role.FOLLOWING)
          ? null
          : cluster.notPrimary();
    }

    @Override
    public Verdict authorize(KeyRange requested) {
      Refusal why = refusal();
      return why == null ? permit.authorize(requested) : new Verdict.Refused(why);
    }

    @Override
    public boolean isCurrent() {
      return permit.isCurrent(); // a demotion can wait for the next tick, which authorizes anew
    }

    @Override
    public ClientId client() {
      return permit.client();
    }

    @Override
    public WatchPermit another() {
      return new Permit(permit.another(), cluster, listsKeys);
    }
  }
}
