package io.raftkv.bootstrap.core;

import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import io.raftkv.application.admission.StandbyFeed;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.port.changelog.ChangeCodec;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.standby.SiteCheck;
import io.raftkv.application.standby.StandbyAuth;
import io.raftkv.application.standby.StandbyFollower;
import io.raftkv.application.standby.StandbyService;
import jakarta.inject.Singleton;
import java.util.Optional;

/** The wiring of the cluster's role among two sites. */
@Module
public interface StandbyModule {
  @Provides
  static StandbyFeed feed(ChangeLog changes, ChangeCodec codec, ClusterState cluster) {
    return new StandbyFeed(changes, codec, cluster::reachedMillis);
  }

  @Provides
  @Singleton
  static Standby standby(
      ReplicaHost host, ChangeLog changes, StandbyFollower follower, ServerLog log) {
    return new StandbyService(host, changes, follower, log, host.parallel());
  }

  @Provides
  @Singleton
  static StandbyFollower follower(
      Group first, ReplicaHost host, Optional<ChangeSource> otherSite, ServerLog log) {
    return new StandbyFollower(first, host, otherSite.orElse(null), log);
  }

  @BindsOptionalOf
  SiteCheck.WhenEmpty whenEmpty();

  @Provides
  @Singleton
  static Optional<SiteCheck> check(
      Group first,
      ReplicaHost host,
      ChangeLog changes,
      AccessOptions access,
      Optional<ChangeSource> otherSite,
      Optional<SiteCheck.WhenEmpty> whenEmpty,
      Standby standby,
      ServerLog log) {
    boolean follows = whenEmpty.equals(Optional.of(SiteCheck.WhenEmpty.FOLLOW));
    return otherSite.map(
        other ->
            new SiteCheck(
                first,
                host,
                changes,
                other,
                follows ? standby : null,
                access.isEnabled(),
                log,
                host.parallel()));
  }

  @Provides
  @Singleton
  static StandbyAuth auth(
      Group first, AccessOptions access, Optional<ChangeSource> otherSite, ServerLog log) {
    return new StandbyAuth(first, access.isEnabled(), otherSite.orElse(null), log);
  }
}
