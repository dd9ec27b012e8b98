package io.raftkv.simulation.clients;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.model.SimulatedUser;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Keeps a key alive as a service in a registry does. It moves the key to a new lease again and
 * again, and revokes the old lease or lets it expire. Other clients attach keys to its leases.
 */
final class LeaseClient implements Client {
  private final Workload workload;
  private final SeededRandom random;
  private final SimulatedUser user;
  private final LeaseCalls leases;
  private final Key key;
  private long held;
  private long ended;

  LeaseClient(Workload workload, SimulatedUser user) {
    this.workload = workload;
    this.random = workload.random;
    this.user = user;
    this.leases = new LeaseCalls(workload, user);
    this.key = key(random.nextInt(10));
  }

  static Key key(int number) {
    return Key.of("s0" + number);
  }

  @Override
  public void step() {
    workload.think(1, 1_000);
    long next = ended != 0 && random.chance(0.1) ? ended : workload.nextNumber();
    if (!leases.grant(next, Duration.ofSeconds(random.between(1, 4)))) {
      return;
    }
    workload.share(user, next);
    Command.Put put =
        new Command.Put(key, workload.value(1), Command.NO_DEADLINE, Precondition.NONE, next);
    workload.attempt(
        workload.judge.invoke(user, new KvRequest.Put(put, null), Duration.ZERO),
        workload.anyServer());
    ended = held != 0 && held != next && random.chance(0.6) && leases.revoke(held) ? held : 0;
    held = next;
    for (int renewals = random.oneOf(0, 0, 0, 1, 4); renewals > 0; renewals--) {
      workload.think(100, 2_000);
      leases.renew(held);
    }
    if (user.isTenant() && random.chance(0.1)) {
      tryForeignLease();
    }
  }

  private void tryForeignLease() {
    List<Long> foreign =
        workload.leasesOf(
            user == SimulatedUser.TENANT_X ? SimulatedUser.TENANT_Y : SimulatedUser.TENANT_X);
    if (!foreign.isEmpty()) {
      long id = foreign.getLast();
      Function<Leases, CompletableFuture<Object>> use =
          random.nextBoolean()
              ? all -> all.revoke(id).thenApply(reply -> reply)
              : all -> all.renew(id).thenApply(reply -> reply);
      Object reply =
          workload
              .call(
                  user,
                  Action.WRITE_KEYS,
                  "a foreign lease",
                  (_, caller) -> use.apply(caller.store().leases()))
              .orElse("");
      workload.simulator.countIf(
          reply instanceof LeaseReply.Failed<?>(WriteReply.Applied _),
          RareEvent.FOREIGN_LEASE_HIDDEN);
      workload.simulator.check(
          !(reply instanceof LeaseReply.Done), () -> user + " reaches the foreign lease=" + id);
    }
  }
}
