package io.raftkv.application.watch;

import io.raftkv.application.fairness.ClientId;
import io.raftkv.domain.key.KeyRange;
import java.util.HashMap;
import java.util.Map;

/**
 * The limit on the number of watches. Beyond it, a reserve of a tenth is left for clients with few
 * watches. A watch keeps its keys in memory, so one with very long keys counts as several. Not
 * thread-safe.
 */
final class WatchLimit {
  /** The bytes of a watch's bounds that cost nothing. */
  private static final int USUAL_BYTES = 1 << 10;

  /** The further bytes that count as one more watch. */
  private static final int BYTES_PER_WATCH = 256;

  private final int limit;
  private final Map<Object, Integer> byUser = new HashMap<>();
  private final Map<Object, Integer> byConnection = new HashMap<>();
  private int count;

  WatchLimit(int limit) {
    this.limit = limit;
  }

  /** Counts a new watch, or returns false if the client may open no more. */
  boolean tryAdd(ClientId client, KeyRange range) {
    int reserve = 0;
    if (byUser.getOrDefault(client.user(), 0) < limit / 100) {
      reserve = limit / 10;
    } else if (byConnection.getOrDefault(client, 0) < limit / 100) {
      reserve = limit / 20; // a user with many connections leaves half to other users
    }
    boolean hasRoom = count + weight(range) <= limit + reserve;
    if (hasRoom) {
      add(client, weight(range));
    }
    return hasRoom;
  }

  void remove(ClientId client, KeyRange range) {
    add(client, -weight(range));
  }

  private static int weight(KeyRange range) {
    return 1 + Math.max(0, range.boundBytes() - USUAL_BYTES) / BYTES_PER_WATCH;
  }

  private void add(ClientId client, int more) {
    count += more;
    byUser.merge(client.user(), more, Integer::sum);
    byUser.remove(client.user(), 0);
    byConnection.merge(client, more, Integer::sum);
    byConnection.remove(client, 0);
  }
}
