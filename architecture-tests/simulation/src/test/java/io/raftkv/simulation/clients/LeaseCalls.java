package io.raftkv.simulation.clients;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.command.Outcome;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.model.Descriptions;
import io.raftkv.simulation.model.LeaseRules;
import io.raftkv.simulation.model.SimulatedUser;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One user's requests about its own leases, with the checks of their replies. They block. */
record LeaseCalls(Workload workload, SimulatedUser user) {
  /** Returns whether the lease is known to be granted. */
  boolean grant(long id, Duration timeToLive) {
    return call("grant", id, leases -> leases.grant(timeToLive, id));
  }

  void renew(long id) {
    var _ = call("renewal", id, leases -> leases.renew(id));
  }

  /** Returns whether the lease is known to be revoked. */
  boolean revoke(long id) {
    workload.judge.leases().revoking(id);
    return call("revocation", id, leases -> leases.revoke(id));
  }

  private <T> boolean call(
      String what, long id, Function<Leases, CompletableFuture<LeaseReply<T>>> use) {
    Simulator simulator = workload.simulator;
    LeaseRules rules = workload.judge.leases();
    String name = "the " + what + " of lease=" + id;
    long sentNanos = simulator.nanos();
    LeaseReply<T> reply =
        workload
            .call(user, Action.WRITE_KEYS, name, (_, caller) -> use.apply(caller.store().leases()))
            .orElse(null);
    simulator
        .trace()
        .keys(() -> name + ", sent at " + sentNanos / 1e9 + ": " + Descriptions.of(reply));
    switch (reply) {
      case LeaseReply.Done<T>(Leases.Held held) -> rules.promised(id, sentNanos, held.remaining());
      case LeaseReply.Done<T> _,
          LeaseReply.Failed<T>(WriteReply.Applied(Outcome.LeaseNotFound _)) ->
          simulator.check(rules.wasMissing(id, sentNanos), () -> name + " says that it has ended");
      case LeaseReply.Failed<T>(WriteReply.Denied why) ->
          simulator.fail(new AssertionError(name + " is " + why));
      case null, default -> {}
    }
    return reply instanceof LeaseReply.Done;
  }
}
