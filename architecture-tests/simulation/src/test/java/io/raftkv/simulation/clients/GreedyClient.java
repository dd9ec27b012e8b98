package io.raftkv.simulation.clients;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.fairness.WorkClass;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.simulation.cluster.Server;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.model.Operation;
import io.raftkv.simulation.model.SimulatedUser;
import java.time.Duration;

/**
 * Sends many writes and lists at once, and may go away while they wait. The judge finds a refused
 * or dropped write that was applied all the same.
 */
record GreedyClient(Workload workload) implements Client {
  private static final int REQUESTS = 30;

  @Override
  public void step() {
    workload.think(8_000, 16_000);
    Server server = workload.anyServer();
    Fairness fairness = server.admission().fairness();
    Connection connection = new Connection(workload.simulator);
    for (int i = 0; i < REQUESTS; i++) {
      Operation operation = workload.judge.invoke(SimulatedUser.ADMIN, request(), Duration.ZERO);
      workload.attemptInBackground(operation, server, connection);
    }
    workload.think(1, 5);
    countIf(fairness.waitingBytes(WorkClass.WRITE), RareEvent.WRITE_WAITED_FOR_TURN);
    countIf(fairness.waitingBytes(WorkClass.BULK), RareEvent.SCAN_WAITED_FOR_TURN);
    countIf(fairness.refused(WorkClass.WRITE), RareEvent.ADMISSION_REFUSED);
    connection.isClosed = workload.random.chance(0.5);
  }

  private KvRequest<?> request() {
    if (workload.random.chance(0.3)) {
      return new KvRequest.Scan(
          new PageQuery(KeyRange.ALL, false, 30, 1 << 20, ReadConsistency.LINEARIZABLE));
    }
    Key key = SimulatedUser.ADMIN.key(workload.random.nextInt(workload.settings.keys()));
    Value value = workload.value(workload.random.oneOf(1, workload.settings.valueBytes()));
    return new KvRequest.Put(
        new Command.Put(key, value, Command.NO_DEADLINE, Precondition.NONE), null);
  }

  private void countIf(long amount, RareEvent event) {
    if (amount > 0) {
      workload.simulator.count(event);
    }
  }

  private static final class Connection implements ClientRequest.Connection {
    private final Simulator simulator;
    private boolean isClosed;

    Connection(Simulator simulator) {
      this.simulator = simulator;
    }

    @Override
    public int port() {
      return 1;
    }

    @Override
    public boolean isGone() {
      if (isClosed) {
        simulator.count(RareEvent.GONE_CLIENT_DROPPED);
      }
      return isClosed;
    }
  }
}
