package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.adapters.raft.RaftGroup;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.PeerObserver;
import io.raftkv.adapters.storage.value.ValueEnvironment;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.GrowthObserver;
import java.util.function.Supplier;

/** The observers that all groups of a node share. */
public record GroupMeters(
    MeterRegistry registry,
    WalMeters log,
    WatchMeters watches,
    EtcdMeters etcd,
    Supplier<GrowthObserver> growths) {
  /** Returns the observer of one group's state. */
  public GrowthObserver growth() {
    return etcd.entries(growths.get());
  }

  /** Registers the metrics that only the first group has. */
  public void bind(Group first, ValueEnvironment values) {
    watches.count(first.watches()::watches);
    ValueMeters.bind(registry, values);
    LeaseMeters.bind(registry, first.stateMachine(), first.leaseExpirer());
  }

  /** Registers the metrics of the first group's Raft, and of the connections to its members. */
  public void bind(RaftGroup first, PeerNetwork network) {
    RaftMeters.bind(registry, first);
    network.observe(
        name -> etcd.peer(name.equals(PeerObserver.UNNAMED) ? 0 : first.cluster().numberOf(name)));
  }
}
