package io.raftkv.application.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.fairness.ClientId;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A quiet client's watches beside very many of another client. */
final class WatchFairnessTest extends WatchLoopTestCase {
  private static final int KEYS = 3_000;
  private static final ClientId GREEDY = new ClientId("greedy", 0);

  WatchFairnessTest() {
    super(new StateMachine(new Retention(KEYS, 1 << 24), ChangeListener.NONE));
  }

  private Subscription open(ClientId client, String prefix, long start, Recorder watcher) {
    Subscription watch =
        new Subscription(query(prefix, start, false), WatchPermit.full(client), watcher);
    loop.begin(watch);
    return watch;
  }

  @ParameterizedTest
  @CsvSource({"quiet, 500, k", "greedy, 1, k", "quiet, 1, none"})
  void clientsTakeTurnsAtCatchingUp(String user, int greedyConnections, String prefix) {
    for (int i = 0; i < KEYS; i++) {
      apply(put("k" + i, "v"));
    }
    List<Subscription> flood = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      flood.add(open(new ClientId("greedy", i % greedyConnections), prefix, 1, new Recorder()));
    }
    assertEquals(1, turns.size(), "live changes and new watches wait behind these tasks");
    assertEquals(Subscription.State.SYNCED, open(GREEDY, "", 0, new Recorder()).state());
    Recorder quiet = new Recorder();
    var _ = open(new ClientId(user, -1), "", 1, quiet);
    for (int i = 0; i < 8; i++) {
      turns.remove().run();
    }
    assertEquals(KEYS, quiet.changes().size());
    flood.forEach(loop::cancel);
    turns.remove().run();
    turns.remove().run();
    assertTrue(turns.isEmpty());
  }

  @Test
  void noClientUsesUpTheWatchesOfOthers() {
    WatchLimit limit = new WatchLimit(1_000);
    assertEquals(1_000, fill(limit, _ -> GREEDY));
    assertEquals(50, fill(limit, i -> new ClientId("greedy", i + 1)));
    assertEquals(10, fill(limit, _ -> new ClientId("quiet", 0)));
    assertEquals(40, fill(limit, i -> new ClientId(i, 0)));
    for (int i = 0; i < 101; i++) {
      limit.remove(GREEDY, KeyRange.ALL);
    }
    assertEquals(1, fill(limit, _ -> GREEDY));
  }

  @Test
  void aWatchWithLongKeysCountsByItsBytes() {
    WatchLimit limit = new WatchLimit(1_000);
    KeyRange range = KeyRange.prefix(new byte[50_000]);
    assertTrue(limit.tryAdd(GREEDY, range));
    assertTrue(limit.tryAdd(GREEDY, range));
    assertFalse(limit.tryAdd(GREEDY, range));
    limit.remove(GREEDY, range);
    limit.remove(GREEDY, range);
    assertEquals(1_000, fill(limit, _ -> GREEDY));
  }

  private static long fill(WatchLimit limit, IntFunction<ClientId> clients) {
    return IntStream.range(0, 2_000)
        .mapToObj(clients)
        .filter(client -> limit.tryAdd(client, KeyRange.ALL))
        .count();
  }
}
