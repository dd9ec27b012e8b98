package io.raftkv.application.account;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Origin;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.port.auth.AttemptLimiter;
import io.raftkv.application.port.auth.Passwords;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.testkit.time.RealTime;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PasswordAttemptsTest {
  private static final int LIMIT = 10;

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<String> replies = new ArrayList<>();
  private final Fakes fakes = new Fakes();
  private final PasswordAttempts attempts = new PasswordAttempts(fakes, fakes, fakes);
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private int checks;
  private long nanos;

  private final class Fakes extends RealTime implements Passwords, AttemptLimiter {
    private final List<String> counted = new ArrayList<>();

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public void runAfter(Duration delay, Runnable task) {
      timers.add(task);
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
    login(times, name, Origin.of(address, false, "r"), password);
  }

  private void login(int times, String name, Origin origin, String password) {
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
    assertEquals(most / 8 + 1, replies.size());
    login(most / 8, "ann", "b", "right");
    login(1, "ann", "c", "right");
    assertEnd(LIMIT + most, 0, most / 8 + 2);
  }

  @Test
  void aWaitEnds() {
    login(LIMIT + 1, "ann", "a", "right");
    nanos += PasswordAttempts.WAIT_MAX.toNanos() + 1;
    assertEnd(LIMIT, 0, 1);
  }

  private record Remote(String address, int port, boolean isGone)
      implements ClientRequest.Tracked, ClientRequest.Connection {
    @Override
    public ClientRequest request() {
      return new ClientRequest(this, false);
    }

    @Override
    public boolean isLocal() {
      return false;
    }

    @Override
    public RequestTrace trace() {
      return new RequestTrace("r", null, false);
    }
  }

  @ParameterizedTest
  @CsvSource({"b, 100", "a, 1"})
  void aRightLoginWaitsForOneCheckOfAFlood(String address, int greedyConnections) {
    for (int i = 0; i < 100; i++) {
      login(1, "user" + i, new Remote("a", i % greedyConnections, false), "guess");
    }
    login(1, "ann", new Remote(address, -1, false), "right");
    assertEnd(1, 100, 0);
    assertEquals(1, replies.indexOf("in"));
  }

  @Test
  void theAttemptsOfAGoneClientAreNotChecked() {
    for (int i = 0; i < 100; i++) {
      login(1, "user" + i, new Remote("a", 1, true), "guess");
    }
    login(1, "ann", new Remote("a", 2, false), "right");
    List.copyOf(timers).forEach(Runnable::run);
    assertEnd(1, 1, 99);
    assertEquals(2, checks);
  }
}
