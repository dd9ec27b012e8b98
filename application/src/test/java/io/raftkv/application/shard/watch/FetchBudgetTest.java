package io.raftkv.application.shard.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class FetchBudgetTest {
  private final List<String> events = new ArrayList<>();
  private final Queue<Runnable> checks = new ArrayDeque<>();
  private long nanos;
  private final FetchBudget budget = new FetchBudget(100, () -> nanos, checks::add);

  private FetchBudget.Holder ask(String name, long bytes) {
    FetchBudget.Holder holder =
        new FetchBudget.Holder() {
          @Override
          public void granted() {
            events.add(name + " granted");
          }

          @Override
          public void evicted() {
            events.add(name + " evicted");
          }
        };
    budget.request(holder, bytes);
    return holder;
  }

  @Test
  void feedsWaitInTheirOrderUnlessTheyEnd() {
    FetchBudget.Holder first = ask("a", 500);
    budget.release(ask("b", 1));
    ask("c", 100);
    ask("d", 1);
    assertEquals(List.of("a granted"), events);
    budget.release(first);
    assertEquals(List.of("a granted", "c granted"), events);
  }

  @Test
  void aSlowHolderIsEvictedOnlyForAFeedThatWaits() {
    ask("a", 100);
    ask("b", 100);
    checks.remove().run();
    assertEquals(List.of("a granted"), events);
    nanos += Duration.ofSeconds(3).toNanos();
    checks.remove().run();
    assertEquals(List.of("a granted", "a evicted", "b granted"), events);
    assertEquals(0, checks.size());
  }
}
