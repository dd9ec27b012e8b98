package io.raftkv.application.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class LoadAccountTest {
  private static final long SECOND = 1_000_000_000L;

  /** The factor from a count in the first moment to a rate per minute. */
  private static final int RATE = 15;

  private long now;
  private final LoadAccount account = new LoadAccount(() -> now);

  private static Caller from(String address) {
    return new Caller.Unchecked(Origin.of(address, false, "id"));
  }

  private void put(String address, String key, int bytes) {
    account.addRequest(from(address), () -> 1);
    account.addCall(from(address), () -> 1, () -> Subject.of(Key.of(key)), Cost.of(bytes, 0));
  }

  private static List<String> texts(Collection<KeyName> names) {
    return names.stream().map(name -> name.start() == null ? "" : name.start().utf8()).toList();
  }

  private List<String> clients(LoadOrder order) {
    return account.recent().top(order, 2).clients().keySet().stream().map(Client::address).toList();
  }

  @Test
  void sortsByEachCostAndForgetsAfterSixSeconds() {
    put("large", "a", 1 << 20);
    put("frequent", "b", 1);
    put("frequent", "b", 1);
    now = 5 * SECOND;
    assertEquals(List.of("large", "frequent"), clients(LoadOrder.COST));
    assertEquals(List.of("frequent", "large"), clients(LoadOrder.REQUESTS));
    assertEquals(List.of(), clients(LoadOrder.EVENTS));
    assertEquals(
        new Cost(24, 24, 0, 0),
        account.recent().connections().get(new Client(null, "frequent", 1)));
    now = 6 * SECOND;
    assertEquals(Load.NONE, account.recent());
  }

  @Test
  void findsAGreedyClientAmongManyBySamplesInFixedMemory() {
    for (int i = 0; i < 80_000; i++) {
      put(i % 8 == 7 ? "greedy" : "client" + i, i % 8 == 7 ? "hot" : i + "/key", 10);
    }
    Load load = account.recent();
    for (Map<?, Cost> table :
        List.of(load.clients(), load.connections(), load.prefixes(), load.keys())) {
      assertEquals(CostTable.SIZE, table.size());
    }
    Load top = load.top(LoadOrder.COST, 1);
    assertEquals(List.of("hot"), texts(top.keys().keySet()));
    double requests =
        (double) top.clients().getOrDefault(new Client(null, "greedy", 0), Cost.NONE).requests();
    assertEquals(10_000, requests / RATE, 1_000);
    put("rare", "large", 100 << 20);
    assertEquals(List.of("rare", "greedy"), clients(LoadOrder.COST));
  }

  @Test
  void leavesOutAFolderThatOneChildExplains() {
    put("a", "/app/pods/one/deeper/x", 2_000);
    put("a", "/app/pods/two/x", 1_000);
    put("a", "user:7", 1);
    assertEquals(
        List.of("/app/pods/", "/app/pods/one/", "/app/pods/two/", "user:"),
        texts(account.recent().top(LoadOrder.COST, 9).prefixes().keySet()));
  }

  @Test
  void namesBeginWithTheRootAndAreCutBetweenCharacters() {
    Key root = Key.of("t/1/");
    assertEquals(
        List.of("t/1/", "t/1/a/", "t/1/a/b/", "t/1/a/b/c/"),
        texts(KeyName.of(root, Subject.of(Key.of("a/b/c/d/e"))).prefixes(root)));
    assertEquals(List.of("t/1/"), texts(KeyName.of(root, Subject.of(KeyRange.ALL)).prefixes(root)));
    assertEquals(List.of(""), texts(KeyName.of(null, Subject.of(KeyRange.ALL)).prefixes(null)));
    Key text = Key.of("€".repeat(100));
    KeyName cut = new KeyName(Key.of("€".repeat(85)), true, true);
    assertEquals(cut, KeyName.of(null, Subject.of(text)));
    assertEquals(cut, KeyName.of(text, Subject.of(root)));
  }

  @Test
  void countsTheEventsOfAWatchAndPassesThemOn() {
    List<KeyChange> changes =
        List.of(
            new KeyChange(
                KeyChange.Kind.DELETE,
                Key.of("a/b"),
                VersionedValue.tombstone(2, null),
                false,
                null));
    WatchSignal signal =
        new WatchSignal.Changed(new Changes(2, 2, 1, 0, changes, null, null), changes);
    Watcher watcher = mock(Watcher.class);
    when(watcher.joinsParts()).thenReturn(true);
    Watches inner =
        (_, counting) -> {
          counting.next(signal);
          counting.pause();
          assertTrue(counting.joinsParts());
          return mock(Watch.class);
        };
    var _ =
        account
            .around(inner, from("a"), () -> 1)
            .open(new WatchQuery(KeyRange.ALL, Set.of(), 0, 0, false, Duration.ZERO), watcher);
    verify(watcher).next(signal);
    verify(watcher).pause();
    Cost cost = new Cost(0, 3 * RATE, 0, RATE);
    assertEquals(Map.of(new Client(null, "a", 0), cost), account.recent().clients());
    assertEquals(Map.of(new KeyName(Key.of("a/b"), true, false), cost), account.recent().keys());
  }
}
