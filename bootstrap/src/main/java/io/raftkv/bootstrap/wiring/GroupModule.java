package io.raftkv.bootstrap.wiring;

import dagger.Binds;
import dagger.Module;
import dagger.Provides;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.group.Group;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.store.ReplicatedStore;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HeapBudget;
import io.raftkv.bootstrap.node.GroupFactory;
import io.raftkv.bootstrap.time.NodeClock;
import io.raftkv.bootstrap.time.SystemScheduler;
import io.raftkv.domain.state.StateMachine;
import jakarta.inject.Singleton;
import java.time.InstantSource;

/** The wiring of the first group, and of its parts for classes that need only one. */
@Module
interface GroupModule {
  @Provides
  @Singleton
  static HeapBudget heap(Configuration configuration) {
    return HeapBudget.ofThisProcess(configuration);
  }

  @Provides
  @Singleton
  static Group group(GroupFactory groups, PointReadCache cache) {
    return groups.create(cache);
  }

  @Provides
  static Replication replication(Group group) {
    return group.replication();
  }

  @Provides
  static StateMachine stateMachine(Group group) {
    return group.stateMachine();
  }

  @Provides
  static ReadGate readGate(Group group) {
    return group.readGate();
  }

  @Provides
  static ReplicatedStore store(Group group) {
    return group.store();
  }

  @Provides
  static StoreClock storeClock(NodeClock clock) {
    return clock.store();
  }

  @Binds
  InstantSource clock(StoreClock clock);

  @Provides
  @Singleton
  static Environment environment(InstantSource clock) {
    return SystemScheduler.environment(clock);
  }
}
