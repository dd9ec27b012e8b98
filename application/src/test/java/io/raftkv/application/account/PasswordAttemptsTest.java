package io.raftkv.application.account;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Origin;
import io.raftkv.application.port.RealTime;
import io.raftkv.application.port.auth.AttemptLimiter;
import io.raftkv.application.port.auth.Passwords;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PasswordAttemptsTest {
  private static final int LIMIT = 10;

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<String> replies = new ArrayList<>();
  private final Fakes fakes = new Fakes();
  private final PasswordAttempts attempts = new PasswordAttempts(fakes, fakes, fakes);
  private int checks;
  private long nanos;

  private final class Fakes extends RealTime implements Passwords, AttemptLimiter {
    private final List<String> counted = new ArrayList<>();

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public Executor pool() {
      return tasks::add;
    }

    @Override
    public CompletableFuture<String> hash(String password) {
      return CompletableFuture.completedFuture(password);
    }

    @Override
    public CompletableFuture<Boolean> matches(String password, String hash) {
      checks++;
      return CompletableFuture.supplyAsync(() -> password.equals(hash), tasks::add);
    }

    @Override
    public Duration admit(String name, Origin origin) {
      return Collections.frequency(counted, name) < LIMIT && counted.add(name)
          ? Duration.ZERO
          : Duration.ofSeconds(6);
    }

    @Override
    public void succeeded(String name, Origin origin) {
      counted.remove(name);
    }
  }

  private void login(int times, String name, String address, String password) {
    Origin origin = Origin.of(address, false, "r");
    for (int i = 0; i < times; i++) {
      var _ =
          attempts
              .check(
                  name,
                  origin,
                  password,
                  "right",
                  matches -> {
                    if (matches) {
                      fakes.succeeded(name, origin);
                    }
                    return CompletableFuture.completedFuture(matches ? "in" : "wrong");
                  },
                  _ -> "throttled")
              .thenAccept(replies::add);
    }
  }

  private void assertEnd(int in, int wrong, int throttled) {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
    assertEquals(
        List.of(in, wrong, throttled),
        Stream.of("in", "wrong", "throttled")
            .map(one -> Collections.frequency(replies, one))
            .toList());
  }

  @Test
  void equalLoginsAllGetInAndShareTheirChecks() {
    login(60, "ann", "a", "right");
    assertEnd(60, 0, 0);
    assertEquals(60 / LIMIT, checks);
  }

  @Test
  void manyUsersDoNotOverrunTheHasher() {
    for (int i = 0; i < 100; i++) {
      login(1, "user" + i, "a" + i, "right");
    }
    assertTrue(checks < 32);
    assertEnd(100, 0, 0);
  }

  @Test
  void oneAttemptThatIsLeftServesAll() {
    login(LIMIT - 1, "ann", "a", "guess");
    login(60, "ann", "a", "right");
    assertEnd(60, LIMIT - 1, 0);
  }

  @Test
  void waitingGivesNoFurtherGuess() {
    login(60, "ann", "a", "guess");
    login(1, "ann", "a", "right");
    assertEnd(0, LIMIT, 61 - LIMIT);
  }

  @Test
  void theQueueIsBoundedAndNoNetworkFillsIt() {
    int most = PasswordAttempts.WAITING_MAX;
    login(LIMIT + most, "ann", "a", "right");
    login(1, "ann", "b", "x".repeat(1_000));
    assertEquals(most / 2 + 1, replies.size());
    login(most / 2, "ann", "b", "right");
    login(1, "ann", "c", "right");
    assertEnd(LIMIT + most, 0, most / 2 + 2);
  }

  @Test
  void aWaitEnds() {
    login(LIMIT + 1, "ann", "a", "right");
    nanos += PasswordAttempts.WAIT_MAX.toNanos() + 1;
    assertEnd(LIMIT, 0, 1);
  }
}
