package io.raftkv.application.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.lock.Locks.Acquired;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Lets contenders come, wait, give up and lose their leases at random, while the log and the reads
 * fail. Nobody may get a lock that another one holds, and tokens must rise.
 */
final class LockHistoryTest {
  private static final Key NAME = Key.of("jobs/nightly");
  private static final int CONTENDERS = 8;

  private final List<Contender> contenders = new ArrayList<>();
  private long lastToken;
  private long lastLease;
  private @Nullable Contender holder;
  private int won;
  private final List<String> wrong = new ArrayList<>();

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void neverTwoHolders(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    LockFixture fixture = new LockFixture(seed, random.nextInt(2, 100));
    for (int i = 0; i < CONTENDERS; i++) {
      contenders.add(new Contender(fixture));
    }
    for (int step = 0; step < 30_000; step++) {
      fixture.faults = step / 1_000 % 3 == 0 ? 20 : 0;
      fixture.step();
      if (random.nextInt(30) == 0) {
        contenders.get(random.nextInt(CONTENDERS)).act(random);
      }
    }
    assertEquals(List.of(), wrong);
    assertTrue(won > 30, "won " + won);

    fixture.faults = 0;
    contenders.forEach(Contender::giveUp);
    fixture.settle();
    contenders.forEach(Contender::endLease);
    fixture.settle();
    assertEquals(List.of(), fixture.keys());
    assertEquals(0, fixture.watches.watches());
  }

  /** Remembers what is wrong, because a future would swallow the exception. */
  private void check(boolean isRight, String otherwise) {
    if (!isRight) {
      wrong.add(otherwise);
    }
  }

  /** A client with one lease at a time, which sends its request again now and then. */
  private final class Contender {
    private final LockFixture fixture;
    private final List<Locks.Pending<Acquired>> requests = new ArrayList<>();
    private long lease;
    private boolean leaseEnds;
    private long releasing; // the lease whose release has no reply yet

    Contender(LockFixture fixture) {
      this.fixture = fixture;
    }

    void act(SplittableRandom random) {
      if (lease == 0) {
        lease = random.nextLong(1, Long.MAX_VALUE);
        leaseEnds = false;
        var _ = fixture.store.leases().grant(Duration.ofSeconds(5), lease);
        return;
      }
      if (holder == this && random.nextBoolean()) {
        release();
        return;
      }
      switch (random.nextInt(9)) {
        case 0, 1, 2, 3 -> {
          if (requests.isEmpty() && releasing != lease) {
            request(random.nextBoolean() ? Locks.UNLIMITED : Duration.ofSeconds(1));
          }
        }
        case 4 -> repeat();
        case 5 -> giveUp();
        case 6 -> endLease();
        default -> {}
      }
    }

    private void request(Duration timeout) {
      Locks.Pending<Acquired> request =
          fixture.locks.acquire(
              new Locks.Request(NAME, lease, Duration.ZERO, Value.EMPTY, timeout, false));
      requests.add(request);
      long of = lease;
      var _ = request.reply().thenAccept(reply -> answered(request, of, reply));
    }

    /** Sends the request again, as a client does whose connection broke. */
    private void repeat() {
      if (!requests.isEmpty() && holder != this) {
        Locks.Pending<Acquired> before = requests.removeFirst();
        request(Locks.UNLIMITED);
        before.cancel();
      }
    }

    private void answered(Locks.Pending<Acquired> request, long of, LockReply<Acquired> reply) {
      if (!requests.contains(request) || of != lease || leaseEnds) {
        return;
      }
      if (reply instanceof LockReply.Done<Acquired>(Acquired acquired)) {
        if (holder != this) {
          check(holder == null, "two holders");
          long token = acquired.contender().token();
          check(token > lastToken || (token == lastToken && lease == lastLease), "no rise");
          won++;
        }
        check(acquired.contender().lease() == lease, "another lease");
        lastLease = lease;
        lastToken = acquired.contender().token();
        holder = this;
      } else {
        requests.remove(request);
      }
    }

    private void forget() {
      holder = holder == this ? null : holder;
    }

    void giveUp() {
      forget();
      List<Locks.Pending<Acquired>> open = List.copyOf(requests);
      requests.clear();
      open.forEach(Locks.Pending::cancel);
    }

    private void release() {
      forget();
      requests.clear();
      releasing = lease;
      release(lease);
    }

    /** Repeats a release until it succeeds. An earlier request would get the lock that it ends. */
    private void release(long id) {
      var _ =
          fixture
              .locks
              .release(NAME, id, Locks.ANY_TOKEN)
              .thenAccept(
                  reply -> {
                    if (!(reply instanceof LockReply.Done<Boolean>)) {
                      release(id);
                    } else if (releasing == id) {
                      releasing = 0;
                    }
                  });
    }

    void endLease() {
      forget();
      requests.clear();
      if (lease != 0) {
        leaseEnds = true;
        revoke(lease);
        lease = 0;
      }
    }

    /** Ends the lease for certain, as its time to live does. */
    private void revoke(long id) {
      var _ =
          fixture
              .store
              .leases()
              .revoke(id)
              .thenAccept(
                  reply -> {
                    if (reply instanceof LeaseReply.Failed<Leases.Ended>(WriteReply why)
                        && !(why instanceof WriteReply.Applied)) {
                      revoke(id);
                    }
                  });
    }
  }
}
