package io.raftkv.application.account;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.port.Scheduler;
import io.raftkv.application.port.auth.AttemptLimiter;
import io.raftkv.application.port.auth.Passwords;
import io.raftkv.domain.access.User;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The queue of attempts to prove a password. The {@link AttemptLimiter} counts an attempt as failed
 * until it has succeeded. So an attempt over the limit waits for those under way, and is refused
 * only if they fail. Networks take turns at the hasher, and within a network its connections.
 * Thread-safe.
 */
final class PasswordAttempts {
  /** The most attempts under way. They leave room for new passwords in the hasher's queue. */
  private static final int RUNNING_MAX = 24;

  /** The most attempts that wait. One network leaves an eighth of them to others. */
  static final int WAITING_MAX = 2_048;

  /** The longest wait. Most clients go earlier, and their attempts are dropped. */
  static final Duration WAIT_MAX = Duration.ofMinutes(5);

  /** The longest name and password of an attempt that waits. They may be as long as a request. */
  private static final int WAITING_CHARS_MAX = 512;

  /** The right passwords after a wrong one from which on all threads of the hasher are used. */
  private static final int RIGHT_FOR_ALL_THREADS = 8;

  private static final Duration GONE_CHECK = Duration.ofMillis(250);

  private final Passwords passwords;
  private final AttemptLimiter limiter;
  private final Scheduler scheduler;

  // Guarded by this. Attempts wait only for running ones, whose end resumes them.
  private final List<Attempt> running = new ArrayList<>();
  private final List<Attempt> waiting = new ArrayList<>();
  private int rightInARow = RIGHT_FOR_ALL_THREADS;

  private final class Attempt {
    final String name;
    final Origin origin;
    final ClientId client;
    final String password;
    final String hash;
    final long sinceNanos = scheduler.nanoTime();

    /** Completes with zero when the check has begun, or with the time until the next attempt. */
    final CompletableFuture<Duration> admission = new CompletableFuture<>();

    CompletableFuture<Boolean> check = new CompletableFuture<>(); // replaced before the admission

    Attempt(String name, Origin origin, String password, String hash) {
      this.name = name;
      this.origin = origin;
      this.client = ClientId.of(new Caller.Unchecked(origin));
      this.password = password;
      this.hash = hash;
    }

    boolean sharesNetwork(Attempt other) {
      return client.user().equals(other.client.user());
    }

    boolean sharesConnection(Attempt other) {
      return client.equals(other.client);
    }

    boolean sharesLimit(Attempt other) {
      return name.equals(other.name) || sharesNetwork(other);
    }

    /** Returns false for texts that cannot be right, and may be as long as a request. */
    boolean isPlausible() {
      return User.isName(name) && password.length() <= Passwords.BYTES_MAX;
    }

    boolean repeats(Attempt other) {
      return isPlausible()
          && other.isPlausible()
          && name.equals(other.name)
          && hash.equals(other.hash)
          && MessageDigest.isEqual(
              password.getBytes(StandardCharsets.UTF_8),
              other.password.getBytes(StandardCharsets.UTF_8));
    }
  }

  PasswordAttempts(Passwords passwords, AttemptLimiter limiter, Scheduler scheduler) {
    this.passwords = passwords;
    this.limiter = limiter;
    this.scheduler = scheduler;
  }

  /**
   * Checks a password when its turn has come.
   *
   * @param checked gets whether the password has the hash, and reports a success to the limiter
   * @param throttled gets the time until the next attempt, if this one is refused
   */
  <T> CompletableFuture<T> check(
      String name,
      Origin origin,
      String password,
      String hash,
      Function<Boolean, CompletableFuture<T>> checked,
      Function<Duration, T> throttled) {
    Attempt attempt = new Attempt(name, origin, password, hash);
    Duration decided = startOrQueue(attempt);
    if (decided != null) {
      attempt.admission.complete(decided);
    } else {
      dropWhenGone(attempt);
    }
    return attempt.admission.thenCompose(
        wait ->
            wait.isPositive()
                ? CompletableFuture.completedFuture(throttled.apply(wait))
                : finish(attempt, checked));
  }

