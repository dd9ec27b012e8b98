package io.raftkv.domain.access;

import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Remembers the rights of users and API keys while the auth state does not change, because each
 * request needs them. Thread-safe.
 */
final class RightsCache {
  private volatile AtRevision latest = new AtRevision(0, new ConcurrentHashMap<>());

  private record AtRevision(long revision, Map<UUID, Known> byId) {}

  /** The rights of a user or API key, and the scope that the APIs show beside them. */
  record Known(Scope scope, Rights rights) {}

  /**
   * Returns the rights of a user or API key.
   *
   * @param revision the auth revision, read before anything that the rights depend on
   */
  Known get(UUID id, long revision, Supplier<Known> computed) {
    AtRevision now = latest;
    if (now.revision != revision) {
      now = new AtRevision(revision, new ConcurrentHashMap<>());
      latest = now;
    }
    Known known = now.byId.get(id);
    if (known == null) {
      known = computed.get();
      now.byId.put(id, known);
    }
    return known;
  }
}
