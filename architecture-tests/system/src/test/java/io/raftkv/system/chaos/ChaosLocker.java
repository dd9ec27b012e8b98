package io.raftkv.system.chaos;

import io.raftkv.history.LockHistory;
import io.raftkv.history.LockHistory.Guarded;
import io.raftkv.history.LockHistory.Held;
import io.raftkv.system.chaos.ChaosCaller.Timed;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.Fields;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client of a chaos run that competes for locks. Each write of a holder compares the token, which
 * is the creation revision of the holder's key. Some holders are silent for longer than their lease
 * lives, and write afterwards. One thread at a time may run it.
 */
final class ChaosLocker {
  private static final int TIME_TO_LIVE_MILLIS = 1_500;
  private static final int WAITING_MILLIS_MAX = 2_500;
  private static final int PAUSE_MILLIS_MAX = 100;
  private static final int WRITES_MAX = 10;

  private final ChaosCaller caller;
  private final List<ChaosLock> locks;
  private final SplittableRandom random;

  /**
   * A lock that clients share.
   *
   * @param name the beginning of its competitors' keys
   * @param resource the key that its holders write
   */
  record ChaosLock(String name, String resource, LockHistory history) {
    ChaosLock(String name) {
      this(name, name + ".resource", new LockHistory(name));
    }
  }

  /** A lock that this client got, and that it may have lost since. */
  private record Acquired(ChaosLock lock, String lease, String key, long token) {}

  ChaosLocker(ChaosCaller caller, List<ChaosLock> locks, SplittableRandom random) {
    this.caller = caller;
    this.locks = List.copyOf(locks);
    this.random = random;
  }

  /** Competes for locks until {@code goOn} returns false. Some leases then still live. */
  void runWhile(BooleanSupplier goOn) {
    try {
      while (goOn.getAsBoolean()) {
        Acquired lock = acquire(locks.get(random.nextInt(locks.size())));
        if (lock != null) {
          use(lock, goOn);
          if (random.nextBoolean()) { // otherwise the lease runs out
            String target = "/locks/" + lock.lock().name() + "?lease=" + lock.lease();
            var _ = caller.call("DELETE", target, "", 200);
          }
        }
        pause();
      }
    } catch (IOException e) {
      throw new AssertionError("an answer has no valid JSON", e);
    }
  }

  private void pause() {
    Await.pass(Duration.ofMillis(random.nextInt(PAUSE_MILLIS_MAX)));
  }

  private @Nullable Acquired acquire(ChaosLock lock) throws IOException {
    int wait = random.nextInt(WAITING_MILLIS_MAX);
    String body = "{\"ttl\":\"%dms\",\"wait\":\"%dms\"}".formatted(TIME_TO_LIVE_MILLIS, wait);
    Timed response = caller.call("POST", "/locks/" + lock.name(), body, 200, 409);
    if (response == null || response.response().status() == 409) {
      return null;
    }
    Fields fields = response.response().json();
    String lease = fields.text("lease");
    long token = fields.number("token");
    lock.history().add(new Held(lease, token, response.invokedNanos(), response.returnedNanos()));
    return new Acquired(lock, lease, fields.text("key"), token);
  }

  /** Records whether the client still holds the lock: its key has the lowest creation revision. */
  private void confirm(Acquired lock) throws IOException {
    String target = "/keys?values=true&limit=1000&prefix=" + lock.lock().name() + "/";
    Timed list = caller.call("GET", target, "", 200);
    if (list == null) {
      return;
    }
    String first = "";
    long lowest = Long.MAX_VALUE;
    for (Fields entry : list.response().json().objects("entries")) {
      if (entry.number("create_revision") < lowest) {
        lowest = entry.number("create_revision");
        first = entry.text("key");
      }
    }
    if (first.equals(lock.key())) {
      lock.lock()
          .history()
          .add(new Held(lock.lease(), lowest, list.invokedNanos(), list.returnedNanos()));
    }
  }

  /** Writes with the token, until the server refuses it. */
  private void use(Acquired lock, BooleanSupplier goOn) throws IOException {
    for (int left = random.nextInt(1, WRITES_MAX); left > 0 && goOn.getAsBoolean(); left--) {
      if (random.nextInt(WRITES_MAX) == 0) {
        Await.pass(Duration.ofMillis(random.nextInt(TIME_TO_LIVE_MILLIS, 3 * TIME_TO_LIVE_MILLIS)));
      }
      Timed written = caller.call("POST", "/txn", guardedWrite(lock), 200);
      if (written != null) {
        Fields response = written.response().json();
        if (!response.flag("succeeded")) {
          return;
        }
        lock.lock().history().add(new Guarded(lock.token(), response.number("revision")));
      }
      if (random.nextInt(WRITES_MAX) == 0) {
        confirm(lock);
      }
      pause();
    }
  }

  private static String guardedWrite(Acquired lock) {
    return """
    {"compare":[{"key":"%s","create_revision":%d}],
     "then":[{"op":"put","key":"%s","value":"%d"}]}
    """
        .formatted(lock.key(), lock.token(), lock.lock().resource(), lock.token());
  }
}
