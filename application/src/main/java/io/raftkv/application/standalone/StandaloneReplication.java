package io.raftkv.application.standalone;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.Replication;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;

/** The log of a node without peers. */
public final class StandaloneReplication implements Replication {
  private final ReplicatedLog log;
  private final StandaloneCluster cluster;
  private final ReadBarrier barrier;
  private final LeaderTerm term;
  private final InstantSource clock;

  public StandaloneReplication(ReplicatedLog log, StandaloneCluster cluster, InstantSource clock) {
    this(log, cluster, new StandaloneBarrier(log::unavailableReason), clock);
  }

  private StandaloneReplication(
      ReplicatedLog log,
      StandaloneCluster cluster,
      StandaloneBarrier barrier,
      InstantSource clock) {
    this(log, cluster, barrier, barrier, clock);
  }

  /** Creates the replication of a test that decides when reads may go on. */
  public StandaloneReplication(
      ReplicatedLog log,
      StandaloneCluster cluster,
      ReadBarrier barrier,
      LeaderTerm term,
      InstantSource clock) {
    this.log = log;
    this.cluster = cluster;
    this.barrier = barrier;
    this.term = term;
    this.clock = clock;
  }

  @Override
  public LogStart start(ReplicatedState state) throws IOException {
    return log.start(state);
  }

  @Override
  public ReplicatedLog log() {
    return log;
  }

  @Override
  public ReadBarrier barrier() {
    return barrier;
  }

  @Override
  public LeaderTerm leaderTerm() {
    return term;
  }

  @Override
  public LeaseRenewer leaseRenewer(LeaseRenewer own) {
    return own;
  }

  @Override
  public Cluster cluster() {
    return cluster;
  }

  @Override
  public InstantSource clock() {
    return clock;
  }

  @Override
  public boolean wasAdmitted() {
    return false;
  }

  @Override
  public Participation participation() {
    long ahead = clock instanceof StoreClock own ? own.settledAheadMillis() : 0;
    return new Participation(
        false,
        log.trouble(),
        log.unavailableReason() == Refusal.LOG_FAILED,
        false,
        0,
        0,
        ahead,
        false);
  }

  @Override
  public void servesClientsAt(String http, String grpc) {
    cluster.servesClientsAt(http, grpc);
  }

  @Override
  public void servesClientsAt(Map<String, String> others) {
    cluster.servesClientsAt(others);
  }

  @Override
  public void diskStalled(boolean now) {
    // Nobody else could lead.
  }

  @Override
  public void yieldLeadership(String why) {
    // Nobody else could lead.
  }

  @Override
  public void handOver() {
    // Nobody else could lead.
  }
}
