package io.raftkv.simulation.clients;

import io.raftkv.simulation.cluster.Server;
import io.raftkv.simulation.model.Operation;
import io.raftkv.simulation.model.SimulatedUser;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads and writes keys. It retries writes that have an id at other nodes, also long after their
 * reply.
 */
final class KeyClient implements Client {
  /** The number of writes that the client may repeat. The store remembers more of each client. */
  private static final int REMEMBERED = 60;

  private final Workload workload;
  private final SimulatedUser user;
  private final RequestGenerator requests;
  private final List<Operation> repeatable = new ArrayList<>();
  private final int longestPauseMillis;

  KeyClient(Workload workload, SimulatedUser user) {
    this.workload = workload;
    this.user = user;
    this.requests = new RequestGenerator(workload, user);
    this.longestPauseMillis = workload.random.oneOf(200, 1_000);
  }

  @Override
  public void step() {
    workload.think(1, longestPauseMillis);
    Server server = workload.anyServer();
    if (!repeatable.isEmpty() && workload.random.chance(0.1)) {
      workload.attempt(workload.random.pick(repeatable), server);
      return;
    }
    Duration timeToLive = Duration.ofMillis(workload.random.between(100, 8_000));
    Operation operation =
        workload.judge.invoke(
            user, requests.next(server.process().clock(), timeToLive), timeToLive);
    workload.attempt(operation, server);
    if (operation.mayBeRepeated()) {
      for (int retries = workload.random.nextInt(4);
          retries > 0 && !operation.isDecided();
          retries--) {
        workload.attempt(operation, workload.anyServer());
      }
      repeatable.add(operation);
      if (repeatable.size() > REMEMBERED) {
        repeatable.removeFirst();
      }
    }
  }
}
