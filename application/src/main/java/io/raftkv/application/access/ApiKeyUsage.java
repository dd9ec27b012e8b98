package io.raftkv.application.access;

import io.raftkv.application.log.GroupCommit;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.command.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Records when API keys were last used. Each use is recorded in memory. At intervals the records go
 * to the auth state, many keys in one command, so that no request waits for a write. A key is
 * recorded at most once a minute. If the node is killed, its records since the last report are
 * lost.
 *
 * <p>Thread-safe.
 */
public final class ApiKeyUsage {
  /** The precision of the recorded times. */
  private static final long PRECISION_MILLIS = 60_000;

  private static final int PER_COMMAND = 1_000;

  private final Map<UUID, Long> noted = new ConcurrentHashMap<>();
  private final Supplier<AuthState> authState;
  private final GroupCommit groupCommit;
  private volatile CompletableFuture<?> underWay = CompletableFuture.completedFuture(null);

  /** Creates the tracker, whose reports reach the auth state through the log. */
  public ApiKeyUsage(Supplier<AuthState> authState, GroupCommit groupCommit) {
    this.authState = authState;
    this.groupCommit = groupCommit;
  }

  /** Notes that the key is used now. The auth state must have the key. Cheap. */
  void note(ApiKey key, long nowMillis) {
    if (nowMillis - key.lastUsedMillis() >= PRECISION_MILLIS) {
      Long before = noted.get(key.id());
      if (before == null || nowMillis - before >= PRECISION_MILLIS) {
        noted.put(key.id(), nowMillis);
      }
    }
  }

  /** Returns when the key was last used, as far as this node knows; 0 if never. */
  public long lastUsedMillis(ApiKey key) {
    return Math.max(key.lastUsedMillis(), noted.getOrDefault(key.id(), 0L));
  }

  /** Reports new uses to the auth state. Call this method at regular intervals. Does not block. */
  public void report() {
    List<AccessChange.Use> uses = new ArrayList<>();
    noted.entrySet().removeIf(this::isReported);
    for (Map.Entry<UUID, Long> use : noted.entrySet()) {
      if (uses.size() < PER_COMMAND) {
        uses.add(new AccessChange.Use(use.getKey(), use.getValue()));
      }
    }
    if (!uses.isEmpty() && underWay.isDone()) {
      // If the command is refused, the next call repeats it.
      underWay = groupCommit.submit(new Command.ChangeAccess(new AccessChange.RecordKeyUse(uses)));
    }
  }

  private boolean isReported(Map.Entry<UUID, Long> use) {
    ApiKey key = authState.get().key(use.getKey());
    return key == null || key.lastUsedMillis() >= use.getValue();
  }
}
