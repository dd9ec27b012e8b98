package io.raftkv.application.fairness;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.load.Subject;
import io.raftkv.domain.key.Key;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A get that needs no turn, and is only timed and accounted for. It is the cheapest request, to
 * whose CPU time a turn would add several percent.
 *
 * @param hasPermit whether the get must return a permit for instant gets
 * @param result the caller's future. Cancelling a dependent one would skip the end of the get
 */
record InstantGet(Turns turns, Key key, boolean hasPermit, CompletableFuture<ReadReply> result)
    implements BiConsumer<ReadReply, Throwable>, IntSupplier {

  /** Starts the get. Returns null if it must take a turn. */
  static @Nullable CompletableFuture<ReadReply> tryStart(
      KeyValueStore store, KvRequest.Get get, Turns turns) {
    // A stale get must not wait for a quorum, and a renewal may need a get for its header.
    boolean needsPermit = get.consistency() != ReadConsistency.STALE && !turns.request().isVital();
    if (get.revision() != KvRequest.Get.NOW || (needsPermit && !turns.fairness().tryInstantGet())) {
      return null;
    }
    turns.request().timer().callBegins(turns.fairness().account().log(), Subject.of(get.key()));
    CompletableFuture<ReadReply> reply;
    try {
      reply = store.execute(get);
    } catch (RuntimeException error) {
      reply = CompletableFuture.failedFuture(error);
    }
    InstantGet started = new InstantGet(turns, get.key(), needsPermit, new CompletableFuture<>());
    var _ = reply.whenComplete(started);
    return started.result;
  }

  @Override
  public void accept(@Nullable ReadReply reply, @Nullable Throwable error) {
    if (hasPermit) {
      turns.fairness().endInstantGet();
    }
    turns.request().timer().callEnded();
    long valueBytes = reply instanceof ReadReply.Found found ? found.versioned().value().size() : 0;
    try {
      turns.fairness().account().addGet(turns.caller(), this, key, valueBytes);
    } finally {
      var _ = error == null ? result.complete(reply) : result.completeExceptionally(error);
    }
  }

  /** Returns the port of the connection. */
  @Override
  public int getAsInt() {
    return turns.request().connection().port();
  }
}
