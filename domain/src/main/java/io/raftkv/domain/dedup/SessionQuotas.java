package io.raftkv.domain.dedup;

import io.raftkv.domain.mvcc.MemoryEstimate;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;

/** Each user's share of the {@link ClientTable}, in clients and bytes. Not thread-safe. */
final class SessionQuotas {
  private final Map<UUID, Share> ofUsers = new HashMap<>();

  /** A number of clients, and their {@link MemoryEstimate}. */
  record Share(int clients, long bytes) {
    private Share plus(Share other) {
      return new Share(clients + other.clients, bytes + other.bytes);
    }
  }

  void add(PackedSession client) {
    change(client, 1);
  }

  void remove(PackedSession client) {
    change(client, -1);
  }

  private void change(PackedSession client, int sign) {
    UUID user = DedupRules.userOf(client.client());
    if (user != null) {
      ofUsers.merge(
          user,
          new Share(sign, sign * client.memoryBytes()),
          (before, more) -> before.clients() + more.clients() == 0 ? null : before.plus(more));
    }
  }

  /** Returns what these users have together. */
  Share of(Predicate<UUID> users) {
    Share sum = new Share(0, 0);
    for (Map.Entry<UUID, Share> user : ofUsers.entrySet()) {
      if (users.test(user.getKey())) {
        sum = sum.plus(user.getValue());
      }
    }
    return sum;
  }
}
