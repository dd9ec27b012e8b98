package io.raftkv.domain.dedup;

import io.raftkv.domain.DomainOnly;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.mvcc.MemoryEstimate;
import java.util.AbstractList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of each client's latest requests. If a client retries a request, the store returns
 * the first outcome and does not apply the request again, even after a restart or a change of
 * leader.
 *
 * <p>Source: D. Ongaro, "Consensus: Bridging Theory and Practice" (2014), section 6.3. The sessions
 * described there must be opened first; here a client's first request does this. Time comes from
 * the log, so every replica forgets a client at the same entry.
 *
 * <p>The apply thread uses it. Other threads may only {@link #recall}, and ask for room.
 */
@DomainOnly
public final class ClientTable {
  private final RequestLimits limits;
  private final StateHash hash;
  private final LinkedHashMap<String, PackedSession> clients; // oldest last request first
  private final SessionQuotas quotas = new SessionQuotas();
  private long nowMillis;
  private long bytes;

  public ClientTable(RequestLimits limits, StateHash hash) {
    this.limits = limits;
    this.hash = hash;
    this.clients = new LinkedHashMap<>();
  }

  /** Returns the {@link MemoryEstimate} of the remembered requests. */
  public long bytes() {
    return bytes;
  }

  /** Returns the replicated time. */
  public long nowMillis() {
    return nowMillis;
  }

  /**
   * Sets the replicated time, and forgets the clients that have been idle for too long. If the time
   * goes back, clients with a later last request count as seen at the new time.
   */
  public synchronized void setTime(long millis) {
    if (millis < nowMillis) {
      turnBack(millis);
    }
    nowMillis = millis;
    long silentSince = nowMillis - limits.idleMillis();
    Iterator<PackedSession> longestSilent = clients.values().iterator();
    while (longestSilent.hasNext()) {
      PackedSession client = longestSilent.next();
      if (client.lastSeenMillis() > silentSince) {
        return;
      }
      longestSilent.remove();
      bytes -= client.memoryBytes();
      quotas.remove(client);
      client.removeFrom(hash);
      client
          .unpacked()
          .requests()
          .forEach(
              request ->
                  hash.removeRequest(client.client(), request.sequence(), request.outcome()));
    }
  }

  private void turnBack(long millis) {
    for (Map.Entry<String, PackedSession> latest : clients.sequencedEntrySet().reversed()) {
      PackedSession client = latest.getValue();
      if (client.lastSeenMillis() <= millis) {
        return;
      }
      PackedSession seenNow = client.seenAt(millis);
      client.removeFrom(hash);
      seenNow.addTo(hash);
      latest.setValue(seenNow);
    }
  }

  /** Returns the outcome to return without applying the command, or null if it must be applied. */
  public @Nullable Outcome knownOutcome(
      @Nullable AuthContext sender, Command.Idempotent idempotent) {
    RequestId whole = idempotent.fence() == null ? null : idempotent.fence().partOf();
    Outcome ofWhole = whole == null ? null : knownOutcome(sender, whole, idempotent.command());
    if (ofWhole == null) {
      return knownOutcome(sender, idempotent.id(), idempotent.command());
    }
    // The sender of a part then asks for the outcome of the whole deletion.
    return ofWhole instanceof Outcome.RangeDeleted ? new Outcome.WrongShard() : ofWhole;
  }

  private @Nullable Outcome knownOutcome(
      @Nullable AuthContext sender, RequestId id, Command command) {
    String name = DedupRules.clientOf(sender, id);
    if (!hasRoomFor(name)) {
      return new Outcome.TooManyClients();
    }
    Outcome known = recall(name, id.sequence());
    return known == null ? null : DedupRules.outcomeOfRetry(command, known);
  }

  /** Returns whether a request of this client can be remembered. */
  public boolean hasRoomFor(String name) {
    return clients.size() < limits.clients() || clients.containsKey(name);
  }

  /**
   * Returns whether a client of these users may have another request remembered. That is so while
   * the users take less of the table than is still free. They can thus take half of what the other
   * users leave.
   */
  public synchronized boolean leavesRoom(Predicate<UUID> users, String name, long bytesMax) {
    long freeClients =
        clients.containsKey(name) ? Long.MAX_VALUE : limits.clients() - clients.size();
    long freeBytes = bytesMax - bytes;
    if (clients.size() < freeClients && bytes < freeBytes) {
      return true;
    }
    SessionQuotas.Share own = quotas.of(users);
    return own.clients() < freeClients && own.bytes() < freeBytes;
  }

  /** Returns whether a client with a single request leaves half of the table to the others. */
  public synchronized boolean leavesHalf(String name) {
    return clients.size() < limits.clients() / 2 || clients.containsKey(name);
  }

  /** Returns the outcome of an earlier request, or null if there was none. */
  public synchronized @Nullable Outcome recall(String name, long sequence) {
    PackedSession client = clients.get(name);
    if (client == null) {
      return null;
    }
    Outcome outcome = client.outcome(sequence);
    return outcome == null && sequence <= client.forgottenUpTo()
        ? new Outcome.RequestForgotten(client.forgottenUpTo())
        : outcome;
  }

  /** Remembers the outcome of a request that was applied for the first time. */
  public synchronized void remember(String client, long sequence, Outcome outcome) {
    PackedSession before = clients.remove(client);
    ClientSession.Completed request = new ClientSession.Completed(sequence, outcome);
    PackedSession after =
        (before == null ? PackedSession.none(client, nowMillis) : before)
            .with(request, nowMillis, limits.requestsPerClient());
    clients.put(client, after);
    bytes += after.memoryBytes();
    quotas.add(after);
    if (before != null) {
      bytes -= before.memoryBytes();
      quotas.remove(before);
      before.removeFrom(hash);
      before
          .upTo(after.forgottenUpTo())
          .forEach(old -> hash.removeRequest(client, old.sequence(), old.outcome()));
    }
    after.addTo(hash);
    if (sequence > after.forgottenUpTo()) {
      hash.addRequest(client, request.sequence(), request.outcome());
    }
  }

  /** Adds a client from a snapshot. Clients must be added in the order of their last requests. */
  public synchronized void load(ClientSession client) {
    PackedSession packed = PackedSession.of(client);
    if (clients.putIfAbsent(client.client(), packed) != null) {
      throw new IllegalArgumentException("the same client was added twice");
    }
    bytes += packed.memoryBytes();
    quotas.add(packed);
    packed.addTo(hash);
    client
        .requests()
        .forEach(
            request -> hash.addRequest(client.client(), request.sequence(), request.outcome()));
  }

  /**
   * Returns all clients as they are now, in the order of their last requests. Each is unpacked when
   * it is read.
   */
  public List<ClientSession> clients() {
    List<PackedSession> packed = List.copyOf(clients.values());
    return new AbstractList<>() {
      @Override
      public ClientSession get(int index) {
        return packed.get(index).unpacked();
      }

      @Override
      public int size() {
        return packed.size();
      }
    };
  }

  /** Forgets all requests, whose writes the state is about to lose. */
  @DomainOnly
  public void forgetAll() {
    long now = nowMillis;
    setTime(Long.MAX_VALUE);
    nowMillis = now;
  }
}
