package io.raftkv.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.api.kv.SizesReply;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.plan.Obstacle;
import io.raftkv.application.plan.PlanWriter;
import io.raftkv.application.plan.Reads;
import io.raftkv.application.plan.RevisionId;
import io.raftkv.application.plan.WriteLimits;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.Retention;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No kind of request reaches keys outside of the caller's scope. */
final class RequestAuthorizationTest {
  private static final Key KEY = Key.of("other/k");
  private static final Command.Put PUT =
      new Command.Put(KEY, Value.of("v"), Command.NO_DEADLINE, Precondition.NONE);
  private static final KvRequest.Scan SCAN =
      new KvRequest.Scan(new PageQuery(KeyRange.ALL, false, 9, 99, ReadConsistency.LINEARIZABLE));

  private static final KvRequest.ListChanges CHANGES =
      new KvRequest.ListChanges(
          List.of(KeyRange.ALL),
          ChangesReply.Position.after(Long.MAX_VALUE),
          0,
          1,
          9,
          ReadConsistency.STALE,
          null);

  private static final KvRequest.ListSizes SIZES =
      new KvRequest.ListSizes(List.of(KeyRange.ALL), 9, ReadConsistency.STALE);

  private static final KvRequest.ReadRevision REVISION =
      new KvRequest.ReadRevision(List.of(KeyRange.ALL), 0, 1, 0);

  private static final KvRequest.History HISTORY =
      new KvRequest.History(KEY, Long.MAX_VALUE, 9, ReadConsistency.LINEARIZABLE);

  /** The requests that a reader of "own/" may not make, with the audit event of each. */
  private static final Map<KvRequest<?>, String> DENIED =
      Map.ofEntries(
          Map.entry(
              new KvRequest.Get(KEY, KvRequest.Get.NOW, ReadConsistency.STALE),
              "read_keys other/k DENIED scope"),
          Map.entry(new KvRequest.Put(PUT, null), "write_keys other/k DENIED role"),
          Map.entry(
              new KvRequest.Delete(KEY, Precondition.NONE, null), "write_keys other/k DENIED role"),
          Map.entry(new KvRequest.Batch(List.of(PUT), null), "write_keys other/k DENIED role"),
          Map.entry(new KvRequest.SetTimeToLive(KEY, null, null), "write_keys other/k DENIED role"),
          Map.entry(
              new KvRequest.Txn(
                  new Transaction(
                      List.of(), List.of(new Transaction.Operation.Read(KEY)), List.of()),
                  null),
              "read_keys other/k DENIED scope"),
          Map.entry(
              new KvRequest.OrderedTxn(
                  new OrderedTransaction(
                      List.of(),
                      List.of(new OrderedTransaction.Operation.Write(new TxnTree.Write.Put(PUT))),
                      List.of(),
                      99),
                  null),
              "write_keys other/k DENIED role"),
          Map.entry(
              new KvRequest.DeleteRange(new RangeDeletion(List.of(KeyRange.ALL), 0, 0), null),
              "write_keys  DENIED role"),
          Map.entry(new KvRequest.Compact(1), "compact  DENIED role"),
          Map.entry(new KvRequest.CompactAll(1), "compact  DENIED role"),
          Map.entry(new KvRequest.BumpRevision(1), "compact  DENIED role"));

  private final TestStore live =
      new TestStore(ScriptedLog::new, new Retention(1_000, 1 << 24), InstantSource.system());
  private final ScopedCallers callers = new ScopedCallers(live);
  private final KeyValueStore reader =
      callers.store("reader", Role.READ, Scope.of(List.of(Key.of("own/"))));

  @AfterEach
  void close() {
    live.close();
  }

  @Test
  void eachRequestIsDeniedAndAuditedOnce() {
    DENIED.forEach(
        (request, event) -> {
          int before = live.access().audit().lines().size();
          Denial why = event.endsWith("role") ? Denial.ROLE : Denial.SCOPE;
          assertEquals(request.denied(why), reader.execute(request).join());
          List<String> lines = live.access().audit().lines();
          assertEquals(List.of("reader " + event), lines.subList(before, lines.size()));
        });
  }

  @Test
  void aScanLeavesOutTheKeysOfOthers() {
    var _ = live.store().put(PUT, null).join();
    assertEquals(1, ((PageReply.Page) live.store().execute(SCAN).join()).entries().size());
    assertEquals(List.of(), ((PageReply.Page) reader.execute(SCAN).join()).entries());
  }

  @Test
  void aHistoryNeedsTheRightToReadAndNamesOnlyUsersOfTheRoot() {
    KeyValueStore outsider = callers.store("outsider", Role.WRITE, Scope.ALL);
    KeyValueStore tenant = callers.store("tenant", Role.WRITE, Scope.rootedAt(Key.of("other/")));
    var _ = outsider.put(PUT, null).join();
    var _ = tenant.delete(Key.of("k"), Precondition.NONE, null).join();

    assertEquals(HISTORY.denied(Denial.SCOPE), reader.execute(HISTORY).join());
    assertEquals(List.of("DELETE tenant", "PUT outsider"), authors(outsider, KEY));
    assertEquals(List.of("DELETE tenant", "PUT null"), authors(tenant, Key.of("k")));
    assertEquals(List.of(), authors(tenant, KEY));
  }

