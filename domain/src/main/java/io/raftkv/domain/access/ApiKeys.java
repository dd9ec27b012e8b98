package io.raftkv.domain.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The API keys by id, by digest and as {@link Authors}. One thread writes, any number of threads
 * read.
 */
final class ApiKeys {
  private final Map<UUID, ApiKey> byId = new ConcurrentHashMap<>();
  private final Map<KeyDigest, ApiKey> byDigest = new ConcurrentHashMap<>();
  private final Map<UUID, ApiKey> byAuthor = new ConcurrentHashMap<>();
  private final Map<UUID, List<UUID>> ofUser = new HashMap<>(); // only for the writing thread

  @Nullable ApiKey get(UUID id) {
    return byId.get(id);
  }

  @Nullable ApiKey get(KeyDigest digest) {
    return byDigest.get(digest);
  }

  @Nullable ApiKey ofAuthor(UUID author) {
    return byAuthor.get(author);
  }

  Collection<ApiKey> all() {
    return byId.values();
  }

  /** Returns the number of the user's keys. */
  int count(UUID userId) {
    return ofUser.getOrDefault(userId, List.of()).size();
  }

  /** Returns whether a key with the same id or the same digest exists. */
  boolean has(ApiKey key) {
    return byId.containsKey(key.id()) || byDigest.containsKey(key.digest());
  }

  void add(ApiKey key) {
    replace(key);
    ofUser.computeIfAbsent(key.userId(), _ -> new ArrayList<>()).add(key.id());
  }

  /** Replaces the key that has the same id, digest and user. */
  void replace(ApiKey key) {
    byId.put(key.id(), key);
    byDigest.put(key.digest(), key);
    byAuthor.put(Authors.of(key.userId(), key.id()), key);
  }

  /** Removes a key and returns it, or returns null if the key does not exist. */
  @Nullable ApiKey remove(UUID id) {
    ApiKey key = byId.remove(id);
    if (key != null) {
      byDigest.remove(key.digest());
      byAuthor.remove(Authors.of(key.userId(), key.id()));
      ofUser.computeIfPresent(
          key.userId(),
          (_, ids) -> {
            ids.remove(id);
            return ids.isEmpty() ? null : ids;
          });
    }
    return key;
  }

  /** Removes the user's keys and returns them. */
  List<ApiKey> removeOf(UUID userId) {
    List<ApiKey> removed = new ArrayList<>();
    for (UUID id : List.copyOf(ofUser.getOrDefault(userId, List.of()))) {
      ApiKey key = remove(id);
      if (key != null) {
        removed.add(key);
      }
    }
    return removed;
  }
}
