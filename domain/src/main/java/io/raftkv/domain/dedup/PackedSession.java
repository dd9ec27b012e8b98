package io.raftkv.domain.dedup;

import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.mvcc.MemoryEstimate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The remembered requests of one client, packed into one array. That takes about a quarter of the
 * memory of {@link ClientSession}, whose objects stay for an hour in a heap that may have ten
 * thousand clients. Immutable.
 */
final class PackedSession {
  private static final int VERSIONS_PER_WEIGHT = 16;

  private final String client;
  private final long lastSeenMillis;
  private final long forgottenUpTo;
  private final long last; // the highest sequence number that the client has sent
  private final int weight;

  /** The requests in order: the distance from the number before, then the rest. */
  private final byte[] packed;

  private PackedSession(
      String client,
      long lastSeenMillis,
      long forgottenUpTo,
      long last,
      int weight,
      byte[] packed) {
    this.client = client;
    this.lastSeenMillis = lastSeenMillis;
    this.forgottenUpTo = forgottenUpTo;
    this.last = last;
    this.weight = weight;
    this.packed = packed;
  }

  /** Returns a client without any requests. */
  static PackedSession none(String client, long nowMillis) {
    return new PackedSession(client, nowMillis, 0, 0, 0, new byte[0]);
  }

  /** Returns the same requests in packed form. */
  static PackedSession of(ClientSession client) {
    OutcomePacker packer = new OutcomePacker();
    long last = client.forgottenUpTo();
    int weight = 0;
    for (ClientSession.Completed request : client.requests()) {
      packer.number(request.sequence() - last);
      packer.request(request);
      last = request.sequence();
      weight += weight(request.outcome());
    }
    return new PackedSession(
        client.client(),
        client.lastSeenMillis(),
        client.forgottenUpTo(),
        last,
        weight,
        packer.bytes());
  }

  /** Returns the client as snapshots contain it. */
  ClientSession unpacked() {
    return new ClientSession(client, lastSeenMillis, forgottenUpTo, upTo(last));
  }

  String client() {
    return client;
  }

  long lastSeenMillis() {
    return lastSeenMillis;
  }

  long forgottenUpTo() {
    return forgottenUpTo;
  }

  /** Returns the number of bytes in the array. */
  int size() {
    return packed.length;
  }

  PackedSession seenAt(long millis) {
    return new PackedSession(client, millis, forgottenUpTo, last, weight, packed);
  }

  /** Returns the request with this number, or null if it is not remembered. */
  ClientSession.@Nullable Completed find(long sequence) {
    if (sequence > last || sequence <= forgottenUpTo) {
      return null;
    }
    List<ClientSession.Completed> until = upTo(sequence);
    return until.isEmpty() || until.getLast().sequence() != sequence ? null : until.getLast();
  }

  /** Returns the remembered requests up to this number, in ascending order. */
  List<ClientSession.Completed> upTo(long sequence) {
    List<ClientSession.Completed> requests = new ArrayList<>();
    OutcomeUnpacker unpacker = new OutcomeUnpacker(packed);
    long next = forgottenUpTo;
    while (unpacker.hasMore()) {
      next += unpacker.number();
      if (next > sequence) {
        break;
      }
      requests.add(unpacker.request(next));
    }
    return requests;
  }

  /**
   * Returns these requests with one more, without the oldest ones beyond the maximum weight. The
   * newest request always stays.
   */
  PackedSession with(ClientSession.Completed request, long nowMillis, int maxWeight) {
    if (request.sequence() <= last) {
      return withLate(request, nowMillis, maxWeight);
    }
    int sum = weight + weight(request.outcome());
    long forgotten = forgottenUpTo;
    int kept = 0; // the position of the first request that stays
    OutcomeUnpacker oldest = new OutcomeUnpacker(packed);
    while (sum > maxWeight && oldest.hasMore()) {
      forgotten += oldest.number();
      sum -= weight(oldest.request(forgotten).outcome());
      kept = oldest.position();
    }
    OutcomePacker packer = new OutcomePacker();
    packer.copy(packed, kept);
    packer.number(request.sequence() - last);
    packer.request(request);
    return new PackedSession(client, nowMillis, forgotten, request.sequence(), sum, packer.bytes());
  }

  /** Adds a request that a later one of its client has overtaken. */
  private PackedSession withLate(ClientSession.Completed request, long nowMillis, int maxWeight) {
    List<ClientSession.Completed> more = upTo(last);
    int position = 0;
    while (position < more.size() && more.get(position).sequence() < request.sequence()) {
      position++;
    }
    more.add(position, request);
    int sum = weight + weight(request.outcome());
    long forgotten = forgottenUpTo;
    while (sum > maxWeight && more.size() > 1) {
      ClientSession.Completed oldest = more.removeFirst();
      forgotten = oldest.sequence();
      sum -= weight(oldest.outcome());
    }
    return of(new ClientSession(client, nowMillis, forgotten, more));
  }

  /** Returns the weight of an outcome. A large batch weighs as much as several requests. */
  private static int weight(Outcome outcome) {
    return 1
        + (outcome instanceof Outcome.KeysChanged changed
            ? changed.elements() / VERSIONS_PER_WEIGHT
            : 0);
  }

  long memoryBytes() {
    return MemoryEstimate.ofSession(client(), size());
  }

  /** Adds the client's own data to the hash, without its requests. */
  void addTo(StateHash hash) {
    hash.addClient(client(), lastSeenMillis(), forgottenUpTo());
  }

  void removeFrom(StateHash hash) {
    hash.removeClient(client(), lastSeenMillis(), forgottenUpTo());
  }
}
