package io.raftkv.simulation.clients;

import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.simulation.cluster.Server;
import io.raftkv.simulation.model.Descriptions;
import io.raftkv.simulation.model.LockRules;
import io.raftkv.simulation.model.SimulatedUser;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Takes a lock, holds it for a moment, and releases it. It continues a wait at other nodes. */
final class LockClient implements Client {
  private final Workload workload;
  private final LeaseCalls leases;

  LockClient(Workload workload) {
    this.workload = workload;
    this.leases = new LeaseCalls(workload, SimulatedUser.ADMIN);
  }

  @Override
  public void step() {
    workload.think(50, 2_000);
    long lease = workload.nextNumber();
    if (!leases.grant(lease, Duration.ofSeconds(workload.random.between(2, 8)))) {
      return;
    }
    Key name = LockRules.name(1);
    Locks.Request request =
        new Locks.Request(name, lease, Duration.ZERO, Value.EMPTY, Duration.ofSeconds(3), false);
    int invoked = workload.judge.timeline().now();
    for (int attempt = 0; attempt < 3; attempt++) {
      if (acquire(request).orElse(null)
          instanceof LockReply.Done<Locks.Acquired>(Locks.Acquired(Locks.Contender holder, _))) {
        workload.judge.locks().acquired(name, holder, invoked);
        workload.think(10, 1_500);
        workload.judge.locks().stillHolds(holder);
        var _ =
            workload.call(
                SimulatedUser.ADMIN,
                Action.WRITE_KEYS,
                "a release",
                (_, caller) -> caller.locks().release(name, lease, holder.token()));
        return;
      }
    }
  }

  /** Asks for the lock. The node cancels the request when it notices that the client has left. */
  private Optional<LockReply<Locks.Acquired>> acquire(Locks.Request request) {
    Server server = workload.anyServer();
    CompletableFuture<Locks.Pending<Locks.Acquired>> pending = new CompletableFuture<>();
    String name = "the request for " + request.name().utf8() + "/ with lease=" + request.lease();
    workload.simulator.trace().keys(() -> "to " + server.name() + ": " + name);
    CompletableFuture<Optional<LockReply<Locks.Acquired>>> reply =
        server.serve(
            SimulatedUser.ADMIN,
            Action.WRITE_KEYS,
            () -> name,
            caller -> {
              pending.complete(caller.locks().acquire(request));
              return pending.thenCompose(Locks.Pending::reply);
            });
    Optional<LockReply<Locks.Acquired>> inTime = workload.await(reply);
    workload.simulator.trace().keys(() -> Descriptions.of(inTime.orElse(null)) + " for " + name);
    if (!reply.isDone()) {
      var _ = pending.thenAcceptAsync(Locks.Pending::cancel, server.process().pool());
    }
    return inTime;
  }
}
