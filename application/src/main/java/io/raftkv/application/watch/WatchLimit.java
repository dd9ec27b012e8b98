package io.raftkv.application.watch;

import io.raftkv.application.fairness.ClientId;
import java.util.HashMap;
import java.util.Map;

/**
 * The limit on the number of watches. Beyond it, a reserve of a tenth is left for clients with few
 * watches. Not thread-safe.
 */
final class WatchLimit {
  private final int limit;
  private final Map<Object, Integer> byUser = new HashMap<>();
  private final Map<Object, Integer> byConnection = new HashMap<>();
  private int count;

  WatchLimit(int limit) {
    this.limit = limit;
  }

  /** Counts a new watch, or returns false if the client may open no more. */
  boolean tryAdd(ClientId client) {
    int reserve = 0;
    if (byUser.getOrDefault(client.user(), 0) < limit / 100) {
      reserve = limit / 10;
    } else if (byConnection.getOrDefault(client, 0) < limit / 100) {
      reserve = limit / 20; // a user with many connections leaves half to other users
    }
    boolean hasRoom = count < limit + reserve;
    if (hasRoom) {
      add(client, 1);
    }
    return hasRoom;
  }

  void remove(ClientId client) {
    add(client, -1);
  }

  private void add(ClientId client, int more) {
    count += more;
    byUser.merge(client.user(), more, Integer::sum);
    byUser.remove(client.user(), 0);
    byConnection.merge(client, more, Integer::sum);
    byConnection.remove(client, 0);
  }
}
