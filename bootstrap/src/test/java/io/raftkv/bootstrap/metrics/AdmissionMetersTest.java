package io.raftkv.bootstrap.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.batching.WriteTurns;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.fairness.FairnessOptions;
import io.raftkv.application.fairness.WorkClass;
import io.raftkv.application.load.LoadAccount;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

final class AdmissionMetersTest {
  private static <T> T stub(Class<T> type, InvocationHandler answers) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, answers));
  }

  @Test
  void writesToAStuckStoreWaitAndAreThenRefused() {
    Map<Class<?>, Object> idle = Map.of(long.class, 0L, Executor.class, (Executor) _ -> {});
    Scheduler stopped = stub(Scheduler.class, (_, method, _) -> idle.get(method.getReturnType()));
    KeyValueStore stuck =
        stub(
            KeyValueStore.class,
            (_, method, _) ->
                method.getName().equals("execute") ? new CompletableFuture<>() : null);
    var fairness =
        new Fairness(
            new FairnessOptions(100_000, 1_000, 1, 1 << 20, Duration.ofSeconds(1)),
            _ -> 1,
            () -> true,
            stopped,
            new LoadAccount(stopped::nanoTime));
    MeterRegistry registry = new SimpleMeterRegistry();
    AdmissionMeters.bind(registry, fairness, () -> true);
    Caller caller = new Caller.Unchecked(Origin.of("host", true, "id"));
    var put =
        new Command.Put(
            Key.of("k"), Value.wrap(new byte[10_000]), Command.NO_DEADLINE, Precondition.NONE);

    for (int i = 0; i < 500; i++) {
      var _ = fairness.around(stuck, caller, ClientRequest.of(caller.origin())).put(put, null);
    }

    assertTrue(
        registry.get("raftkv_admission_waiting_bytes").tag("class", "write").gauge().value() > 0);
    var waits = registry.get("raftkv_adaptations").tag("kind", "write_turn").functionCounter();
    double before = waits.count();
    var turns = new WriteTurns(0, () -> true, stopped);
    assertFalse(turns.take(() -> {}));
    assertTrue(waits.count() > before);
    assertEquals(1, registry.get("raftkv_cpu_shortage").gauge().value());
    assertEquals(
        100_000,
        registry.get("raftkv_admission_limit_bytes").tag("class", "write").gauge().value());
    double refused =
        registry.get("raftkv_admission_refused").tag("class", "write").functionCounter().count();
    assertTrue(refused > 0);
    assertEquals(fairness.refused(WorkClass.WRITE), (long) refused);
  }
}
