package io.raftkv.simulation.clients;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.simulation.cluster.Server;
import io.raftkv.simulation.model.Operation;
import io.raftkv.simulation.model.SimulatedUser;
import java.time.Duration;

/** Overwrites one key with large values as fast as it can, so that history grows at once. */
record BurstClient(Workload workload) implements Client {
  private static final int WRITES = 40;

  @Override
  public void step() {
    workload.think(8_000, 16_000);
    Key key = SimulatedUser.ADMIN.key(workload.random.nextInt(workload.settings.keys()));
    Server server = workload.anyServer();
    boolean isServed = true;
    for (int i = 0; i < WRITES && isServed; i++) {
      Command.Put put =
          new Command.Put(
              key,
              workload.value(workload.settings.valueBytes()),
              Command.NO_DEADLINE,
              Precondition.NONE);
      Operation operation =
          workload.judge.invoke(SimulatedUser.ADMIN, new KvRequest.Put(put, null), Duration.ZERO);
      workload.attempt(operation, server);
      isServed = operation.isDecided();
    }
  }
}
