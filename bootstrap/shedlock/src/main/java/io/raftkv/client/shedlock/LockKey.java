package io.raftkv.client.shedlock;

import io.raftkv.client.AsyncKv;
import io.raftkv.client.ByteSequence;
import io.raftkv.client.Comparison;
import io.raftkv.client.Entry;
import io.raftkv.client.Operation;
import io.raftkv.client.Outcome;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.Transaction;
import io.raftkv.client.TxnResult;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;

/**
 * One attempt to hold the key of a lock. The value has a random id, and each later write compares
 * that id. So the holder knows its key whatever responses were lost. Thread-safe.
 *
 * <p>A request can be late, for example during an election. It may then find the lock free,
 * although another instance has run the job for the same tick. So a release leaves a second key,
 * whose time to live tells when that run began, and whose value has the milliseconds for which the
 * run has kept the lock at least:
 *
 * <pre>
 * 0 s  a and b ask; a gets the lock, with lockAtLeastFor of 2 s
 * 2 s  the lock is free
 * 3 s  b gets the lock. The last run began 3 s ago, which is not before b asked: b gives it back
 * </pre>
 */
final class LockKey {
  private static final String LAST_RUN = "#last-run";

  /** The time for which a run is remembered. It is longer than any call's deadline. */
  private static final Duration REMEMBERED = Duration.ofMinutes(15);

  /** The time of a call from which the key may have lost much of its life before the response. */
  private static final Duration SLOW = Duration.ofSeconds(1);

  private static final int SLOW_CALLS_MAX = 3;

  /** The time after an answered cleanup in which a lost request may still arrive. */
  private static final Duration IN_TRANSIT = Duration.ofMinutes(1);

  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(8);
  private static final Duration TIME_TO_LIVE_LEAST = Duration.ofMillis(1);

  private final AsyncKv kv;
  private final String name;
  private final ByteSequence key;
  private final ByteSequence holder =
      ByteSequence.utf8(Utils.getHostname() + " " + UUID.randomUUID());
  private final long createdAt = System.nanoTime();

  // These times count from the creation.
  private volatile Duration grantedAt = Duration.ZERO;
  private volatile Duration keptUntil = Duration.ZERO;
  private volatile Duration goneAfter = Duration.ZERO;

  LockKey(AsyncKv kv, String name) {
    this.kv = kv;
    this.name = name;
    this.key = ByteSequence.utf8(name);
  }

  private Duration now() {
    return Duration.ofNanos(System.nanoTime() - createdAt);
  }

  /** Returns whether the job may run. If not, or if this throws, no key of this attempt stays. */
  boolean take(Duration atMost, Duration atLeast) {
    Transaction taking = Transaction.when(Comparison.absent(name)).then(put(holder, atMost));
    boolean isTaken = false;
    try {
      TxnResult result =
          write(atLeast.isZero() ? taking : taking.then(Operation.get(name + LAST_RUN)), atMost);
      isTaken = result.succeeded();
      if (isTaken && !atLeast.isZero() && hasRunForThisTick(result.got(1), atLeast)) {
        var unused = write(deletion(), Duration.ZERO);
        return false;
      }
      isTaken = isTaken && confirm(Duration.ZERO, atMost);
      grantedAt = now();
      keptUntil = atLeast.isZero() ? Duration.ZERO : grantedAt.plus(atLeast);
      return isTaken;
    } catch (LockException failure) {
      if (isTaken
          || !(failure.getCause() instanceof RaftKvException why)
          || why.outcome() == Outcome.UNKNOWN) {
        cleanUp(this::deletion, PAUSE, IN_TRANSIT);
      }
      throw failure;
    }
  }

  /**
   * The instances' ticks may differ by half of lockAtLeastFor. Of two such times, the shorter
   * counts.
   */
  private boolean hasRunForThisTick(Optional<Entry> lastRun, Duration atLeast) {
    if (lastRun.isEmpty()) {
      return false;
    }
    Duration age = REMEMBERED.minus(lastRun.get().timeToLive().orElse(Duration.ZERO));
    String its = lastRun.get().utf8();
    Duration shorter =
        its.matches("[0-9]{1,18}")
            ? Collections.min(List.of(atLeast, Duration.ofMillis(Long.parseLong(its))))
            : atLeast;
    return age.compareTo(now().plus(shorter.dividedBy(2))) < 0;
  }