  @Test
  void recentChangesCountOnlyReadableKeysAndNameOnlyUsersOfTheRoot() {
    KeyValueStore admin = callers.store("boss", Role.ADMIN, Scope.ALL);
    KeyValueStore tenant = callers.store("tenant", Role.WRITE, Scope.rootedAt(Key.of("other/")));
    Command.Put own =
        new Command.Put(Key.of("own/k"), Value.of("v"), Command.NO_DEADLINE, Precondition.NONE);
    var _ = admin.batch(List.of(PUT, own), null).join();
    var _ = tenant.delete(Key.of("k"), Precondition.NONE, null).join();

    assertEquals(List.of("own/k +1 -0 boss"), changes(reader));
    assertEquals(List.of("k +0 -1 tenant", "k +1 -0 null"), changes(tenant));
  }

  @Test
  void sizesAreOnlyThoseOfReadableKeys() {
    KeyValueStore tenant = callers.store("tenant", Role.READ, Scope.rootedAt(Key.of("other/")));
    for (String key : List.of("other/k", "own/k", "other/k", "own/k")) {
      var _ = live.store().put(Key.of(key), Value.of(key), null, Precondition.NONE, null).join();
    }
    for (KvRequest.ListSizes list : List.of(SIZES, SIZES.at(SizesReply.Place.first(99, 0)))) {
      boolean isPast = list.history() != null;
      assertEquals(
          List.of(new SizesReply.Size(Key.of("own/k"), 5, isPast ? 4 : 0)),
          reader.execute(list).join().sizes());
      assertEquals(
          List.of(new SizesReply.Size(Key.of("k"), 7, isPast ? 3 : 0)),
          tenant.execute(list).join().sizes());
    }
  }

  @Test
  void aRevisionShowsOnlyReadableKeys() {
    KeyValueStore tenant = callers.store("tenant", Role.READ, Scope.rootedAt(Key.of("other/")));
    Command.Put own =
        new Command.Put(Key.of("own/k"), Value.of("v"), Command.NO_DEADLINE, Precondition.NONE);
    var _ = live.store().batch(List.of(PUT, own), null).join();

    assertEquals(List.of(own.key()), written(reader));
    assertEquals(List.of(Key.of("k")), written(tenant));
  }

  private static List<Key> written(KeyValueStore store) {
    return ((RevisionReply.Part) store.execute(REVISION).join())
        .after().stream().map(KeyEntry::key).toList();
  }

  private static List<String> changes(KeyValueStore store) {
    return ((ChangesReply.Rows) store.execute(CHANGES).join())
        .rows().stream()
            .map(
                row ->
                    row.key().utf8()
                        + " +"
                        + row.written()
                        + " -"
                        + row.deleted()
                        + " "
                        + row.author())
            .toList();
  }

  private static List<String> authors(KeyValueStore store, Key key) {
    HistoryReply reply = store.history(key, Long.MAX_VALUE, 9, ReadConsistency.STALE).join();
    return ((HistoryReply.Events) reply)
        .events().stream().map(event -> event.kind() + " " + event.author()).toList();
  }

  @Test
  void aRevertSkipsTheKeysOfOthers() {
    KeyValueStore writer = callers.store("writer", Role.WRITE, Scope.of(List.of(Key.of("own/"))));
    Command.Put own =
        new Command.Put(Key.of("own/k"), Value.of("v"), Command.NO_DEADLINE, Precondition.NONE);

    assertEquals(
        new PlanWriter.Result(Map.of(KEY, Obstacle.FORBIDDEN), null, List.of(new RevisionId(0, 1))),
        new PlanWriter(new Reads(writer, Runnable::run), WriteLimits.NONE, null)
            .writeEach(
                Stream.of(PUT, own)
                    .map(put -> new PlanWriter.Write(put.key(), put, PlanWriter.Write.ANY))
                    .toList(),
                _ -> 0)
            .join());
    assertEquals(List.of("PUT writer"), authors(reader, own.key()));
  }

  @Test
  void theTestsAboveCoverEachKindOfRequest() {
    assertEquals(
        records(KvRequest.class).collect(Collectors.toSet()),
        requests().map(Object::getClass).collect(Collectors.toSet()));
  }

  static Stream<KvRequest<?>> requests() {
    return Stream.concat(
        DENIED.keySet().stream(), Stream.of(SCAN, HISTORY, CHANGES, SIZES, REVISION));
  }

  private static Stream<Class<?>> records(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(RequestAuthorizationTest::records)
        : Stream.of(type);
  }
}
