package io.raftkv.system.chaos;

import io.raftkv.history.LeaseHistory;
import io.raftkv.history.LeaseHistory.Event;
import io.raftkv.system.chaos.ChaosCaller.Timed;
import io.raftkv.system.harness.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client of a chaos run that creates leases with keys, one after the other. It renews a lease for
 * a random time, some just before the end or too late, and then watches until the lease has ended.
 * One thread at a time may run it.
 */
final class ChaosLeaseholder {
  private static final int TIME_TO_LIVE_MILLIS_MIN = 1_000;
  private static final int TIME_TO_LIVE_MILLIS_MAX = 3_000;
  private static final int KEYS_MAX = 3;
  private static final int RENEWED_MILLIS_MAX = 6_000;
  private static final int AFTER_FAILURE_MILLIS = 100;

  /** The longest time between a late renewal and the end of the time to live. */
  private static final int LATE_MILLIS = 300;

  /**
   * The time after which a request without a response can no longer renew a lease. The request may
   * wait in a paused or isolated node, and the node then repeats its request to the leader.
   */
  private static final long STRAGGLING_NANOS = Duration.ofSeconds(15).toNanos();

  private final String name;
  private final ChaosCaller caller;
  private final SplittableRandom random;
  private final List<LeaseHistory> histories = new ArrayList<>();
  private int leases;

  /** A lease with the keys that were certainly written. */
  private record Held(String id, int millis, List<String> keys, LeaseHistory history) {}

  /**
   * Creates a client.
   *
   * @param name a name that no other client ever uses in this store
   */
  ChaosLeaseholder(String name, ChaosCaller caller, SplittableRandom random) {
    this.name = name;
    this.caller = caller;
    this.random = random;
  }

  /** Returns what the client learned about each lease. The client must have ended. */
  List<LeaseHistory> histories() {
    return List.copyOf(histories);
  }

  /**
   * Uses leases until {@code goOn} returns false. The client ends when its last lease has ended, or
   * {@code watching} returns false.
   */
  void runWhile(BooleanSupplier goOn, BooleanSupplier watching) {
    try {
      while (goOn.getAsBoolean()) {
        Held lease = grant();
        if (lease != null) {
          if (write(lease) && renew(lease, goOn)) {
            awaitEnd(lease, watching);
          }
        } else {
          Await.pass(Duration.ofMillis(AFTER_FAILURE_MILLIS));
        }
      }
    } catch (IOException e) {
      throw new AssertionError("an answer has no valid JSON", e);
    }
  }

  private @Nullable Held grant() throws IOException {
    int millis = random.nextInt(TIME_TO_LIVE_MILLIS_MIN, TIME_TO_LIVE_MILLIS_MAX);
    Timed granted = caller.call("POST", "/leases", "{\"ttl\":\"" + millis + "ms\"}", 201);
    if (granted == null) {
      return null;
    }
    String id = granted.response().json().text("id");
    LeaseHistory history = new LeaseHistory("lease " + id, Duration.ofMillis(millis));
    histories.add(history);
    history.add(renewed(granted));
    return new Held(id, millis, new ArrayList<>(), history);
  }

  private static Event renewed(Timed response) throws IOException {
    return new Event.Renewed(
        response.invokedNanos(), response.returnedNanos(), response.remainingNanos());
  }

  private static Event gone(Timed response) {
    return new Event.Gone(response.invokedNanos(), response.returnedNanos());
  }

  /** Writes the keys of the lease. Returns false if the lease has ended. */
  private boolean write(Held lease) {
    leases++;
    for (int number = random.nextInt(KEYS_MAX); number >= 0; number--) {
      String key = name + "." + leases + "." + number;
      Timed written = caller.call("PUT", "/keys/" + key + "?lease=" + lease.id(), "v", 201, 404);
      if (written != null && written.response().status() == 404) {
        lease.history().add(gone(written));
        return false;
      }
      if (written != null) {
        lease.keys().add(key);
      }
    }
    return true;
  }

  /** Renews the lease for a random time. Returns false if the lease has ended. */
  private boolean renew(Held lease, BooleanSupplier goOn) throws IOException {
    long end = caller.nanos() + Duration.ofMillis(random.nextInt(RENEWED_MILLIS_MAX)).toNanos();
    boolean late = random.nextInt(4) == 0;
    while (goOn.getAsBoolean() && caller.nanos() < end) {
      int pause =
          late
              ? random.nextInt(lease.millis() - LATE_MILLIS, lease.millis() + LATE_MILLIS)
              : random.nextInt(lease.millis() / 3);
      Await.pass(Duration.ofMillis(pause));
      long sent = caller.nanos();
      Timed response = caller.call("POST", "/leases/" + lease.id() + "/renew", "", 200, 404);
      if (response == null) {
        lease.history().add(new Event.MaybeRenewed(sent, sent + STRAGGLING_NANOS));
      } else if (response.response().status() == 404) {
        lease.history().add(gone(response));
        return false;
      } else {
        lease.history().add(renewed(response));
      }
      checkGone(lease, random.nextInt(lease.keys().size() + 1));
    }
    return true;
  }

  /** Polls the lease and its keys until all are gone. */
  private void awaitEnd(Held lease, BooleanSupplier watching) throws IOException {
    int left = lease.keys().size();
    while (left >= 0 && watching.getAsBoolean()) {
      if (checkGone(lease, left)) { // first the lease itself, and then each key
        left--;
      } else {
        checkGone(lease, random.nextInt(lease.keys().size() + 1));
        Await.pass(Duration.ofMillis(random.nextInt(AFTER_FAILURE_MILLIS)));
      }
    }
  }

  /**
   * Reads one key of the lease, or the lease itself. Returns whether it is certainly gone.
   *
   * @param number the number of the key; the number of keys stands for the lease
   */
  private boolean checkGone(Held lease, int number) throws IOException {
    boolean isKey = number < lease.keys().size();
    String target = isKey ? "/keys/" + lease.keys().get(number) : "/leases/" + lease.id();
    Timed seen = caller.call("GET", target, "", 200, 404);
    if (seen == null) {
      return false;
    }
    if (seen.response().status() == 404) {
      lease.history().add(gone(seen));
      return true;
    }
    long remaining = isKey ? 0 : seen.remainingNanos();
    lease.history().add(new Event.Seen(seen.invokedNanos(), seen.returnedNanos(), remaining));
    if (isKey
        ? !seen.response().header("X-Raft-Lease").equals(lease.id())
        : !seen.response().json().texts("keys").containsAll(lease.keys())) {
      caller.breach(target + " lacks its lease or its keys " + lease.keys(), seen);
    }
    return false;
  }
}
