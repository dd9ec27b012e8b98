package io.raftkv.testkit.plan;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.plan.Cursor;
import io.raftkv.application.plan.ImportTarget;
import io.raftkv.application.plan.KeyRules;
import io.raftkv.application.plan.PlanRefusal;
import io.raftkv.application.plan.Planner;
import io.raftkv.application.plan.Reads;
import io.raftkv.application.plan.WriteLimits;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class PlannerQuotaTest {
  private final TestStore node =
      new TestStore(ScriptedLog::new, new Retention(100, 1 << 20), InstantSource.system());

  /** Returns why a hundred new values of 2,000 bytes do not fit into 50,000; null if they do. */
  private @Nullable PlanRefusal refusal(int diskFromBytes) {
    var quota = new WriteLimits.Quota("quota", 50_000, 0, KeyRanges.ALL, diskFromBytes);
    var limits =
        new WriteLimits(KeyRanges.ALL, KeyRanges.ALL, _ -> 1 << 20, 1 << 20, 0, List.of(quota));
    List<ImportTarget.Entry> entries =
        IntStream.range(100, 200)
            .mapToObj(
                i -> new ImportTarget.Entry(Key.of("k" + i), Value.of("x".repeat(2_000)), 0, '\0'))
            .toList();
    KeyValueStore store = node.store();
    Planner planner =
        new Planner(
            new Cursor(""),
            from ->
                new ImportTarget(
                    from,
                    new byte[0],
                    new ImportTarget.Options(false, false, false),
                    entries,
                    false),
            new KeyRules(store, limits, false),
            null);
    if (planner.page(new Reads(store, Runnable::run)).join()
        instanceof Reads.Done<Planner.Page>(var page)) {
      return page.refusal();
    }
    throw new AssertionError("the store could not be read");
  }

  @Test
  void valuesOnDiskDoNotFillTheQuotaOfTheHeap() {
    assertNull(refusal(MemoryEstimate.DISK_FROM_BYTES));
    assertNotNull(refusal(Integer.MAX_VALUE));
  }
}
