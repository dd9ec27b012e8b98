package io.raftkv.client.testing;

import com.google.protobuf.Message;
import io.raftkv.protocol.v1.RequestId;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The fake store's table for idempotent writes: the outcomes of each client's latest writes. Not
 * thread-safe.
 */
final class FakeClientTable {
  private static final int REQUESTS_PER_CLIENT = 128;

  /** A request, and its response or its refusal. */
  private record Completed(Message request, Object outcome) {}

  private static final class Remembered {
    private final TreeMap<Long, Completed> outcomes = new TreeMap<>();
    private long forgotten;
  }

  private final Map<String, Remembered> clients = new HashMap<>();

  /** Applies a write, or returns its first outcome if the same request was sent before. */
  <R> R once(RequestId id, Message request, Class<R> kind, Supplier<R> write) {
    if (id.getSequence() == 0) {
      return write.get();
    }
    Remembered client = clients.computeIfAbsent(id.getClient(), absent -> new Remembered());
    Completed first = client.outcomes.get(id.getSequence());
    if (first == null) {
      if (id.getSequence() <= client.forgotten) {
        throw FakeRefusal.forgotten(client.forgotten);
      }
      first = new Completed(request, outcome(write));
      client.outcomes.put(id.getSequence(), first);
      if (client.outcomes.size() > REQUESTS_PER_CLIENT) {
        client.forgotten = client.outcomes.pollFirstEntry().getKey();
      }
    }
    if (!first.request().equals(request)) {
      throw FakeRefusal.conflict(
          "idempotency_key_reused",
          "this idempotency key was used for another request, so this one was not applied");
    }
    if (first.outcome() instanceof FakeRefusal failure) {
      throw failure;
    }
    return kind.cast(first.outcome());
  }

  private static Object outcome(Supplier<?> write) {
    try {
      return write.get();
    } catch (FakeRefusal refused) {
      return refused;
    }
  }
}
