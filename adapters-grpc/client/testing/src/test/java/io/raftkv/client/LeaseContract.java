package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/**
 * The part of {@link ClientContract} about leases, ordered transactions, compaction and previous
 * values.
 */
abstract class LeaseContract extends LockContract {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private static ByteSequence bytes(String text) {
    return ByteSequence.utf8(text);
  }

  private static List<String> keys(List<Entry> entries) {
    return entries.stream().map(entry -> entry.key().utf8()).toList();
  }

  @Test
  void keysLeaveWithTheirLease() {
    RaftKvClient client = client();
    try (Lease lease = client.leases().open(MINUTE)) {
      assertTrue(lease.isAlive());
      assertEquals(MINUTE, lease.timeToLive());
      assertEquals(new Written(1, 1), client.put("a", "1", lease.id()));
      assertTrue(
          client.putIf(bytes("b"), bytes("2"), lease.id(), Precondition.absent()).isApplied());
      client.txn(Transaction.of(Operation.put("c", "3", lease.id())));
      assertEquals(OptionalLong.of(lease.id()), client.get("a").get().lease());
      LeaseDetails shown = client.leases().show(lease.id()).get();
      assertEquals(List.of(bytes("a"), bytes("b"), bytes("c")), shown.keys());
      assertFalse(shown.hasMoreKeys());
      assertTrue(client.txn(Transaction.when(Comparison.lease("a", lease.id()))).succeeded());
      client.put("a", "detached");
    }
    assertEquals(List.of("a"), keys(client.range(RangeQuery.of(KeyRange.all())).entries()));
  }

