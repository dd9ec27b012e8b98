package io.raftkv.client.testing;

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

  private static final class Remembered {
    private final TreeMap<Long, Object> outcomes = new TreeMap<>(); // a response or a refusal
    private long forgotten;
  }

  private final Map<String, Remembered> clients = new HashMap<>();

  /** Applies a write, or returns its first outcome if the request id is known. */
  <R> R once(RequestId id, Class<R> kind, Supplier<R> write) {
    if (id.getSequence() == 0) {
      return write.get();
    }
    Remembered client = clients.computeIfAbsent(id.getClient(), absent -> new Remembered());
    Object outcome = client.outcomes.get(id.getSequence());
    if (outcome == null) {
      if (id.getSequence() <= client.forgotten) {
        throw FakeRefusal.forgotten(client.forgotten);
      }
      outcome = outcome(write);
      client.outcomes.put(id.getSequence(), outcome);
      if (client.outcomes.size() > REQUESTS_PER_CLIENT) {
        client.forgotten = client.outcomes.pollFirstEntry().getKey();
      }
    }
    if (outcome instanceof FakeRefusal failure) {
      throw failure;
    }
    return kind.cast(outcome);
  }

  private static Object outcome(Supplier<?> write) {
    try {
      return write.get();
    } catch (FakeRefusal refused) {
      return refused;
    }
  }
}
