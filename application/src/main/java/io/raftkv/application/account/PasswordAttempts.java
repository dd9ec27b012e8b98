package io.raftkv.application.account;

import io.raftkv.application.api.Origin;
import io.raftkv.application.port.Scheduler;
import io.raftkv.application.port.auth.AttemptLimiter;
import io.raftkv.application.port.auth.Passwords;
import io.raftkv.domain.access.User;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The queue of attempts to prove a password. The {@link AttemptLimiter} counts an attempt as failed
 * until it has succeeded. So an attempt over the limit waits for those under way, and is refused
 * only if they fail. Thread-safe.
 */
final class PasswordAttempts {
  /** The most attempts under way. They leave room for new passwords in the hasher's queue. */
  private static final int RUNNING_MAX = 24;

  /** The most attempts that wait. One network may have half of them. */
  static final int WAITING_MAX = 1_024;

  /** The wait after which the client has probably gone. */
  static final Duration WAIT_MAX = Duration.ofSeconds(20);

  private final Passwords passwords;
  private final AttemptLimiter limiter;
  private final Scheduler scheduler;

  // Guarded by this. Attempts wait only for running ones, whose end resumes them.
  private final List<Attempt> running = new ArrayList<>();
  private final List<Attempt> waiting = new ArrayList<>();

  private final class Attempt {
    final String name;
    final Origin origin;
    final String password;
    final String hash;
    final long sinceNanos = scheduler.nanoTime();

    /** Completes with zero when the check has begun, or with the time until the next attempt. */
    final CompletableFuture<Duration> admission = new CompletableFuture<>();

    CompletableFuture<Boolean> check = new CompletableFuture<>(); // replaced before the admission

    Attempt(String name, Origin origin, String password, String hash) {
      this.name = name;
      this.origin = origin;
      this.password = password;
      this.hash = hash;
    }

    boolean sharesNetwork(Attempt other) {
      return origin.network().equals(other.origin.network());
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
    }
    return attempt.admission.thenCompose(
        wait ->
            wait.isPositive()
                ? CompletableFuture.completedFuture(throttled.apply(wait))
                : finish(attempt, checked));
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
    if (!attempt.isPlausible()
        || waiting.size() >= WAITING_MAX
        || waiting.stream().filter(attempt::sharesNetwork).count() >= WAITING_MAX / 2) {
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
    if (running.size() >= RUNNING_MAX) {
      return null;
    }
    Duration wait = limiter.admit(attempt.name, attempt.origin);
    if (wait.isPositive()) {
      return running.stream().anyMatch(attempt::sharesLimit) ? null : wait;
    }
    // The replicas of a program start together, and one slow check serves them all.
    attempt.check =
        running.stream()
            .filter(attempt::repeats)
            .findAny()
            .map(same -> same.check)
            .orElseGet(() -> passwords.matches(attempt.password, attempt.hash));
    running.add(attempt);
    return Duration.ZERO;
  }

  private synchronized void end(Attempt attempt) {
    running.remove(attempt);
    if (!waiting.isEmpty()) {
      scheduler.pool().execute(this::resume);
    }
  }

  private void resume() {
    Map<Attempt, Duration> decided = new LinkedHashMap<>();
    synchronized (this) {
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