  private void dropWhenGone(Attempt attempt) {
    scheduler.runAfter(
        GONE_CHECK,
        () -> {
          if (!attempt.admission.isDone()) {
            var _ =
                ClientRequest.of(attempt.origin)
                    .checkGone()
                    .thenAccept(isGone -> dropIf(isGone, attempt));
          }
        });
  }

  private void dropIf(boolean isGone, Attempt attempt) {
    if (!isGone) {
      dropWhenGone(attempt);
    } else if (stopWaiting(attempt)) {
      attempt.admission.complete(HashingOverload.RETRY);
    }
  }

  private synchronized boolean stopWaiting(Attempt attempt) {
    return waiting.remove(attempt);
  }

  /** Ends the attempt once the limiter knows its result, which may be long before the reply. */
  private <T> CompletableFuture<T> finish(
      Attempt attempt, Function<Boolean, CompletableFuture<T>> checked) {
    return attempt
        .check
        .handle((_, error) -> error)
        .thenCompose(
            error -> {
              try {
                return error == null
                    ? checked.apply(attempt.check.join())
                    : CompletableFuture.failedFuture(error);
              } finally {
                end(attempt);
              }
            });
  }

  private synchronized @Nullable Duration startOrQueue(Attempt attempt) {
    Duration decided = tryStart(attempt);
    if (decided != null) {
      return decided;
    }
    if (attempt.name.length() + attempt.password.length() > WAITING_CHARS_MAX
        || waiting.size() >= WAITING_MAX
        || waiting.stream().filter(attempt::sharesNetwork).count() >= WAITING_MAX / 8 * 7) {
      return HashingOverload.RETRY;
    }
    waiting.add(attempt);
    return null;
  }

  /** Returns the attempt's admission; null if that depends on the running attempts. */
  private @Nullable Duration tryStart(Attempt attempt) {
    if (scheduler.nanoTime() - attempt.sinceNanos > WAIT_MAX.toNanos()) {
      return HashingOverload.RETRY;
    }
    // The replicas of a program start together, and one slow check serves them all.
    Optional<CompletableFuture<Boolean>> shared =
        running.stream()
            .filter(same -> !same.check.isDone() && attempt.repeats(same))
            .findAny()
            .map(same -> same.check);
    if (running.size() >= RUNNING_MAX || (shared.isEmpty() && isHasherBusy())) {
      return null;
    }
    Duration wait = limiter.admit(attempt.name, attempt.origin);
    if (wait.isPositive()) {
      return running.stream().anyMatch(attempt::sharesLimit) ? null : wait;
    }
    attempt.check = shared.orElseGet(() -> passwords.matches(attempt.password, attempt.hash));
    running.add(attempt);
    return Duration.ZERO;
  }

  /** Guesses get half of the hasher, so that the store keeps the other half of the processors. */
  private boolean isHasherBusy() {
    int most = passwords.parallelism();
    return running.stream().map(one -> one.check).distinct().count()
        >= (rightInARow < RIGHT_FOR_ALL_THREADS ? Math.max(1, most / 2) : most);
  }

  private synchronized void end(Attempt attempt) {
    boolean wasRight = !attempt.check.isCompletedExceptionally() && attempt.check.join();
    rightInARow = wasRight ? Math.min(rightInARow + 1, RIGHT_FOR_ALL_THREADS) : 0;
    if (waiting.isEmpty()) {
      running.remove(attempt);
    } else { // the attempt keeps its place until then, so that no new one passes the queue
      scheduler.pool().execute(() -> resume(attempt));
    }
  }

  private void resume(Attempt ended) {
    Map<Attempt, Duration> decided = new LinkedHashMap<>();
    synchronized (this) {
      running.remove(ended);
      // The sort is stable, so the client that has had its turn goes to the back.
      waiting.sort(
          Comparator.comparing(ended::sharesNetwork).thenComparing(ended::sharesConnection));
      for (Attempt attempt : waiting) {
        Duration wait = tryStart(attempt);
        if (wait != null) {
          decided.put(attempt, wait);
        }
      }
      waiting.removeIf(decided::containsKey);
    }
    decided.forEach((attempt, wait) -> attempt.admission.complete(wait));
  }
}
