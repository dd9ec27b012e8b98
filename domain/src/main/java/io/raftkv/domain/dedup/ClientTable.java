package io.raftkv.domain.dedup;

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
import java.util.function.Supplier;
import java.util.stream.Stream;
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
 * <p>A request with a UUID and a fingerprint goes to the {@link UuidTable}, and takes no client's
 * place. Without a fingerprint it is a client of its own, as in the logs of version 1.3.0.
 *
 * <p>The apply thread uses it. Other threads may only {@link #recall}, and ask for room.
 */
public final class ClientTable {
  private final RequestLimits limits;
  private final StateHash hash;
  private final LinkedHashMap<String, PackedSession> clients; // oldest last request first
  private final SessionQuotas quotas = new SessionQuotas();
  private final UuidTable uuids;
  private long nowMillis;
  private long bytes;

  public ClientTable(RequestLimits limits, StateHash hash) {
    this.limits = limits;
    this.hash = hash;
    this.clients = new LinkedHashMap<>();
    this.uuids = new UuidTable(limits, hash);
  }

  /** Returns the {@link MemoryEstimate} of the remembered requests. */
  public long bytes() {
    return bytes + uuids.bytes();
  }

  /** Returns the part of {@link #bytes} that the {@link UuidTable} takes. */
  public synchronized long uuidBytes() {
    return uuids.bytes();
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
      uuids.turnBack(millis);
    }
    nowMillis = millis;
    uuids.expire(millis);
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
      client.unpacked().requests().forEach(old -> removeFromHash(client.client(), old));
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
    Outcome known = recall(name, id.sequence(), id.fingerprint());
    if (known != null) {
      return DedupRules.outcomeOfRetry(command, known);
    }
    return hasRoomFor(name, id.sequence(), id.fingerprint()) ? null : new Outcome.TooManyClients();
  }

  /** Returns whether the limit of clients lets the table remember this request. */
  public boolean hasRoomFor(String name, long sequence, long fingerprint) {
    return DedupRules.isUuid(name, sequence, fingerprint)
        || clients.size() < limits.clients()
        || clients.containsKey(name);
  }

  /**
   * Returns whether the memory allows another request of a client.
   *
   * @param users the users of the client's root, who must take less of the table than is still
   *     free. They can thus take half of what the other users leave. Null if they may take all
   */
  public synchronized boolean hasMemoryFor(
      String name, RequestId id, @Nullable Predicate<UUID> users, long bytesMax) {
    boolean isKnown = clients.containsKey(name);
    long freeBytes = bytesMax - bytes;
    if (freeBytes < 0 || (id.isSingleUse() && !isKnown && clients.size() >= limits.clients() / 2)) {
      return false;
    }
    long freeClients = isKnown ? Long.MAX_VALUE : limits.clients() - clients.size();
    if (users == null || (clients.size() < freeClients && bytes < freeBytes)) {
      return true;
    }
    SessionQuotas.Share own = quotas.of(users);
    return own.clients() < freeClients && own.bytes() < freeBytes;
  }

  /** Works as {@link #hasMemoryFor}, for a request that goes to the {@link UuidTable}. */
  public synchronized boolean hasMemoryForUuid(@Nullable Predicate<UUID> users, long bytesMax) {
    long free = bytesMax - uuids.bytes();
    return free > 0 && (users == null || uuids.bytes() < free || uuids.bytesOf(users) < free);
  }

  /** Returns whether an entry with this time would make the table forget something. */
  public synchronized boolean hasExpired(long millis) {
    return uuids.hasExpired(millis)
        || (!clients.isEmpty()
            && clients.firstEntry().getValue().lastSeenMillis() <= millis - limits.idleMillis());
  }

  /**
   * Returns the outcome of the earlier request with this id, or null if there was none. Returns
   * {@code RequestIdReused} if both requests have fingerprints, and those differ.
   */
  public synchronized @Nullable Outcome recall(String name, long sequence, long fingerprint) {
    PackedSession client = clients.get(name);
    ClientSession.Completed first = client == null ? null : client.find(sequence);
    if (first == null && DedupRules.isSingleUse(name, sequence)) {
      first = uuids.find(name);
    }
    if (first == null) {
      return client != null && sequence <= client.forgottenUpTo()
          ? new Outcome.RequestForgotten(client.forgottenUpTo())
          : null;
    }
    return DedupRules.mayBeRetry(first.fingerprint(), fingerprint)
        ? first.outcome()
        : new Outcome.RequestIdReused();
  }

  /** Remembers the outcome of a request that was applied for the first time. */
  public synchronized void remember(
      String client, long sequence, long fingerprint, Outcome outcome) {
    if (DedupRules.isUuid(client, sequence, fingerprint)) {
      uuids.add(client, fingerprint, outcome, nowMillis);
      return;
    }
    PackedSession before = clients.remove(client);
    ClientSession.Completed request = new ClientSession.Completed(sequence, fingerprint, outcome);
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
      before.upTo(after.forgottenUpTo()).forEach(old -> removeFromHash(client, old));
    }
    after.addTo(hash);
    if (sequence > after.forgottenUpTo()) {
      addToHash(client, request);
    }
  }

  private void addToHash(String client, ClientSession.Completed request) {
    hash.addRequest(client, request.sequence(), request.fingerprint(), request.outcome());
  }

  private void removeFromHash(String client, ClientSession.Completed request) {
    hash.removeRequest(client, request.sequence(), request.fingerprint(), request.outcome());
  }

  /** Adds a client from a snapshot. Clients must be added in the order of their last requests. */
  public synchronized void load(ClientSession client) {
    if (client.isOfUuids()) {
      uuids.load(client);
      return;
    }
    PackedSession packed = PackedSession.of(client);
    if (clients.putIfAbsent(client.client(), packed) != null) {
      throw new IllegalArgumentException("the same client was added twice");
    }
    bytes += packed.memoryBytes();
    quotas.add(packed);
    packed.addTo(hash);
    client.requests().forEach(request -> addToHash(client.client(), request));
  }

  /**
   * Returns all clients as they are now, in the order of their last requests, and then the blocks
   * of UUIDs. Each is unpacked when it is read.
   */
  public List<ClientSession> clients() {
    Stream<Supplier<ClientSession>> sessions = clients.values().stream().map(one -> one::unpacked);
    List<Supplier<ClientSession>> packed = Stream.concat(sessions, uuids.images()).toList();
    return new AbstractList<>() {
      @Override
      public ClientSession get(int index) {
        return packed.get(index).get();
      }

      @Override
      public int size() {
        return packed.size();
      }
    };
  }

  /** Forgets all requests, whose writes the state is about to lose. */
  public void forgetAll() {
    long now = nowMillis;
    setTime(Long.MAX_VALUE);
    nowMillis = now;
  }
}
