package io.raftkv.adapters.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.port.log.AppendReply;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class OpenForwardsTest {
  private long now;
  private final OpenForwards forwards = new OpenForwards(() -> now);
  private final CompletableFuture<AppendReply> reply = new CompletableFuture<>();

  @Test
  void onlyAnOldBatchAtASickFormerLeaderIsAbandoned() {
    var _ = forwards.add(reply, "n1");
    forwards.abandon("n2", _ -> true);
    assertFalse(reply.isDone(), "the response may be under way");

    now += OpenForwards.GRACE.toNanos();
    forwards.abandon("n1", _ -> true);
    assertFalse(reply.isDone(), "the node still leads");
    forwards.abandon("n2", _ -> false);
    assertFalse(reply.isDone(), "a healthy node learns the outcome from its successor");

    forwards.abandon("n2", "n1"::equals);
    assertInstanceOf(AppendReply.Unknown.class, reply.getNow(null));
  }

  @Test
  void aBatchThatIsSentAgainIsLeftAlone() {
    forwards.remove(forwards.add(reply, "n1"));
    now += OpenForwards.GRACE.toNanos();
    forwards.abandon("n2", _ -> true);
    assertFalse(reply.isDone());
  }
}
