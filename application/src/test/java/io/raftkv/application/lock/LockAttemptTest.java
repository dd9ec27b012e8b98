package io.raftkv.application.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.Leases;
import io.raftkv.application.api.LockReply;
import io.raftkv.application.api.Locks;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class LockAttemptTest {
  /** The caller has named no lease, so it could do nothing with "lease not found". */
  @Test
  void aLeaseOfTheAttemptThatEndsAtOnceIsALostLock() {
    Set<LockReply<?>> replies = new HashSet<>();
    for (long seed = 0; seed < 50; seed++) {
      LockWorld world = new LockWorld(seed, 100);
      var request =
          new Locks.Request(
              Key.of("job"),
              Leases.ANY_ID,
              Duration.ofSeconds(5),
              Value.EMPTY,
              Locks.UNLIMITED,
              false);
      var reply = world.locks.acquire(request).reply();
      while (world.machine.leases().all().isEmpty()) {
        world.step();
      }
      var _ = world.store.leases().revoke(world.machine.leases().all().getFirst().id());
      world.settle();
      replies.add(reply.join());
    }
    // Other attempts got as far as the renewal, which nobody serves in this world.
    replies.remove(new LockReply.Failed<>(new WriteReply.Refused(Refusal.SHUTTING_DOWN)));
    assertEquals(Set.of(new LockReply.Lost<>()), replies);
  }
}
