package io.raftkv.testkit.access;

import io.raftkv.application.port.auth.Passwords;
import java.util.concurrent.CompletableFuture;

/** Uses each password as its own hash, for speed. Thread-safe. */
public final class PlainPasswords implements Passwords {
  private volatile boolean busy;
  private volatile CompletableFuture<Void> checks = CompletableFuture.completedFuture(null);

  public PlainPasswords() {}

  /** Sets whether every call fails because too many are waiting. */
  public void busy(boolean now) {
    busy = now;
  }

  /** Delays the end of all later checks until the future completes. */
  public void delayChecks(CompletableFuture<Void> until) {
    checks = until;
  }

  @Override
  public CompletableFuture<String> hash(String password) {
    return busy
        ? CompletableFuture.failedFuture(new BusyException())
        : CompletableFuture.completedFuture("plain:" + password);
  }

  @Override
  public CompletableFuture<Boolean> matches(String password, String hash) {
    return busy
        ? CompletableFuture.failedFuture(new BusyException())
        : checks.thenApply(_ -> hash.equals("plain:" + password));
  }
}
