package io.raftkv.simulation.cluster;

import dagger.BindsInstance;
import dagger.Component;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.LocalOnly;
import io.raftkv.application.admission.SecurityGate;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.group.Group;
import io.raftkv.application.node.ErasureState;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.application.port.auth.AuthObserver;
import io.raftkv.application.port.auth.Passwords;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.application.port.auth.Tokens;
import io.raftkv.application.port.changelog.ChangeCodec;
import io.raftkv.application.shard.ShardServer;
import io.raftkv.application.shard.host.ReplicaFiles;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.bootstrap.core.CoreModule;
import io.raftkv.bootstrap.core.GroupAdapters;
import io.raftkv.bootstrap.core.NodeObserver;
import io.raftkv.bootstrap.core.NodeOptions;
import io.raftkv.bootstrap.core.NodeTasks;
import io.raftkv.simulation.engine.SimulatedProcess;
import jakarta.inject.Singleton;

/** The object graph of a simulated server: the core modules that the real one has, too. */
@Singleton
@Component(modules = {CoreModule.class, SimulatedPorts.class})
interface ServerComponent {
  Group first();

  ReplicaHost host();

  ShardServer shardServer();

  AdmissionControl admission();

  Cluster members();

  Shards shards();

  Snapshots snapshots();

  ChangeLog changes();

  Standby standby();

  Accounts accounts();

  Roles roles();

  NodeTasks tasks();

  @Component.Factory
  interface Factory {
    ServerComponent create(
        @BindsInstance SimulatedCluster cluster,
        @BindsInstance SimulatedProcess process,
        @BindsInstance NodeOptions options,
        @BindsInstance StoreClock clock,
        @BindsInstance ReplicaFiles files,
        @BindsInstance GroupAdapters groups,
        @BindsInstance ErasureState erasures,
        @BindsInstance ServerLog log,
        @BindsInstance ShardTransport transport,
        @BindsInstance Tokens tokens,
        @BindsInstance Passwords passwords,
        @BindsInstance AuditLog audit,
        @BindsInstance AuthObserver authObserver,
        @BindsInstance RateLimiter limiter,
        @BindsInstance SecurityGate gate,
        @BindsInstance LocalOnly localOnly,
        @BindsInstance NodeObserver observer,
        @BindsInstance ChangeCodec codec);
  }
}
