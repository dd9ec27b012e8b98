package io.raftkv.simulation.clients;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.domain.command.RequestId;
import io.raftkv.simulation.cluster.Server;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.model.Operation;
import io.raftkv.simulation.model.SimulatedUser;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads and writes keys. It retries writes that have an id at other nodes, also long after their
 * reply. Now and then it sends another write under a used id.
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
    if (hasMissedMoves(server) && workload.random.chance(0.5)) {
      workload.simulator.countIf(!repeatable.isEmpty(), RareEvent.RETRY_AT_NODE_WITH_OLD_MAP);
      repeatable.reversed().stream()
          .limit(15)
          .forEach(operation -> workload.attemptInBackground(operation, server));
    }
    Duration timeToLive = Duration.ofMillis(workload.random.between(100, 8_000));
    RequestId used =
        !repeatable.isEmpty() && workload.random.chance(0.04) ? repeatable.getLast().id() : null;
    KvRequest<?> request =
        used == null
            ? requests.next(server.clock(), timeToLive)
            : requests.reusing(used, server.clock(), timeToLive);
    Operation operation = workload.judge.invoke(user, request, timeToLive);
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

  /** Returns whether keys may have left a group and returned to it, unknown to this server. */
  private boolean hasMissedMoves(Server server) {
    return server.first().stateMachine().ownership().nextEpoch() + 2
        <= workload.cluster.first().ownership().nextEpoch();
  }
}
