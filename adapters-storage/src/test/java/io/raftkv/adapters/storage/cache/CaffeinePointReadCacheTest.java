package io.raftkv.adapters.storage.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class CaffeinePointReadCacheTest extends PointReadCacheContract {
  private static final VersionedValue VERSION = written(Key.of("key"));

  @Override
  protected PointReadCache create() {
    return new CaffeinePointReadCache(100, Duration.ZERO);
  }

  private static VersionedValue written(Key key) {
    StateMachine machine = new StateMachine(new Retention(1, 1), ChangeListener.NONE);
    Command put = new Command.Put(key, Value.of("1"), Command.NO_DEADLINE, Precondition.NONE);
    var _ = machine.apply(new LogEntry(1, new CommandBatch(1, List.of(put))));
    return Objects.requireNonNull(machine.keySpace().newest(key));
  }

  @Test
  void theSecondReadAddsAKey() {
    PointReadCache cache = create();
    for (int read = 0; read < 5; read++) {
      assertNotNull(cache.get(Key.of("hot"), key -> VERSION));
    }
    StoreStatistics.Cache statistics = cache.statistics();
    assertEquals(3, statistics.hits());
    assertEquals(2, statistics.misses());
    assertEquals(1, statistics.size());
  }

  @Test
  void keysThatAreReadOnceTakeNoRoom() {
    PointReadCache cache = create();
    for (int i = 0; i < 10_000; i++) {
      assertNotNull(cache.get(Key.of("key " + i), key -> VERSION));
    }
    StoreStatistics.Cache statistics = cache.statistics();
    assertEquals(10_000, statistics.misses());
    assertTrue(statistics.size() < 10, statistics.toString());
  }
}