  /**
   * Returns whether the key is still ours, and has nearly its whole life, after a write that was
   * sent then.
   */
  private boolean confirm(Duration sentAt, Duration atMost) {
    Duration last = sentAt;
    for (int calls = 1; now().minus(last).compareTo(SLOW) > 0; calls++) {
      if (calls > SLOW_CALLS_MAX && now().minus(last).compareTo(atMost.dividedBy(2)) < 0) {
        return true; // the store is always this slow
      }
      if (calls > SLOW_CALLS_MAX) {
        throw new LockException("the lock " + name + ": the store is too slow for lockAtMostFor");
      }
      last = now();
      if (!write(ifOurs().then(put(holder, atMost)), atMost).succeeded()) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether the key was still ours, and has got the new times. */
  boolean extend(Duration atMost, Duration atLeast) {
    Duration sentAt = now();
    if (sentAt.compareTo(goneAfter) > 0) {
      release(); // the store removes an expired key a little later
      return false;
    }
    boolean isOurs =
        write(ifOurs().then(put(holder, atMost)), atMost).succeeded() && confirm(sentAt, atMost);
    if (isOurs) {
      goneAfter = now().plus(atMost);
      keptUntil = atLeast.isZero() ? Duration.ZERO : now().plus(atLeast);
    }
    return isOurs;
  }

  /** Ends the lock once lockAtLeastFor is over. If this throws, it goes on in the background. */
  void release() {
    try {
      var unused = write(releasing(), Duration.ZERO);
    } catch (LockException failure) {
      cleanUp(this::releasing, PAUSE, Duration.ZERO);
      throw failure;
    }
  }

  private Transaction releasing() {
    Duration left = keptUntil.minus(now());
    // Without the id, a late extension finds the key no longer ours.
    Transaction release =
        left.isNegative()
            ? deletion()
            : ifOurs().then(put(ByteSequence.utf8(Utils.getHostname()), left));
    Duration remembered = REMEMBERED.minus(now().minus(grantedAt));
    return keptUntil.isZero() || remembered.compareTo(TIME_TO_LIVE_LEAST) < 0
        ? release
        : release.then(
            Operation.put(
                ByteSequence.utf8(name + LAST_RUN),
                ByteSequence.utf8(Long.toString(keptUntil.minus(grantedAt).toMillis())),
                remembered));
  }

  private Transaction deletion() {
    return ifOurs().then(Operation.delete(key));
  }

  private Transaction ifOurs() {
    return Transaction.when(Comparison.value(key, Comparison.Relation.EQUAL, holder));
  }

  private Operation put(ByteSequence value, Duration time) {
    return Operation.put(key, value, Collections.max(List.of(time, TIME_TO_LIVE_LEAST)));
  }

  /**
   * Waits even in an interrupted thread, since a job that was interrupted must unlock, too.
   *
   * @param life the time to live that the key may get
   */
  private TxnResult write(Transaction transaction, Duration life) {
    try {
      return kv.txn(transaction).join();
    } catch (CompletionException e) {
      Throwable why = Objects.requireNonNullElse(e.getCause(), e);
      throw new LockException("the lock " + name + ": " + why.getMessage(), why);
    } finally {
      goneAfter = Collections.max(List.of(goneAfter, now().plus(life)));
    }
  }

  /**
   * Repeats a write in the background until it has found the key ours, or cannot find it so any
   * more.
   *
   * @param inTransit the time for which to go on although the store says that the key is not ours
   */
  private void cleanUp(Supplier<Transaction> write, Duration pause, Duration inTransit) {
    var unused =
        kv.txn(write.get())
            .whenComplete(
                (result, failure) -> {
                  Duration left = result == null ? inTransit : inTransit.minus(pause);
                  boolean goesOn =
                      result == null ? mayPass(failure) : !result.succeeded() && !left.isNegative();
                  Duration next = Collections.min(List.of(pause.multipliedBy(2), PAUSE_MAX));
                  if (goesOn) {
                    CompletableFuture.delayedExecutor(
                            pause.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> cleanUp(write, next, left));
                  }
                });
  }

  private boolean mayPass(Throwable failure) {
    return !(failure instanceof RaftKvException why && why.code().equals(RaftKvException.CLOSED))
        && now().compareTo(goneAfter.plus(REMEMBERED)) < 0;
  }
}
