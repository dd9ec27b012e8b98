package io.raftkv.testkit.access;

import io.raftkv.application.api.Origin;
import io.raftkv.application.port.auth.AttemptLimiter;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Allows a fixed number of failed attempts for each name. Thread-safe. */
public final class CountedAttempts implements AttemptLimiter {
  private final int failuresMax;
  private final Map<String, Integer> attempts = new ConcurrentHashMap<>();

  public CountedAttempts(int failuresMax) {
    this.failuresMax = failuresMax;
  }

  @Override
  public synchronized Duration admit(String userName, Origin origin) {
    if (attempts.getOrDefault(userName, 0) >= failuresMax) {
      return Duration.ofSeconds(7);
    }
    attempts.merge(userName, 1, Integer::sum);
    return Duration.ZERO;
  }

  @Override
  public void succeeded(String userName, Origin origin) {
    attempts.merge(userName, -1, Integer::sum);
  }
}