  @Test
  void leasesAreGrantedRenewedListedAndRevokedById() {
    BlockingLeases leases = client().leases();
    LeaseState brief = leases.grant(Duration.ofMillis(1));
    assertEquals(Duration.ofSeconds(1), brief.timeToLive(), "the shortest time to live");
    leases.revoke(brief.id());
    List<Long> granted = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      granted.add(leases.grant(MINUTE).id());
    }
    LeasePage page = leases.list();
    assertEquals(
        granted.stream().sorted().toList(), page.leases().stream().map(LeaseState::id).toList());
    assertEquals(Optional.empty(), page.next());
    long id = granted.getLast();
    assertEquals(MINUTE, leases.renew(id).get().timeToLive());
    client().put("k", "v", id);
    assertEquals(Optional.of(new DeletedRange(2, 1)), leases.revoke(id));
    assertEquals(Optional.empty(), leases.revoke(id));
    assertEquals(Optional.empty(), leases.renew(id));
    assertEquals(Optional.empty(), leases.show(id));
    assertEquals(Optional.empty(), leases.keepAlive(id));
    RaftKvException gone = assertThrows(RaftKvException.class, () -> client().put("k", "v", id));
    assertEquals("lease_not_found", gone.code());
    assertEquals(Outcome.NOT_DONE, gone.outcome());
    try (Lease adopted = leases.keepAlive(granted.getFirst()).get()) {
      assertTrue(adopted.isAlive());
    }
    assertEquals(1, leases.list().leases().size());
  }

  @Test
  void anOrderedTransactionReadsWhatItHasWritten() {
    RaftKvClient client = client();
    client.put("jobs/1", "old");
    client.put(bytes("jobs/2"), bytes("old"), MINUTE);
    OrderedTransaction transaction =
        OrderedTransaction.when(
                Condition.isEmpty(KeyRange.prefix("locks/")),
                Condition.each(
                    KeyRange.prefix("jobs/"),
                    Comparison.Relation.EQUAL,
                    new Comparison.Operand.Value(bytes("old"))))
            .then(
                Step.put("jobs/3", "new"),
                Step.read(KeyRange.prefix("jobs/")).descending().limit(2).counting(),
                Step.putValue("jobs/2", "newer"),
                Step.delete(KeyRange.key("jobs/1")),
                Step.run(
                    OrderedTransaction.when(Comparison.exists("jobs/1")).then(Step.read("jobs/1"))))
            .otherwise(Step.read("jobs/3"));
    OrderedResult done = client.txn(transaction);
    assertTrue(done.succeeded());
    assertEquals(3, done.revision());
    assertEquals(new OrderedResult.Result.Put(1), done.results().get(0));
    assertEquals(List.of("jobs/3", "jobs/2"), keys(done.read(1)));
    OrderedResult.Result.Read read = (OrderedResult.Result.Read) done.results().get(1);
    assertEquals(OptionalLong.of(3), read.total());
    assertTrue(read.hasMore());
    assertEquals(new OrderedResult.Result.Deleted(1), done.results().get(3));
    OrderedResult.Result.Nested nested =
        assertInstanceOf(OrderedResult.Result.Nested.class, done.results().get(4));
    assertTrue(nested.succeeded(), "conditions see the state before the transaction");
    assertEquals(List.of(), ((OrderedResult.Result.Read) nested.results().getFirst()).entries());
    assertEquals("newer", client.get("jobs/2").get().utf8());
    assertTrue(client.get("jobs/2").get().timeToLive().isPresent(), "it was kept");
    OrderedResult other = client.txn(transaction);
    assertFalse(other.succeeded());
    assertEquals("new", other.read(0).getFirst().utf8());
  }

  @Test
  void anInvalidOrderedTransactionDoesNothing() {
    RaftKvClient client = client();
    assertEquals("key_not_found", refusal(Step.putValue("a", "1")));
    assertEquals("lease_not_found", refusal(Step.put("a", "1", 7)));
    assertEquals("duplicate_key", refusal(Step.put("a", "1"), Step.delete(KeyRange.prefix("a"))));
    assertEquals("duplicate_key", refusal(Step.put("a", "1"), Step.put("a", "2")));
    assertEquals("invalid_request", refusal(Step.delete(KeyRange.all())));
    assertEquals(Optional.empty(), client.get("a"));
    try (Lease lease = client.leases().open(MINUTE)) {
      client.put("a", "1");
      client.txn(OrderedTransaction.of(Step.putLease(bytes("a"), lease.id())));
      assertEquals("1", client.get("a").get().utf8());
    }
    assertEquals(Optional.empty(), client.get("a"));
  }

  private String refusal(Step... steps) {
    return assertThrows(RaftKvException.class, () -> client().txn(OrderedTransaction.of(steps)))
        .code();
  }

  @Test
  void compactionMakesOldRevisionsUnreadable() {
    RaftKvClient client = client();
    for (int i = 1; i <= 5; i++) {
      client.put("a", "" + i);
    }
    assertEquals(3, client.compact(3));
    assertEquals(3, client.compact(2), "the store has dropped more already");
    assertEquals("3", client.get(bytes("a"), ReadOptions.DEFAULT.atRevision(3)).get().utf8());
    assertEquals(
        "compacted",
        assertThrows(
                RaftKvException.class,
                () -> client.get(bytes("a"), ReadOptions.DEFAULT.atRevision(2)))
            .code());
    assertEquals(
        "future_revision", assertThrows(RaftKvException.class, () -> client.compact(9)).code());
  }

  @Test
  void aPageReportsTheNumberOfAllKeys() {
    RaftKvClient client = client();
    for (int i = 0; i < 5; i++) {
      client.put("k/" + i, "v");
    }
    Page first = client.range(RangeQuery.prefix("k/").pageSize(2).counting());
    assertEquals(OptionalLong.of(5), first.total());
    assertEquals(OptionalLong.empty(), client.range(first.next().get()).total());
  }

  @Test
  void aWatchReportsPreviousEntries() throws Exception {
    RaftKvClient client = client();
    client.put("a", "1");
    try (WatchCursor cursor = client.watch(WatchQuery.key("a").from(1).withPrevious())) {
      client.put("a", "2");
      client.delete("a");
      List<String> before = new ArrayList<>();
      while (before.size() < 3) {
        if (cursor.next(Duration.ofSeconds(20)).get() instanceof WatchSignal.Changes changes) {
          WatchEvent event = changes.events().getFirst();
          assertFalse(event.isPreviousValueOmitted());
          before.add(event.previous().map(Entry::utf8).orElse("none"));
        }
      }
      assertEquals(List.of("none", "1", "2"), before);
    }
  }
}
