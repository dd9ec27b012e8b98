package io.raftkv.simulation.clients;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.simulation.cluster.Server;
import io.raftkv.simulation.model.Operation;
import io.raftkv.simulation.model.SimulatedUser;
import java.time.Duration;

/** Overwrites one key as fast as it can, with tiny values and then with large ones. */
record BurstClient(Workload workload) implements Client {
  private static final int TINY = 100;
  private static final int LARGE = 20;

  @Override
  public void step() {
    workload.think(8_000, 16_000);
    Key key = SimulatedUser.ADMIN.key(workload.random.nextInt(workload.settings.keys()));
    Server server = workload.anyServer();
    boolean isServed = true;
    for (int i = 0; i < TINY + LARGE && isServed; i++) {
      Value value = workload.value(i < TINY ? 1 : workload.settings.valueBytes());
      Command.Put put = new Command.Put(key, value, Command.NO_DEADLINE, Precondition.NONE);
      Operation operation =
          workload.judge.invoke(SimulatedUser.ADMIN, new KvRequest.Put(put, null), Duration.ZERO);
      workload.attempt(operation, server);
      isServed = operation.isDecided();
    }
  }
}
