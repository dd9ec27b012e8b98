package io.raftkv.application.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.lease.LeaseRenewalBatcher.Reply;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.LeaseRenewer.Request;
import io.raftkv.application.port.log.LeaseRenewer.Response;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LeaseRenewalBatcherTest {
  private final List<Request> requests = new ArrayList<>();
  private final Queue<CompletableFuture<Response>> responses = new ArrayDeque<>();
  private final Queue<Runnable> later = new ArrayDeque<>();
  private long millis;
  private final LeaseRenewalBatcher batcher =
      new LeaseRenewalBatcher(
          this::send,
          Duration.ofSeconds(4),
          () -> millis * 1_000_000,
          (_, task) -> later.add(task));

  private CompletableFuture<Response> send(Request request) {
    requests.add(request);
    CompletableFuture<Response> respond = new CompletableFuture<>();
    responses.add(respond);
    return respond;
  }

  /** Responds, and lets time pass until the next request is sent or nothing is left to do. */
  private void respond(Response response) {
    int before = requests.size();
    responses.remove().complete(response);
    while (!later.isEmpty() && requests.size() == before) {
      later.remove().run();
    }
  }

  private static Reply left(long time) {
    return new Reply.Remaining(Duration.ofMillis(time), 0);
  }

  @Test
  void requestsThatComeMeanwhileShareTheNextBatch() {
    CompletableFuture<Reply> first = batcher.renew(1, 9);
    CompletableFuture<Reply> second = batcher.remaining(2);
    CompletableFuture<Reply> third = batcher.renew(3, 8);
    millis = 30;
    respond(LeaseFixture.remain(1_000));
    assertEquals(left(970), first.join(), "the time on the way is over already");
    assertFalse(second.isDone());
    respond(LeaseFixture.remain(500, LeaseRenewer.GONE));
    assertEquals(new Reply.Gone(), second.join());
    assertEquals(left(500), third.join());
    assertEquals(
        List.of(new Request(9, List.of(1L), List.of()), new Request(8, List.of(3L), List.of(2L))),
        requests);
    assertTrue(later.isEmpty(), "an idle queue needs no timer");
  }

  /** Each batch costs the leader a request to the other nodes, however many renewals it has. */
  @Test
  void aBatchWaitsForMoreUnlessTheSameCallersAreBack() {
    var _ = batcher.renew(0, 9);
    renewMany(40);
    respond(LeaseFixture.remain(1_000));
    assertEquals(40, requests.getLast().renewed().size());
    renewMany(30); // three quarters of the callers are back
    respondToAll(40);
    assertEquals(30, requests.getLast().renewed().size());
    renewMany(10); // clients that renew now and then
    responses
        .remove()
        .complete(new Response.Remaining(Collections.nCopies(30, 1_000L), Leases.UNKNOWN_REVISION));
    for (int i = 0; i < LeaseRenewalBatcher.CHECKS; i++) {
      later.remove().run();
    }
    assertEquals(30, requests.getLast().renewed().size(), "it waits");
    renewMany(25);
    later.remove().run();
    assertEquals(35, requests.getLast().renewed().size());
  }

  @Test
  void callersThatComeBackALittleLaterStillShareABatch() {
    var _ = batcher.renew(0, 9);
    renewMany(40);
    respond(LeaseFixture.remain(1_000));
    responses
        .remove()
        .complete(new Response.Remaining(Collections.nCopies(40, 1_000L), Leases.UNKNOWN_REVISION));
    later.remove().run();

    renewMany(39);
    later.remove().run();

    assertEquals(39, requests.getLast().renewed().size());
  }

  private void renewMany(int leases) {
    for (int i = 0; i < leases; i++) {
      var _ = batcher.renew(i, 9);
    }
  }

  private void respondToAll(int leases) {
    respond(new Response.Remaining(Collections.nCopies(leases, 1_000L), Leases.UNKNOWN_REVISION));
  }

  @Test
  void aRequestIsRepeatedUntilThereIsALeader() {
    CompletableFuture<Reply> renewed = batcher.renew(1, 9);
    respond(LeaseFixture.noLeader());
    respond(LeaseFixture.remain(LeaseRenewer.ENDING));
    respond(LeaseFixture.remain(LeaseRenewer.GONE));
    assertEquals(new Reply.Gone(), renewed.join());
    CompletableFuture<Reply> late = batcher.renew(1, 9);
    millis = 4_000;
    respond(LeaseFixture.noLeader());
    assertEquals(new Reply.Refused(Refusal.NO_LEADER), late.join());
  }

  @Test
  void onlyAuthorizedCallersAreAuthorizedAgain() {
    CompletableFuture<Reply> first = batcher.remaining(1);
    CompletableFuture<Reply> open = batcher.remaining(2);
    CompletableFuture<Reply> authorized = batcher.renew(3, 9);
    respond(LeaseFixture.remain(100));
    respond(new Response.AccessChanged());
    assertEquals(left(100), first.join());
    assertEquals(new Reply.AccessChanged(), authorized.join());
    respond(LeaseFixture.remain(200));
    assertEquals(left(200), open.join());
  }
}
