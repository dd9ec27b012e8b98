package io.raftkv.member;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.protocol.local.LocalTransport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The monitor of a node whose locks are never released. */
final class MemberMonitorTest {
  private final CompletableFuture<Boolean> asked = new CompletableFuture<>();
  private final CompletableFuture<Boolean> unlocked = new CompletableFuture<>();
  private final CompletableFuture<String> ended = new CompletableFuture<>();

  @AfterEach
  void unlock() {
    unlocked.complete(true);
  }

  private MemberMonitor follow(Duration silenceMax) {
    MemberMonitor monitor = new MemberMonitor(Runnable::run, silenceMax);
    var _ = Thread.ofPlatform().daemon().start(() -> monitor.follow(new HungNode()));
    return monitor;
  }

  @Test
  void anErrorIsReportedWhileTheNodeHangs() throws Exception {
    MemberMonitor monitor = follow(Duration.ofDays(1));
    assertTrue(asked.get(30, SECONDS));
    assertEquals(MemberHealth.State.NOT_READY, monitor.health().state());

    monitor.accept(new OutOfMemoryError("of a test"));

    assertEquals("out_of_memory", monitor.failure().get(30, SECONDS).code());
    assertEquals("aborted", ended.get(30, SECONDS));
    assertTrue(monitor.ready().isCompletedExceptionally());
  }

  @Test
  void aNodeThatHangsWithoutAnErrorFailsToo() throws Exception {
    MemberHealth why = follow(Duration.ofMillis(50)).failure().get(30, SECONDS);

    assertEquals(MemberHealth.State.FAILED, why.state());
    assertTrue(why.message().contains("hangs"), why::message);
  }

  private final class HungNode implements MemberRun {
    @Override
    public LocalTransport transport() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Map.@Nullable Entry<String, String> notReady() {
      return null;
    }

    @Override
    public Map.@Nullable Entry<String, String> fatalCondition() {
      asked.complete(true);
      var _ = unlocked.join();
      return null;
    }

    @Override
    public void forwardMeters(BiConsumer<List<String>, List<DoubleSupplier>> receiver) {}

    @Override
    public void logFailure(String code, String message) {
      var _ = unlocked.join();
    }

    @Override
    public void stop() {
      ended.complete("stopped");
    }

    @Override
    public void abort() {
      ended.complete("aborted");
    }
  }
}
