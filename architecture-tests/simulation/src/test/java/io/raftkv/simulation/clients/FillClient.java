package io.raftkv.simulation.clients;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.model.SimulatedUser;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Adds keys until the store is full, and now and then deletes them all. */
final class FillClient implements Client {
  private final Workload workload;
  private int keys;

  FillClient(Workload workload) {
    this.workload = workload;
  }

  static Key key(int number) {
    return Key.of("f" + (10_000 + number));
  }

  @Override
  public void step() {
    workload.think(5, 100);
    SeededRandom random = workload.random;
    KvRequest<?> request;
    if (random.chance(0.003)) {
      request =
          new KvRequest.DeleteRange(
              new RangeDeletion(List.of(KeyRange.prefix(new byte[] {'f'})), 0, 0),
              new RequestId("fill" + workload.nextNumber(), 1));
    } else {
      int count = random.oneOf(1, 1, 8);
      int bytes = count == 1 ? workload.settings.entryBytes() / 2 : 1;
      request =
          new KvRequest.Batch(
              Stream.<Command.Change>generate(() -> put(bytes)).limit(count).toList(), null);
    }
    workload.attempt(
        workload.judge.invoke(SimulatedUser.ADMIN, request, Duration.ZERO), workload.anyServer());
  }

  private Command.Put put(int bytes) {
    return new Command.Put(
        key(keys++), workload.value(bytes), Command.NO_DEADLINE, Precondition.NONE);
  }
}
