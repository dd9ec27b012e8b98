package io.raftkv.bootstrap.core;

import dagger.Lazy;
import dagger.Module;
import dagger.Provides;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.application.group.Group;
import io.raftkv.application.group.GroupOptions;
import io.raftkv.application.port.Environment;
import io.raftkv.application.watch.WatchReads;
import jakarta.inject.Named;
import java.util.function.BooleanSupplier;

/** The wiring of one group. */
@Module
public interface GroupModule {
  /** The name of the subcomponent's group. A group without a name is the first one. */
  String OWN = "own";

  /** Provides the options. A shard begins with an equal part of the history. */
  @Provides
  static GroupOptions options(GroupSpec spec, NodeOptions node) {
    return spec.isFirst()
        ? node.first()
        : node.first().ofShard(1L + spec.shards(), node.shardBatchBytes());
  }

  @Provides
  @Named(OWN)
  static Group group(
      GroupSpec spec,
      GroupOptions options,
      GroupAdapters adapters,
      Environment environment,
      NodeThreads threads,
      WatchReads reads,
      Lazy<ClusterState> cluster) {
    BooleanSupplier isHeld = () -> spec.isFirst() && cluster.get().hold() != null;
    Group group =
        new Group(options, adapters.portsOf(spec), environment, threads.watching(), reads, isHeld);
    adapters.created(spec, group);
    return group;
  }
}
